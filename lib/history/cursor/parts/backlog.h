#pragma once
// Tracks a cursor's backlog across polls. All counts are entries, not messages.

#include <cstdint>
#include <optional>

#include "history/cursor/observation.h"
#include "history/series/sample_window.h"

namespace tidemark::history {

// A comparison of the broker's backlog counter with the backlog computed from positions.
struct BacklogCounterCheck {
  OptionalTime at;
  std::int64_t excess = 0;  // the broker's counter minus the computed backlog
  std::int64_t behind = 0;  // entries after the mark-delete position
  std::int64_t acked = 0;   // the part of `behind` that is individually acknowledged

  bool operator==(const BacklogCounterCheck&) const = default;
};

struct BacklogHistory {
  // Samples of the backlog without its delayed entries, taken while a consumer is connected or the cursor is a
  // replicator. Each sample also holds the topic's published-message counter. Catching up with all but the messages in
  // flight clears them.
  SampleWindow samples;
  std::optional<std::int64_t> entries_at_last_move;  // the backlog when the current position was first read
  std::optional<std::int64_t> delayed;               // the last reliable number of delayed entries
  // When the backlog began, as estimated while the topic was loaded. It is kept because the metadata of an unloaded
  // topic often gives a less precise time.
  OptionalTime began_ms;
  bool has_ttl = false;
  // The publish time of the oldest backlog message, and when the broker reported it. Updated only if there is a TTL.
  OptionalTime oldest_publish_ms;
  OptionalTime oldest_reported_ms;
  BacklogCounterCheck counter;     // the latest check of the broker's backlog counter
  std::int64_t counter_error = 0;  // entries by which that counter is confirmed to be too high; negative if too low

  // Updates the history from one poll. `has_moved` is true if the cursor's mark-delete position has changed.
  void observe(const Observation& seen, bool has_moved, Duration lag_window, Duration lag_floor);

  // Returns the number of backlog entries that are not delayed. Returns nullopt if there are delayed entries and their
  // count is from another response than the backlog, because new delayed messages would then look like consumer lag.
  std::optional<std::int64_t> non_delayed_entries(const model::CursorView& cursor) const;

  // True if the last poll found at most the messages in flight, and none was ever seen to be delayed.
  bool is_unwatched() const { return !samples.newest() && delayed.value_or(0) == 0; }

  // Sets `counter_error` if this check and the previous one agree that the broker's backlog counter is wrong. Small
  // differences are ignored, because traffic causes them too. If the cursor has moved (at `moved_ms`) since the
  // previous check, the tolerance is `in_flight` entries. Otherwise it is the number of entries published since then.
  void check_backlog_counter(const BacklogCounterCheck& check, OptionalTime moved_ms, double in_flight);

  bool operator==(const BacklogHistory&) const = default;

 private:
  friend class Converter;

  void observe_stats(const model::CursorView& cursor);
  void add_backlog_sample(const Observation& seen, Duration lag_window, Duration lag_floor);

  OptionalTime backlog_read_ms_;
  OptionalTime stats_read_ms_;
};

}  // namespace tidemark::history
