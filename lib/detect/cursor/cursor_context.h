#pragma once
// The data needed to classify one cursor: its latest statistics, its history and values derived from them.

#include <optional>
#include <string_view>

#include "base/time.h"
#include "detect/thresholds.h"
#include "history/cursor/age.h"
#include "history/cursor/cursor_history.h"
#include "history/topic/topic_history.h"
#include "model/finding.h"
#include "model/snapshot.h"
#include "retention/pins.h"

namespace tidemark::detect {

// Evidence of a message's age: it was published at or before `at` and was last seen at `seen_ms`.
struct Oldest {
  TimeMs at = 0;
  std::string_view source;
  TimeMs seen_ms = 0;
};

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
  // Whether the cursor keeps any entries from being deleted. Empty if unknown.
  std::optional<bool> pins;
  // True if the consumer count was confirmed within the last two poll intervals.
  bool consumers_fresh = false;
  // True if the backlog count is at most two poll intervals old.
  bool backlog_fresh = false;
  // True if any of the topic's statistics were read within the last two poll intervals.
  bool topic_fresh = false;
  // True if the per-consumer statistics are not overdue for a refresh.
  bool details_fresh = false;
  // True if the mark-delete position is exact, recent and not contradicted by newer broker stats.
  bool position_fresh = false;
  // True if `pins` is recent: the position is fresh, or the topic is scalable and its backlog counts are.
  bool pins_fresh = false;
  // The oldest unacknowledged message. Empty if there is no backlog, the position is outdated, or nothing dates it.
  std::optional<Oldest> oldest = {};

  bool consumerless() const { return consumers_fresh && cursor.consumers.value_or(0) == 0; }
  // True if nothing shows activity within the last `length`.
  bool inactive_for(Duration length) const;
  // True if the cursor is known to have had no activity for detect.abandoned_after.
  bool age_is_confirmed() const;
  // True for a subscription on an unloaded topic whose backlog is known only as a range, but whose age is confirmed.
  bool is_leftover_of_unknown_size() const;
  // True if the current inactivity is at most 1.5 times the cursor's longest recent pause.
  bool within_usual_gap() const;
  // True if the mark-delete position had been unchanged for `length` when it was last read. The time since that read
  // counts only if the topic is unloaded.
  bool stationary_for(Duration length) const;
  std::optional<TimeMs> frozen_since() const;
  // Whether the cursor has unacknowledged entries. Uses the mark-delete position if it is up to date, otherwise the
  // backlog count from the broker. Empty if neither is available.
  std::optional<bool> has_backlog() const;
};

// True if the consumer count was read, or the topic was confirmed unloaded, within the last two poll intervals.
bool consumers_are_fresh(const model::Snapshot& snapshot, const model::TopicView& topic,
                         const model::CursorView& cursor);

// True if the topic is loaded and its per-topic responses, if any, are too old to be used.
bool has_only_broker_stats(const model::Snapshot& snapshot, const model::TopicView& topic);

CursorContext make_cursor_context(const model::Snapshot& snapshot, const model::TopicView& topic,
                                  const model::CursorView& cursor, const history::CursorHistory& history,
                                  const history::TopicHistory& topic_history, const Thresholds& thresholds);

}  // namespace tidemark::detect
