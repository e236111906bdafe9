#include "inventory/topics/report_order.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/prefetch.h"

namespace tidemark::inventory {

TopicCacheEntry* ReportOrder::find_predicted_entry(std::string_view topic) const {
  return next_index_ < previous_order_.size() && previous_order_[next_index_]->name == topic
             ? previous_order_[next_index_]
             : nullptr;
}

void ReportOrder::add(TopicCacheEntry& entry) {
  // How far ahead to search for `entry` in the previous poll's order. If more consecutive topics than this have
  // disappeared, the rest of this poll falls back to slower hash lookups.
  constexpr std::size_t kMaxSkipped = 64;
  if (current_order_.empty()) current_order_.reserve(previous_order_.size());
  current_order_.push_back(&entry);
  const auto nearby =
      std::span(previous_order_).subspan(next_index_, std::min(kMaxSkipped, previous_order_.size() - next_index_));
  const auto found = std::ranges::find(nearby, &entry);
  if (found == nearby.end()) return;
  next_index_ += static_cast<std::size_t>(found - nearby.begin()) + 1;
  // How many topics ahead to prefetch. If entries were prefetched earlier, the JSON of the topics in between would push
  // them out of the CPU cache again.
  constexpr std::size_t kTopicsAhead = 4;
  if (next_index_ + kTopicsAhead >= previous_order_.size()) return;
  prefetch(previous_order_[next_index_ + kTopicsAhead], sizeof entry);
  const auto& name = previous_order_[next_index_ + kTopicsAhead / 2]->name;
  prefetch(name.data(), name.size());
}

void ReportOrder::end_poll(const std::function<bool(const TopicCacheEntry*)>& is_erased) {
  previous_order_ = std::exchange(current_order_, {});
  std::erase_if(previous_order_, is_erased);
  next_index_ = 0;
}

}  // namespace tidemark::inventory
