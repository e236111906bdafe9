#pragma once
// The compact in-memory form of a topic's results.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "model/compact/shared_bytes.h"
#include "model/results/topic.h"

namespace tidemark::results {

enum class StoredView : std::uint8_t { kWhole, kWithoutCursors };

// The packed result of one topic's evaluation. Copies share their bytes, also between threads.
// All names that a row returns are valid as long as the row or a copy of it exists.
class TopicRow {
 public:
  TopicRow() = default;  // of a topic that was not evaluated; it cannot be read
  // Packs the result of the poll at `evaluated_ms`, and the view from which it was computed. Erases the names in
  // `view`, because a row stores each name once. If the stored view has no cursors, unpack_view() gives it those of
  // `topic`, with their consumers and backlogs.
  TopicRow(const Topic& topic, model::TopicView&& view, TimeMs evaluated_ms, StoredView stored = StoredView::kWhole);

  std::string_view name() const;
  std::size_t packed_bytes() const { return bytes_.view().size() + totals_.view().size(); }
  // Starts with the topic's name, as ByteWriter writes it. Empty if the topic was not evaluated.
  const model::SharedBytes& bytes() const { return bytes_; }
  // Tells the CPU that the row will be read soon.
  void prefetch() const {
    bytes_.prefetch();
    totals_.prefetch();
  }
  const TopicFlags& flags() const { return flags_; }
  void read_totals(Totals& totals) const;
  // Replaces the totals of this copy of the row.
  void set_totals(const Totals& totals);
  // Unpacks the topic's totals and owners, and its cursor names unless `cursor_names` is null.
  void read_totals(Totals& totals, StorageOwners& owners, std::vector<std::string_view>* cursor_names = nullptr) const;
  // Unpacks the result into `topic`, with its ages as of `now`.
  void unpack(TimeMs now, Topic& topic) const;
  model::TopicView unpack_view() const;

 private:
  TopicFlags flags_;
  model::SharedBytes bytes_;
  model::SharedBytes totals_;  // separate, because they change in every poll of a busy topic
};

// Returns the indices of all partitions of the topic in `rows[index]`, or only `index` if it is not partitioned.
// `rows` must be sorted by name.
std::vector<std::size_t> partition_indices(std::span<const TopicRow> rows, std::size_t index);

}  // namespace tidemark::results
