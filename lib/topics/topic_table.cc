#include "topics/topic_table.h"

#include <algorithm>
#include <array>
#include <boost/unordered/unordered_flat_set.hpp>

namespace tidemark::topics {

struct TopicTable::Index {
  // Storing the hash lets the table grow without reading every name, which would stall the I/O thread.
  struct Slot {
    std::size_t hash;
    std::unique_ptr<TopicRecord> entry;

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
TopicTable::TopicTable(TopicTable&&) noexcept = default;
TopicTable& TopicTable::operator=(TopicTable&&) noexcept = default;

TopicRecord* TopicTable::find(std::string_view topic) const {
  const auto& slots = index_->slots_for(topic);
  const auto slot = slots.find(topic);
  return slot != slots.end() ? slot->entry.get() : nullptr;
}

TopicRecord& TopicTable::add(const std::string& topic) {
  auto entry = std::make_unique<TopicRecord>();
  entry->name = topic;
  if (const auto known = unmonitored_.find(topic); known != unmonitored_.end()) {
    entry->history = std::move(known->second);
    unmonitored_.erase(known);
  }
  order_.push_back(entry.get());
  index_->slots_for(topic).insert(Index::Slot{Index::Hash{}(topic), std::move(entry)});
  return *order_.back();
}

void TopicTable::erase_if(const std::function<bool(const TopicRecord&)>& should_erase) {
  sorted();
  std::vector<const TopicRecord*> erased;
  std::erase_if(order_, [&](const TopicRecord* record) {
    if (!should_erase(*record)) return false;
    erased.push_back(record);
    return true;
  });
  sorted_count_ = order_.size();
  for (const TopicRecord* record : erased) {
    if (!record->history.empty()) unmonitored_.emplace(record->name, record->history);
    Index::Slots& slots = index_->slots_for(record->name);
    slots.erase(slots.find(std::string_view(record->name)));
  }
}

std::span<TopicRecord* const> TopicTable::sorted() {
  const auto by_name = [](const TopicRecord* a, const TopicRecord* b) { return a->name < b->name; };
  const auto added = order_.begin() + static_cast<std::ptrdiff_t>(sorted_count_);
  std::sort(added, order_.end(), by_name);
  std::inplace_merge(order_.begin(), added, order_.end(), by_name);
  sorted_count_ = order_.size();
  return order_;
}

const PackedHistory* TopicTable::find_history(std::string_view topic) const {
  const TopicRecord* record = find(topic);
  if (record != nullptr) return record->history.empty() ? nullptr : &record->history;
  const auto known = unmonitored_.find(topic);
  return known != unmonitored_.end() ? &known->second : nullptr;
}

void TopicTable::for_each_history(const std::function<void(std::string_view topic, PackedHistory&)>& visit) {
  auto other = unmonitored_.begin();
  for (TopicRecord* record : sorted()) {
    for (; other != unmonitored_.end() && other->first < record->name; ++other) visit(other->first, other->second);
    if (!record->history.empty()) visit(record->name, record->history);
  }
  for (; other != unmonitored_.end(); ++other) visit(other->first, other->second);
}

}  // namespace tidemark::topics
