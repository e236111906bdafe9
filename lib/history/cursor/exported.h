#pragma once
// Cursor metrics that an earlier run or another Tidemark instance exported to Prometheus. Not thread-safe.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "model/position.h"
#include "model/states.h"
#include "model/topic_view.h"

namespace tidemark::topics {
class TopicSource;
}

namespace tidemark::history {

// The last values that one Tidemark instance exported for one cursor.
struct ExportedCursorValues {
  TimeMs at = 0;                                // approximate time of the last Prometheus sample
  std::optional<model::Position> mark_delete;   // mark-delete position; usually not exported for healthy cursors
  OptionalTime earliest;                        // the cursor was last active at or after this time
  TimeMs latest = 0;                            // the cursor was last active at or before this time
  model::State state = model::State::kUnknown;  // the cursor's state, or kUnknown if Prometheus has none
  OptionalTime state_since_ms = {};
  std::int64_t acked_entries = 0;  // individually acknowledged entries after `mark_delete`

  bool operator==(const ExportedCursorValues&) const = default;
};

// One topic's cursor metrics read back from Prometheus, keyed by cursor name and sorted newest first.
struct ExportedTopic {
  TimeMs queried_ms = 0;
  std::map<std::string, std::vector<ExportedCursorValues>, std::less<>> cursors;
  // When this Tidemark instance began to monitor the topic. It is set after the Prometheus query, as soon as a poll
  // finds out whether the topic is loaded.
  OptionalTime taken_over_ms = {};

  bool operator==(const ExportedTopic&) const = default;
};

// One cluster's cursor metrics read back from Prometheus, keyed by topic name.
struct ExportedCursors {
  std::map<std::string, ExportedTopic, std::less<>> topics;

  // Returns the number of cursors on all topics.
  std::size_t cursors() const;
  // Merges in cursor metrics that were read from Prometheus for another time range.
  void add(ExportedCursors others);
  // Adds `by` to all timestamps.
  void shift(Duration by);
  // Discards the Prometheus results of topics that are missing from `monitored` or were last observed over 15 minutes
  // ago. Their cursors may have been active since the query.
  void retain_monitored(topics::TopicSource& monitored, TimeMs now);
};

// Returns the time of the latest response that listed the topic's cursors.
OptionalTime cursors_listed_ms(const model::TopicView& topic);

// Longest monitoring gap, such as a restart, that still counts as continuous observation.
inline constexpr Duration kMaxMonitoringGap{15LL * 60000};
// Returns kMaxMonitoringGap, or two poll intervals if that is longer.
Duration max_monitoring_gap(Duration poll_interval);

}  // namespace tidemark::history
