#include "inventory/topics/topic_table.h"

#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>

namespace tidemark::inventory {
namespace {

void prefetch(const void* start, std::size_t bytes) {
  constexpr std::size_t kCacheLineBytes = 64;
  const auto* first = static_cast<const char*>(start);
  for (std::size_t offset = 0; offset < bytes; offset += kCacheLineBytes) __builtin_prefetch(first + offset);
  __builtin_prefetch(first + bytes);
}

}  // namespace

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
  boost::unordered_flat_set<Slot, Hash, std::equal_to<>> slots;
};

TopicTable::TopicTable() : index_(std::make_unique<Index>()) {}
TopicTable::~TopicTable() = default;

TopicCacheEntry* TopicTable::find(std::string_view topic) const {
  if (last_reported_ != nullptr && last_reported_->name == topic) return last_reported_;
  const auto slot = index_->slots.find(topic);
  return slot != index_->slots.end() ? slot->entry.get() : nullptr;
}

TopicCacheEntry* TopicTable::find_reported(std::string_view topic) {
  auto* entry = last_reported_ != nullptr ? last_reported_->reported_next : nullptr;
  if (entry == nullptr || entry->name != topic) {
    entry = find(topic);
    if (entry == nullptr) return nullptr;
    // The responses of several brokers arrive interleaved.
    if (last_reported_ != nullptr && last_reported_->owner == entry->owner) last_reported_->reported_next = entry;
  }
  if (const auto* next = entry->reported_next) {
    prefetch(next->name.data(), next->name.size());
    if (next->reported_next != nullptr) prefetch(next->reported_next, sizeof *next);
  }
  return last_reported_ = entry;
}

TopicCacheEntry& TopicTable::add(const std::string& topic) {
  auto entry = std::make_unique<TopicCacheEntry>();
  entry->name = topic;
  order_.push_back(entry.get());
  index_->slots.insert(Index::Slot{Index::Hash{}(topic), std::move(entry)});
  return *order_.back();
}

void TopicTable::erase_if(const std::function<bool(const TopicCacheEntry&)>& should_erase) {
  sorted();
  boost::unordered_flat_set<const TopicCacheEntry*> erased;
  std::erase_if(order_,
                [&](const TopicCacheEntry* entry) { return should_erase(*entry) && erased.insert(entry).second; });
  sorted_count_ = order_.size();
  if (erased.empty()) return;
  last_reported_ = nullptr;
  for (auto* entry : order_) {
    if (erased.contains(entry->reported_next)) entry->reported_next = nullptr;
  }
  for (const auto* entry : erased) index_->slots.erase(index_->slots.find(std::string_view(entry->name)));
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
