#pragma once
// Input of the cursor state predicates: the current view of one cursor, its history and derived values.

#include <optional>

#include "base/time.h"
#include "detect/thresholds.h"
#include "history/cursor/age.h"
#include "history/cursor/cursor_history.h"
#include "model/finding.h"
#include "model/snapshot.h"
#include "retention/pins.h"

namespace tidemark::detect {

// Holds references: must not outlive the snapshot, history and thresholds it was built from.
struct CursorContext {
  const model::Snapshot& snapshot;
  const model::TopicView& topic;
  const model::CursorView& cursor;
  const history::CursorHistory& history;
  const Thresholds& thresholds;

  TimeMs now = 0;
  history::LastActivity activity;
  retention::Pin pin;
  std::optional<model::Hole> hole;
  std::optional<bool> pins;      // whether the cursor pins any entries; empty if unknown
  bool consumers_fresh = false;  // the consumer count is at most two poll intervals old
  bool backlog_fresh = false;    // the backlog count is at most two poll intervals old
  bool topic_fresh = false;      // some topic statistics are at most two poll intervals old
  bool details_fresh = false;    // the per-consumer statistics are not overdue for a refresh
  bool position_fresh = false;   // the position is exact, recent and not contradicted by newer broker stats

  bool consumerless() const { return consumers_fresh && cursor.consumers.value_or(0) == 0; }
  // True if the cursor is known to have had no activity for at least `length`.
  bool inactive_for(Duration length) const;
  // True if the current inactivity is at most 1.5 times the cursor's longest recent pause.
  bool within_usual_gap() const;
  // True if the mark-delete position had been unchanged for `length` when it was last read. The time since that read
  // counts only if the topic is unloaded.
  bool stationary_for(Duration length) const;
  std::optional<TimeMs> frozen_since() const;
  // Whether the cursor has unacknowledged entries. Uses the position if it is fresh, otherwise the reported backlog.
  // Empty if neither is available.
  std::optional<bool> has_backlog() const;
};

// True if the consumer count was read, or the topic was confirmed unloaded, within the last two poll intervals.
bool consumers_are_fresh(const model::Snapshot& snapshot, const model::TopicView& topic,
                         const model::CursorView& cursor);

CursorContext make_cursor_context(const model::Snapshot& snapshot, const model::TopicView& topic,
                                  const model::CursorView& cursor, const history::CursorHistory& history,
                                  const Thresholds& thresholds);

}  // namespace tidemark::detect
