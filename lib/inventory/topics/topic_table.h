#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "inventory/topics/topic_cache_entry.h"

namespace tidemark::inventory {

// Owns the cache entries. Lookup is by hash, because every poll looks up every topic. Pointers to an entry are valid
// until it is erased.
class TopicTable {
 public:
  TopicTable();
  ~TopicTable();

  std::size_t size() const { return order_.size(); }
  // Returns nullptr if the topic is not in the table.
  TopicCacheEntry* find(std::string_view topic) const;
  // Adds an empty entry for `topic`, which must not be in the table yet.
  TopicCacheEntry& add(const std::string& topic);
  // Erases the matching entries.
  void erase_if(const std::function<bool(const TopicCacheEntry&)>& should_erase);
  // Returns all entries in name order. The span is valid until the table changes.
  std::span<TopicCacheEntry* const> sorted();

 private:
  struct Index;
  std::unique_ptr<Index> index_;
  std::vector<TopicCacheEntry*> order_;
  std::size_t sorted_count_ = 0;  // the length of the sorted prefix of `order_`
};

}  // namespace tidemark::inventory
