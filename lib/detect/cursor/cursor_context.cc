#include "detect/cursor/cursor_context.h"

#include <algorithm>

#include "detect/cursor/hole.h"
#include "detect/cursor/message_age.h"

namespace tidemark::detect {
namespace {

bool fresh(TimeMs response_ms, TimeMs now, Duration allowed) {
  return response_ms != 0 && now - response_ms <= allowed.count();
}

bool topic_is_fresh(const model::Snapshot& snapshot, const model::TopicView& topic) {
  const auto newest = std::max({topic.broker_stats_at_ms, topic.stats_at_ms, topic.internal_at_ms});
  return fresh(newest, snapshot.at_ms, 2 * snapshot.interval);
}

// True if the backlog consists of entries published after the ledger list was last fetched.
bool backlog_is_newer_than_ledgers(const model::Snapshot& snapshot, const model::TopicView& topic,
                                   const model::CursorView& cursor, const history::CursorHistory& history) {
  const auto ledgers_ms = topic.internal_at_ms != 0 ? topic.internal_at_ms : topic.info_at_ms;
  const auto counted_ms = cursor.backlog_at_ms - 1000 * snapshot.defaults.stats_period_seconds.value_or(60);
  return cursor.backlog_entries.value_or(0) > std::max<std::int64_t>(0, history.counter_error) &&
         counted_ms > ledgers_ms;
}

bool position_is_fresh(const model::Snapshot& snapshot, const model::TopicView& topic,
                       const model::CursorView& cursor) {
  if (!cursor.mark_delete || cursor.position_is_lower_bound || cursor.position_outdated) return false;
  // A cursor cannot move while its topic is unloaded, so the stored position stays valid as long as the topic is
  // confirmed to be unloaded.
  if (topic.loaded == model::Loaded::kNo && topic.read_since_absent) {
    return fresh(topic.absent_at_ms, snapshot.at_ms, 2 * snapshot.interval);
  }
  return fresh(cursor.position_at_ms, snapshot.at_ms, topic.refresh_interval + 2 * snapshot.interval);
}

void pin_by_segments(CursorContext& c) {
  // A segment that was not seen may hold a backlog.
  if (c.cursor.backlog_entries == 0 && c.topic.has_unseen_segments) return;
  c.pin = {c.cursor.backlog_entries, 0};
  for (const auto& own : c.cursor.segments) *c.pin.bytes += std::min(own.backlog_bytes, INT64_MAX / 2 - *c.pin.bytes);
  c.pins = c.cursor.backlog_entries > 0;
  c.pins_fresh = c.backlog_fresh;
}

}  // namespace

bool consumers_are_fresh(const model::Snapshot& snapshot, const model::TopicView& topic,
                         const model::CursorView& cursor) {
  // An unloaded topic has no consumers.
  if (topic.loaded == model::Loaded::kNo) return fresh(topic.absent_at_ms, snapshot.at_ms, 2 * snapshot.interval);
  return cursor.consumers && fresh(cursor.consumers_at_ms, snapshot.at_ms, 2 * snapshot.interval);
}

bool has_only_broker_stats(const model::Snapshot& snapshot, const model::TopicView& topic) {
  // For one stats period, a per-topic response can also list cursors that the broker stats lack.
  const std::chrono::seconds stats_period{snapshot.defaults.stats_period_seconds.value_or(60)};
  const auto inspected_ms = std::max({topic.stats_at_ms, topic.internal_at_ms, topic.info_at_ms});
  return topic.loaded == model::Loaded::kYes &&
         !fresh(inspected_ms, snapshot.at_ms, topic.refresh_interval + 2 * snapshot.interval + stats_period);
}

bool CursorContext::inactive_for(Duration length) const {
  return activity.latest && now - *activity.latest >= length.count();
}

bool CursorContext::age_is_confirmed() const {
  return activity.confirmed && now - *activity.confirmed >= thresholds.abandoned_after.count();
}

bool CursorContext::is_leftover_of_unknown_size() const {
  return topic.loaded == model::Loaded::kNo && topic.read_since_absent && consumerless() && cursor.mark_delete &&
         !pins && cursor.kind == model::CursorKind::kSubscription && age_is_confirmed() && !within_usual_gap();
}

std::optional<TimeMs> CursorContext::frozen_since() const {
  std::optional<TimeMs> since;
  if (history.frozen_since_ms != 0) since = history.frozen_since_ms;
  // A cursor in state NoLedger has not moved since the topic was loaded.
  const auto unmoved = cursor.cursor_state == "NoLedger" ? cursor.ledger_switched_ms : std::nullopt;
  const auto moved = cursor.mark_delete_advanced_ms ? cursor.mark_delete_advanced_ms : unmoved;
  if (moved && (!since || *moved < *since)) since = moved;
  return since;
}

bool CursorContext::stationary_for(Duration length) const {
  const auto since = frozen_since();
  const auto seen = topic.loaded == model::Loaded::kNo ? now : cursor.position_at_ms;
  return since && seen - *since >= length.count();
}

bool CursorContext::within_usual_gap() const {
  const auto gap = history.activity_gaps.longest_gap();
  return gap && activity.latest && now - *activity.latest <= gap->count() * 3 / 2;
}

std::optional<bool> CursorContext::has_backlog() const {
  if (pins_fresh && pins) return pins;
  if (cursor.backlog_entries) return *cursor.backlog_entries > 0;
  return std::nullopt;
}

CursorContext make_cursor_context(const model::Snapshot& snapshot, const model::TopicView& topic,
                                  const model::CursorView& cursor, const history::CursorHistory& history,
                                  const history::TopicHistory& topic_history, const Thresholds& thresholds) {
  CursorContext context{snapshot, topic, cursor, history, thresholds, snapshot.at_ms, {}, {}, {}, {}};
  context.activity = history::last_activity(history, topic, cursor);
  if (cursor.mark_delete && !cursor.position_is_lower_bound) {
    context.pin = retention::pinned(topic.ledgers, *cursor.mark_delete);
    context.hole = find_hole(topic.ledgers, *cursor.mark_delete, cursor.acked);
    context.pins = retention::pins_entries(topic.ledgers, *cursor.mark_delete);
    if (context.pins == false && backlog_is_newer_than_ledgers(snapshot, topic, cursor, history)) {
      context.pin = {};
      context.pins.reset();
    }
  }
  context.consumers_fresh = consumers_are_fresh(snapshot, topic, cursor);
  context.backlog_fresh = cursor.backlog_entries && fresh(cursor.backlog_at_ms, snapshot.at_ms, 2 * snapshot.interval);
  context.topic_fresh = topic_is_fresh(snapshot, topic);
  context.details_fresh = fresh(cursor.stats_at_ms, snapshot.at_ms, topic.refresh_interval + 2 * snapshot.interval);
  context.position_fresh = position_is_fresh(snapshot, topic, cursor);
  context.pins_fresh = context.position_fresh;
  if (!cursor.segments.empty()) pin_by_segments(context);
  context.oldest = earliest_sign_of_backlog(context, topic_history);
  return context;
}

}  // namespace tidemark::detect
