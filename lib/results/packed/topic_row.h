#pragma once
// The compact in-memory form of a topic's results. Private to lib/results.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "model/compact/shared_bytes.h"
#include "results/builder.h"

namespace tidemark::results {

// A topic's totals and cursor verdicts, packed into about 70 bytes per cursor. The packed bytes depend on neither the
// poll time nor `traffic`, so consecutive polls can usually share one buffer.
class TopicRow {
 public:
  // Packs the result of `topic`. `now` is the poll time. `previous` is the topic's row from the previous poll, or null;
  // its buffer is shared if the packed bytes are equal.
  TopicRow(const Topic& topic, TimeMs now, const TopicRow* previous);

  // Returns the topic name. Like all names from a row, it is valid as long as the row or a copy of it exists.
  std::string_view name() const;
  // Returns the encoded Totals and StorageOwners of the topic. They exclude the values that are stored in `traffic`.
  std::string_view summary() const;
  // Unpacks the topic's totals and owners, and its cursor names unless `cursor_names` is null.
  void read_totals(Totals& totals, StorageOwners& owners, std::vector<std::string_view>* cursor_names = nullptr) const;
  // Unpacks the whole row into `topic`. `now` is the poll time, Evaluation::at_ms.
  void unpack(TimeMs now, Topic& topic) const;

  // True if both rows hold the same packed result. Does not compare `traffic`.
  bool has_same_result(const TopicRow& other) const { return bytes_.view() == other.bytes_.view(); }

  TopicTraffic traffic;
  ReuseHints hints;
  // Copies of packed values, so that a search can skip the row without unpacking it.
  model::StateSet states;            // the last_known_state() of each cursor
  bool notable = false;              // a cursor appears in reports; see model::is_notable()
  bool detailed = false;             // the topic is in Evaluation::detailed_topics()
  std::uint32_t detailed_index = 0;  // the topic's index in Evaluation::detailed_topics()

 private:
  model::SharedBytes bytes_;
};

// Adds up the totals of topics that differ only in size and message rates, as most healthy topics of a namespace do.
// Their common summary() is unpacked only once, which saves time. The rows must outlive this object.
class SameSummaryRows {
 public:
  // Adds a row to the sum. `row.traffic.stored_bytes` must be positive.
  void add(const TopicRow& row);
  // Writes the rows' summed totals to `sum` and their common owners to `owners`. Requires at least one row.
  void read_totals(Totals& sum, StorageOwners& owners) const;

 private:
  std::string_view summary_;
  std::size_t count_ = 0;
  TopicTraffic traffic_;
};

// Returns the indices of all partitions of the topic in `rows[index]`, or only `index` if it is not partitioned.
// `rows` must be sorted by name.
std::vector<std::size_t> partition_indices(std::span<const TopicRow> rows, std::size_t index);

}  // namespace tidemark::results
