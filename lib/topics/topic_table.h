#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "topics/topic_record.h"

namespace tidemark::topics {

// The records of a cluster's topics. Lookup is by hash, because every poll looks up every topic. A pointer to a record
// is valid until the record is erased. Not thread-safe.
//
// A topic that is not monitored, for example because it was deleted, has no record. Only its history is kept, and
// add() gives that back to it.
class TopicTable {
 public:
  using HistoryByTopic = std::map<std::string, PackedHistory, std::less<>>;

  TopicTable();
  ~TopicTable();
  TopicTable(TopicTable&&) noexcept;
  TopicTable& operator=(TopicTable&&) noexcept;

  std::size_t size() const { return order_.size(); }
  // Returns nullptr if the topic has no record.
  TopicRecord* find(std::string_view topic) const;
  // Adds a record for `topic`, which must not have one yet.
  TopicRecord& add(const std::string& topic);
  // Erases the matching records, and keeps their histories in unmonitored().
  void erase_if(const std::function<bool(const TopicRecord&)>& should_erase);
  // Returns all records in name order. The span is valid until the table changes.
  std::span<TopicRecord* const> sorted();

  // The histories of the topics without a record.
  HistoryByTopic& unmonitored() { return unmonitored_; }
  // Returns the history of a topic with or without a record, or nullptr if it has none.
  const PackedHistory* find_history(std::string_view topic) const;
  // Visits the histories of the topics with and without a record, in name order.
  void for_each_history(const std::function<void(std::string_view topic, PackedHistory&)>& visit);

 private:
  struct Index;
  std::unique_ptr<Index> index_;
  std::vector<TopicRecord*> order_;
  std::size_t sorted_count_ = 0;  // the length of the sorted prefix of `order_`
  HistoryByTopic unmonitored_;
};

}  // namespace tidemark::topics
