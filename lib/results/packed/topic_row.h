#pragma once
// The compact in-memory form of a topic's results.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "model/compact/shared_bytes.h"
#include "results/evaluation.h"

namespace tidemark::results {

// The packed result of one topic's evaluation. It is immutable, and copies share their bytes, also between threads.
// All names that a row returns are valid as long as the row or a copy of it exists.
class TopicRow {
 public:
  // Packs the result of the poll at `evaluated_ms`.
  TopicRow(const Topic& topic, TimeMs evaluated_ms);

  std::string_view name() const;
  // Unpacks the topic's totals and owners, and its cursor names unless `cursor_names` is null.
  void read_totals(Totals& totals, StorageOwners& owners, std::vector<std::string_view>* cursor_names = nullptr) const;
  // Unpacks the result into `topic`, with its ages as of `now`.
  void unpack(TimeMs now, Topic& topic) const;

  TimeMs keep_until_ms = 0;  // see detect::IdleTopics
  // Copies of packed values, so that a search can skip the row without unpacking it.
  model::StateSet states;            // the last_known_state() of each cursor
  bool notable = false;              // a cursor appears in reports; see model::is_notable()
  bool detailed = false;             // the topic is in Evaluation::detailed_topics()
  std::uint32_t detailed_index = 0;  // the topic's index in Evaluation::detailed_topics()

 private:
  TimeMs evaluated_ms_ = 0;
  model::SharedBytes bytes_;
};

// Returns the indices of all partitions of the topic in `rows[index]`, or only `index` if it is not partitioned.
// `rows` must be sorted by name.
std::vector<std::size_t> partition_indices(std::span<const TopicRow> rows, std::size_t index);

}  // namespace tidemark::results
