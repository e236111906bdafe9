#pragma once
// Restores cursor ages from metrics that an earlier run or another Tidemark instance exported to Prometheus. An
// exported age is used only if the cursor is still at the same position and broker timestamps do not contradict it.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/time.h"
#include "history/cursor/cursor_history.h"
#include "model/position.h"
#include "model/snapshot.h"
#include "model/topic_source.h"

namespace tidemark::history {

// The last values that one Tidemark instance exported for one cursor.
struct Exported {
  TimeMs at = 0;                                // approximate time of the last Prometheus sample
  std::optional<model::Position> mark_delete;   // mark-delete position; usually not exported for healthy cursors
  std::optional<TimeMs> earliest;               // the cursor was last active at or after this time
  TimeMs latest = 0;                            // the cursor was last active at or before this time
  model::State state = model::State::kUnknown;  // the cursor's state, or kUnknown if Prometheus has none
  TimeMs state_since_ms = 0;
  std::int64_t acked_entries = 0;  // individually acknowledged entries after `mark_delete`

  bool operator==(const Exported&) const = default;
};

// One topic's cursor metrics read back from Prometheus, keyed by cursor name and sorted newest first.
struct ExportedTopic {
  TimeMs queried_ms = 0;
  std::map<std::string, std::vector<Exported>, std::less<>> cursors;

  bool operator==(const ExportedTopic&) const = default;
};

// One cluster's cursor metrics read back from Prometheus, keyed by topic name.
struct ExportedCursors {
  std::map<std::string, ExportedTopic, std::less<>> topics;

  std::size_t cursors() const;
  // Merges in cursor metrics that were read from Prometheus for another time range.
  void add(ExportedCursors others);
  // Adds `by` to all timestamps.
  void shift(Duration by);
  // Discards the Prometheus results of topics that are missing from `snapshot` or were last observed over 15 minutes
  // ago. Their cursors may have been active since the query.
  void retain_monitored(model::TopicSource& monitored, TimeMs now);
};

// Returns the time of the latest response that listed the topic's cursors, or 0.
TimeMs newest_list(const model::TopicView& topic);

// Longest monitoring gap, such as a restart or topic handover, that still counts as continuous observation.
inline constexpr Duration kExportGap{15LL * 60000};

// Restores a cursor's `abandoned` or `unused` state from Prometheus. This keeps the cursor reported until its position
// is read from the broker.
void restore_state(CursorHistory& history, const Exported& newest);

// Returns activity that another instance exported and `history` lacks, as after a topic has moved away and back.
std::optional<Interval> missed_activity(const CursorHistory& history, const model::TopicView& topic,
                                        const model::CursorView& cursor, std::span<const Exported> exports);

// Extends the cursor's idle time using metrics read back from Prometheus. Activity that this process observed is never
// discarded, but its time may become more precise. Call after CursorHistory::observe() with the same topic and cursor.
void restore_activity(CursorHistory& history, const model::TopicView& topic, const model::CursorView& cursor,
                      std::span<const Exported> newest_first, TimeMs queried_ms);

}  // namespace tidemark::history
