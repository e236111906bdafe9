#include "inventory/topics/topic_table.h"

#include <algorithm>
#include <array>
#include <boost/unordered/unordered_flat_set.hpp>

namespace tidemark::inventory {

struct TopicTable::Index {
  // Storing the hash lets the table grow without reading every name, which would stall the I/O thread.
  struct Slot {
    std::size_t hash;
    std::unique_ptr<TopicCacheEntry> entry;

    bool operator==(const Slot& other) const { return entry == other.entry; }
    bool operator==(std::string_view name) const { return entry->name == name; }
  };
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(const Slot& slot) const { return slot.hash; }
    std::size_t operator()(std::string_view name) const { return std::hash<std::string_view>{}(name); }
  };
  using Slots = boost::unordered_flat_set<Slot, Hash, std::equal_to<>>;

  Slots& slots_for(std::string_view name) { return shards[Hash{}(name) % shards.size()]; }

  // Growing one table for a million topics blocks the I/O thread for up to 100 ms, so the index has many small tables.
  std::array<Slots, 64> shards;
};

TopicTable::TopicTable() : index_(std::make_unique<Index>()) {}
TopicTable::~TopicTable() = default;

TopicCacheEntry* TopicTable::find(std::string_view topic) const {
  const auto& slots = index_->slots_for(topic);
  const auto slot = slots.find(topic);
  return slot != slots.end() ? slot->entry.get() : nullptr;
}

TopicCacheEntry& TopicTable::add(const std::string& topic) {
  auto entry = std::make_unique<TopicCacheEntry>();
  entry->name = topic;
  order_.push_back(entry.get());
  index_->slots_for(topic).insert(Index::Slot{Index::Hash{}(topic), std::move(entry)});
  return *order_.back();
}

void TopicTable::erase_if(const std::function<bool(const TopicCacheEntry&)>& should_erase) {
  sorted();
  boost::unordered_flat_set<const TopicCacheEntry*> erased;
  std::erase_if(order_,
                [&](const TopicCacheEntry* entry) { return should_erase(*entry) && erased.insert(entry).second; });
  sorted_count_ = order_.size();
  for (const auto* entry : erased) {
    auto& slots = index_->slots_for(entry->name);
    slots.erase(slots.find(std::string_view(entry->name)));
  }
}

std::span<TopicCacheEntry* const> TopicTable::sorted() {
  const auto by_name = [](const TopicCacheEntry* a, const TopicCacheEntry* b) { return a->name < b->name; };
  const auto added = order_.begin() + static_cast<std::ptrdiff_t>(sorted_count_);
  std::sort(added, order_.end(), by_name);
  std::inplace_merge(order_.begin(), added, order_.end(), by_name);
  sorted_count_ = order_.size();
  return order_;
}

}  // namespace tidemark::inventory
