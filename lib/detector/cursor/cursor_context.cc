#include "detector/cursor/cursor_context.h"

#include <algorithm>

#include "detector/cursor/hole.h"
#include "detector/cursor/job_schedule.h"
#include "detector/cursor/message_age.h"
#include "topics/inspection_signs.h"

namespace tidemark::detector {
namespace {

bool is_fresh_response(OptionalTime response_ms, TimeMs now, Duration allowed) {
  return is_at_or_before(now, response_ms + allowed);
}

bool topic_is_fresh(const model::Snapshot& snapshot, const model::TopicView& topic) {
  const OptionalTime newest = latest_of({topic.broker_stats_at_ms, topic.stats_at_ms, topic.internal_stats_at_ms});
  return is_fresh_response(newest, snapshot.at_ms, 2 * snapshot.interval);
}

// True if the backlog consists of entries published after the ledger list was last fetched.
bool backlog_is_newer_than_ledgers(const model::Snapshot& snapshot, const model::TopicView& topic,
                                   const model::CursorView& cursor, const history::CursorHistory& history) {
  const OptionalTime ledgers_ms = topic.internal_stats_at_ms.or_else(topic.internal_info_at_ms);
  const std::chrono::seconds stats_period{snapshot.defaults.stats_period_seconds.value_or(60)};
  const OptionalTime counted_ms = cursor.backlog_at_ms - stats_period;
  return cursor.backlog_entries.value_or(0) > std::max<std::int64_t>(0, history.backlog.counter_error) &&
         is_newer(counted_ms, ledgers_ms);
}

bool position_is_fresh(const CursorContext& c) {
  if (!history::has_exact_position(c.cursor) || c.cursor.position_outdated) return false;
  if (c.was_read_after_unload())
    return is_fresh_response(c.topic.confirmed_unloaded_ms, c.now, 2 * c.snapshot.interval);
  return is_fresh_response(c.cursor.position_at_ms, c.now, c.topic.refresh_interval + 2 * c.snapshot.interval);
}

// Returns the latest time at which a consumer may have moved the cursor with a seek, or nullopt if nothing suggests
// one. A seek sets no timestamp, but it writes to the cursor ledger, drops the acknowledged ranges and reconnects every
// consumer.
OptionalTime possible_seek_ms(const CursorContext& c) {
  const auto& cursor = c.cursor;
  if (!history::has_consumer(cursor) || !cursor.mark_delete) return {};
  if (cursor.cursor_state == "NoLedger" || cursor.acked_ranges > 0) return {};
  const auto acknowledged_ms = history::last_acknowledgment_ms(cursor);
  const bool ack_explains_position =
      acknowledged_ms && !is_after(history::earliest_write_time(c.topic.ledgers, *cursor.mark_delete), acknowledged_ms);
  return ack_explains_position ? std::nullopt : cursor.connected_since_ms;
}

model::PositionAge estimate_position_age(const CursorContext& c) {
  const auto& cursor = c.cursor;
  const OptionalTime advanced_ms = cursor.mark_delete_advanced_ms;
  // A cursor in state NoLedger has not moved since the topic was loaded.
  const auto loaded_ms = cursor.cursor_state == "NoLedger" ? cursor.ledger_switched_ms : std::nullopt;
  OptionalTime from_broker_ms = not_before(advanced_ms.or_else(loaded_ms), possible_seek_ms(c));
  // A skip or a reset sets no timestamp, so polls may have seen a later move.
  if (is_before(from_broker_ms + history::kClockError, c.history.position.moved_after_ms)) from_broker_ms.reset();
  const OptionalTime remembered_ms =
      earlier_of(c.history.position.unchanged_since_ms, c.history.verdict.stuck_since_ms);
  return {advanced_ms.or_else(cursor.created_ms), earlier_of(remembered_ms, from_broker_ms)};
}

// Returns since when the cursor has had a backlog without advancing, according to the broker's timestamps. The time of
// the last advance alone may be too early, because a skip, a reset and sometimes the first acknowledgment do not update
// it. So the publish time of the oldest backlog message is considered too.
OptionalTime backlog_unmoved_since(const CursorContext& c) {
  const auto& cursor = c.cursor;
  if (is_newer(cursor.position_at_ms, c.topic.stats_at_ms) || c.history.position.was_seen_to_move()) return {};
  // Find the earliest time at which the broker is known to have had the cursor open, because its timestamps miss any
  // earlier activity. Evidence is a cursor ledger switch, a consumer's connection, or the cursor's existence on the
  // loaded topic.
  const auto opened_ms = earlier_of(earlier_of(cursor.ledger_switched_ms, cursor.connected_since_ms),
                                    not_before(cursor.created_ms, c.topic.epoch_started_ms.value_or(c.now)));
  const auto unmoved_ms = later_of(opened_ms.or_else(c.now), cursor.mark_delete_advanced_ms);
  const auto waiting_ms = not_before(c.backlog_since_ms(), unmoved_ms);
  if (cursor.kind == model::CursorKind::kCompaction) {
    const OptionalTime compacted_ms = c.topic.reports_compaction_time ? c.topic.compacted_ms : c.now;
    return not_before(c.topic.last_compaction_failed ? unmoved_ms : waiting_ms, compacted_ms);
  }
  // `waiting_ms` is valid for a cursor that has had consumers, and for the deduplication cursor, whose snapshots clear
  // its backlog. It is not valid for a replicator, because the broker does not timestamp a replicator's advances.
  const bool has_had_consumer = history::has_consumer(cursor) || cursor.flow_ms;
  return has_had_consumer || cursor.kind == model::CursorKind::kDedup ? waiting_ms : std::nullopt;
}

// True if the cursor's backlog has messages from before `at`. A ledger with no known close time was closed before
// Tidemark watched the topic.
bool has_messages_from_before(const CursorContext& c, const history::TopicHistory& topic_history, OptionalTime at) {
  if (is_before(c.backlog_since_ms(), at)) return true;
  if (!c.position_fresh || c.pins != true) return false;
  const model::Ledgers& ledgers = c.topic.ledgers;
  const bool is_in_closed_ledger = ledgers.normalise(*c.cursor.mark_delete).ledger_id < ledgers.list().back().id;
  return is_in_closed_ledger && !oldest_unacknowledged(c, topic_history);
}

std::optional<Duration> find_expected_pause(const CursorContext& c, const history::TopicHistory& topic_history) {
  constexpr Duration kMaxSinglePause = std::chrono::days{35};  // a monthly job that runs on a certain weekday
  const history::Pauses& pauses = c.history.pauses;
  if (pauses.lengths().size() != 1) return pauses.longest();
  // One short pause, such as a night's outage, says nothing about a schedule.
  const Duration pause = pauses.lengths().front();
  const bool is_long = max_expected_absence(pause) > c.abandoned_after;
  if (!pauses.has_consumer_returned() || !is_long || pause > kMaxSinglePause) return std::nullopt;
  const bool has_caught_up = !has_messages_from_before(c, topic_history, pauses.last_use_ms() - pause / 10);
  return has_caught_up ? std::optional(pause) : std::nullopt;
}

void set_pinned_from_segments(CursorContext& c) {
  // Leave the pinned size unknown, because an unread segment of the scalable topic may hold a backlog.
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
  if (topic.loaded == model::Loaded::kNo)
    return is_fresh_response(topic.confirmed_unloaded_ms, snapshot.at_ms, 2 * snapshot.interval);
  return cursor.consumers && is_fresh_response(cursor.consumers_at_ms, snapshot.at_ms, 2 * snapshot.interval);
}

bool was_seen_recently(const model::Snapshot& snapshot, const model::TopicView& topic) {
  return topic.loaded == model::Loaded::kNo ? consumers_are_fresh(snapshot, topic, {})
                                            : topic_is_fresh(snapshot, topic);
}

bool has_only_broker_stats(const model::Snapshot& snapshot, const model::TopicView& topic) {
  if (topic.loaded != model::Loaded::kYes) return false;
  if (topic.ledgers.omitted()) return true;  // the inspection has expired early, to save memory
  const std::chrono::seconds stats_period{snapshot.defaults.stats_period_seconds.value_or(60)};
  const OptionalTime inspected_ms =
      latest_of({topic.stats_at_ms, topic.internal_stats_at_ms, topic.internal_info_at_ms});
  const Duration lifetime = topics::inspection_lifetime(topic.refresh_interval, snapshot.interval, stats_period);
  return !is_fresh_response(inspected_ms, snapshot.at_ms, lifetime);
}

bool CursorContext::inactivity_is_confirmed() const {
  return is_at_or_before(inactivity.confirmed_since_ms + abandoned_after, now);
}

bool CursorContext::stationary_for(Duration length) const {
  const auto read_ms = is_unloaded() ? now : cursor.position_at_ms;
  return position_fresh && is_at_or_before(position_age.unchanged_since_ms + length, read_ms);
}

bool CursorContext::within_usual_pause() const {
  if (!expected_pause || !inactivity.since_ms) return false;
  const Duration inactive{now - *inactivity.since_ms};
  return job_status(inactive, *expected_pause) != JobStatus::kGone;
}

std::optional<bool> CursorContext::has_backlog() const {
  if (pins_now()) return pins;
  if (cursor.backlog_entries) return *cursor.backlog_entries > 0;
  return std::nullopt;
}

CursorContext make_cursor_context(const model::Snapshot& snapshot, const model::TopicView& topic,
                                  const model::CursorView& cursor, const history::CursorHistory& history,
                                  const history::TopicHistory& topic_history, const Thresholds& thresholds) {
  CursorContext context{snapshot, topic, cursor, history, thresholds, snapshot.at_ms};
  context.inactivity = history.inactivity(history::backlog_start(topic, cursor));
  context.position_age = estimate_position_age(context);
  if (history::has_exact_position(cursor)) {
    context.pin = retention::measure_pinned(topic.ledgers, *cursor.mark_delete);
    context.hole = find_hole(topic.ledgers, *cursor.mark_delete, cursor.acked);
    context.pins = retention::pins_entries(topic.ledgers, *cursor.mark_delete);
    if (context.pins == false && backlog_is_newer_than_ledgers(snapshot, topic, cursor, history)) {
      context.pin = {};
      context.pins.reset();
    }
  }
  context.consumers_fresh = consumers_are_fresh(snapshot, topic, cursor);
  context.backlog_fresh =
      cursor.backlog_entries && is_fresh_response(cursor.backlog_at_ms, snapshot.at_ms, 2 * snapshot.interval);
  context.topic_fresh = topic_is_fresh(snapshot, topic);
  context.consumer_stats_fresh =
      is_fresh_response(cursor.stats_at_ms, snapshot.at_ms, topic.refresh_interval + 2 * snapshot.interval);
  context.position_fresh = position_is_fresh(context);
  context.pins_fresh = context.position_fresh;
  if (!cursor.segments.empty()) set_pinned_from_segments(context);
  context.oldest = earliest_sign_of_backlog(context, topic_history);
  context.expected_pause = find_expected_pause(context, topic_history);
  auto& unchanged_ms = context.position_age.unchanged_since_ms;
  unchanged_ms = earlier_of(unchanged_ms, not_before(backlog_unmoved_since(context), possible_seek_ms(context)));
  return context;
}

void set_abandoned_after(CursorContext& c, Duration threshold, const history::TopicHistory& topic_history) {
  c.abandoned_after = threshold;
  c.expected_pause = find_expected_pause(c, topic_history);
}

}  // namespace tidemark::detector
