#pragma once

#include <cstddef>
#include <functional>
#include <string_view>
#include <vector>

#include "inventory/topics/topic_cache_entry.h"

namespace tidemark::inventory {

// Remembers the order of the topics in one broker's stats, to speed up their lookup. The order is nearly the same in
// every poll, so the next TopicCacheEntry can be predicted and prefetched. A hash lookup would cost three CPU cache
// misses per topic. Does not own the entries.
class ReportOrder {
 public:
  // Returns the entry that came next in the previous poll if its name is `topic`, and nullptr otherwise.
  TopicCacheEntry* find_predicted_entry(std::string_view topic) const;
  // Records the next topic of the current poll.
  void add(TopicCacheEntry& entry);
  // Makes the current order the prediction for the next poll, without the entries for which `is_erased` is true.
  void end_poll(const std::function<bool(const TopicCacheEntry*)>& is_erased);

  // The number of topics recorded in the current poll.
  std::size_t recorded_topic_count() const { return current_order_.size(); }
  // True if the previous poll recorded no topics.
  bool empty() const { return previous_order_.empty(); }

 private:
  std::vector<TopicCacheEntry*> previous_order_;
  std::vector<TopicCacheEntry*> current_order_;
  std::size_t next_index_ = 0;  // index into `previous_order_`
};

}  // namespace tidemark::inventory
