#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string_view>
#include <vector>

#include "model/results/topic_row.h"

namespace tidemark::results {

// The rows of all topics of one poll. Thread-safe.
class TopicRows {
 public:
  // `rows` must be sorted by name. `at_ms` is the time of the poll.
  TopicRows(std::vector<TopicRow> rows, TimeMs at_ms);

  // Returns the same rows, but every consumer that they unpack has passed through model::without_private_fields().
  std::shared_ptr<const TopicRows> without_private_consumer_fields() const;

  // Returns the rows whose names start with `prefix`.
  std::span<const TopicRow> starting_with(std::string_view prefix) const;
  // Returns nullptr if the topic has no row.
  const TopicRow* find(std::string_view name) const;
  // Unpacks one of the rows into `topic`, and reuses its memory.
  void unpack_into(const TopicRow& row, Topic& topic) const;
  // These two functions unpack one of the rows. Many outputs look up a topic once for each of its subscriptions, so the
  // partitions of the most recent topic stay unpacked.
  TopicPtr unpack(const TopicRow& row) const;
  std::shared_ptr<const model::TopicView> unpack_view(const TopicRow& row) const;

 private:
  struct UnpackedRow {
    TopicPtr topic;
    std::shared_ptr<const model::TopicView> view;
  };
  // Returns what is already unpacked of `row`. The caller must hold `mutex_`.
  UnpackedRow& find_recent(const TopicRow& row) const;

  std::shared_ptr<const std::vector<TopicRow>> rows_;
  const TimeMs at_ms_;
  bool withholds_private_fields_ = false;
  mutable std::mutex mutex_;  // guards the next two members
  mutable std::string_view recent_topic_;
  mutable std::map<const TopicRow*, UnpackedRow> recent_partitions_;
};

}  // namespace tidemark::results
