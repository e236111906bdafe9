#include "history/cursor/cursor_history.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <utility>

#include "model/consumer_identity.h"

namespace tidemark::history {
namespace {

// Returns the time range in which the cursor advanced. This is the interval between the last two polls, narrowed to the
// broker's timestamp if that lies within it. That timestamp comes from the topic stats. It is ignored if they were read
// before internalStats, because the cursor may have advanced again in between.
Interval when_moved(TimeMs before, const model::CursorView& cursor) {
  const auto advanced = cursor.stats_at_ms >= cursor.position_at_ms ? cursor.mark_delete_advanced_ms : std::nullopt;
  if (advanced && *advanced > before && *advanced <= cursor.position_at_ms) return {*advanced, *advanced};
  return {before, cursor.position_at_ms};
}

// State files up to format 5 stored a protection as the reason of a silence.
void upgrade_protection(CursorHistory& history) {
  using model::Protection;
  constexpr std::pair<std::string_view, Protection> kReasons[] = {
      {"protected replicated subscription:", Protection::kReplicated},
      {"protected dead-letter or retry topic:", Protection::kDeadLetter},
      {"protected shadow topic:", Protection::kShadow},
      {"protected source of a shadow topic:", Protection::kShadowSource}};
  for (const auto& [prefix, protection] : kReasons) {
    if (!history.annotations || !history.annotations->keep_reason.starts_with(prefix)) continue;
    history.annotations->keep_reason.clear();
    history.protection = protection;
  }
}

}  // namespace

void ActivityGaps::add(TimeMs at, Duration merge) {
  if (last_ms_ != 0 && at - last_ms_ > merge.count()) {
    if (gaps_.size() == kGaps) gaps_.erase(gaps_.begin());
    gaps_.emplace_back(at - last_ms_);
  }
  last_ms_ = std::max(last_ms_, at);
}

void ActivityGaps::add_connected(TimeMs from, TimeMs until, Duration merge) {
  add(std::min(from, until), merge);
  last_ms_ = std::max(last_ms_, until);
}

std::optional<Duration> ActivityGaps::longest_gap() const {
  if (gaps_.size() < 2) return std::nullopt;
  return *std::max_element(gaps_.begin(), gaps_.end());
}

std::shared_ptr<const model::ConsumerIdentity> CursorHistory::last_consumer_identity() const {
  if (last_consumer.empty()) return nullptr;
  auto consumer = std::make_shared<model::ConsumerIdentity>(model::decode_consumer(last_consumer));
  consumer->seen_ms = last_consumer_seen_ms();
  return consumer;
}

void CursorHistory::remember_consumer(model::ConsumerIdentity consumer) {
  // Broker stats have no role, so keep the one from earlier topic stats.
  const auto known = model::decode_consumer(last_consumer);
  if (consumer.role.empty() && consumer.name == known.name && consumer.address == known.address)
    consumer.role = known.role;
  last_consumer = model::encode_consumer(consumer);
  // Broker stats lag, so they can name a consumer that the topic stats show as gone. Save when it was seen in that
  // case.
  last_consumer_ms = consumer_seen_ms == consumers_ms ? 0 : seen_ms;
}

// The creation time is read only while there is no consumer, so the new subscription may already have had one.
void CursorHistory::reset_for_new_subscription(TimeMs created_ms) {
  auto old = std::exchange(*this, {});
  if (old.last_consumer.empty() || old.last_consumer_seen_ms() < created_ms) return;
  last_consumer_ms = old.last_consumer_seen_ms();
  last_consumer = std::move(old.last_consumer);
}

void CursorHistory::clear_bounds() {
  no_activity_since_ms.reset();
  confirmed_since_ms.reset();
  activity_at_ms.reset();
  from_export = false;
  inactivity.reset();
}

void CursorHistory::record_activity(Interval when, const HistoryOptions& options) {
  // After a monitoring gap has cleared `activity`, a response can show activity from before the last seen consumer.
  if (activity ? when.latest > activity->latest : when.latest >= consumer_seen_ms.value_or(0)) activity = when;
  clear_bounds();
  activity_gaps.add(when.latest, options.rhythm_merge);
}

void CursorHistory::record_monitoring_gap(TimeMs now) {
  // An abandoned subscription has a backlog even without pin_bytes, which is unknown for an unloaded topic.
  const bool had_backlog = state == model::State::kAbandoned || (pin_bytes > 0 && state != model::State::kDelayed);
  unobserved_until_ms = now;
  if (had_backlog) return;
  const auto was_active = activity ? std::optional(activity->earliest) : activity_at_ms;
  activity.reset();
  clear_bounds();
  activity_at_ms = was_active;
  if (mark_delete || !segments.empty()) first_position_ms = now;
}

void CursorHistory::observe(const model::TopicView& topic, const model::CursorView& cursor,
                            const HistoryOptions& options, TimeMs now, const DrainPolicies& drains) {
  if (identity && cursor.metadata_created_ms && identity != cursor.metadata_created_ms)
    reset_for_new_subscription(*cursor.metadata_created_ms);
  if (cursor.metadata_created_ms) identity = cursor.metadata_created_ms;
  upgrade_protection(*this);
  const bool first = seen_ms == 0;
  const auto active_before = activity;
  const auto consumers_before_ms = consumers_ms;
  seen_ms = now;
  observe_presence(cursor, options);
  observe_dispatch(topic, cursor);
  if (was_written_in_place(topic, cursor)) record_activity({persistence_ms_, cursor.position_at_ms}, options);
  observe_persistence(topic, cursor);
  observe_position(topic, cursor, options, drains);
  observe_segments(topic, cursor, options);
  observe_consumers(cursor, options);
  observe_clocks(topic, cursor, options);
  observe_backlog(topic, cursor, options);
  observe_unloaded(topic);
  // A disconnect sets no timestamp, so a consumer may have stayed until the first poll that counted the consumers.
  if (activity && activity != active_before && consumers_before_ms < activity->latest)
    activity->latest = std::max(activity->latest, consumers_ms);
  if (first || activity != active_before) active_epoch = topic.epoch;
  if (drains.ttl_seconds <= 0) {
    expiry.reset();
  } else {
    if (!expiry) expiry.emplace();
    expiry->observe(topic, cursor, drains.expiry_check);
  }
}

// Records that the cursor's idle period ended when the consumer connected. Must run before record_activity(), which
// would use the later poll time.
void CursorHistory::observe_presence(const model::CursorView& cursor, const HistoryOptions& options) {
  if (cursor.consumers.value_or(0) == 0 || cursor.consumers_at_ms <= consumers_ms || !cursor.connected_since_ms) return;
  activity_gaps.add_connected(*cursor.connected_since_ms, cursor.consumers_at_ms, options.rhythm_merge);
}

// Tracks how long dispatch has made no progress. A topic reload resets the broker's counters and restarts the timer.
void CursorHistory::observe_dispatch(const model::TopicView& topic, const model::CursorView& cursor) {
  const auto at = cursor.position_at_ms;
  if (!cursor.read_position || at <= dispatch_ms || cursor.stats_at_ms != at) return;
  const bool same =
      topic.epoch == stats_epoch && cursor.read_position == read_position && cursor.messages_out == messages_out;
  if (!same) dispatch_unchanged_since_ms = at;
  const bool waits = topic.open_transactions > 0 && cursor.read_position <= topic.last_confirmed;
  if (!waits || !same) transaction_wait_since_ms = 0;
  if (waits && transaction_wait_since_ms == 0) transaction_wait_since_ms = at;
  dispatch_ms = at;
  read_position = cursor.read_position;
  messages_out = cursor.messages_out;
}

void CursorHistory::moved_forward(const model::TopicView& topic, const model::CursorView& cursor, std::int64_t entries,
                                  TimeMs before_ms, const HistoryOptions& options, const DrainPolicies& drains) {
  const bool draining = expiry_moved_ms && (!activity || activity->latest <= *expiry_moved_ms);
  const auto cause = advance_cause({position_epoch, expired_total, flow_ms, draining}, topic, cursor, entries, drains);
  // The broker's move hides a consumer's acknowledgments if a topic load has also erased the timestamps.
  if (cause != AdvanceCause::kClient && (topic.epoch != position_epoch || topic.loaded == model::Loaded::kNo))
    unobserved_until_ms = position_ms;
  switch (cause) {
    case AdvanceCause::kExpiry:
      expiry_moved_ms = position_ms;
      break;
    case AdvanceCause::kEviction:
      eviction_moved_ms = position_ms;
      break;
    case AdvanceCause::kClient:
      record_activity(when_moved(before_ms, cursor), options);
      break;
  }
  rewound_ms.reset();
  rewound_from.reset();
  recovered_from.reset();
  moved_back_ms.reset();
}

// An unloaded topic has no consumers, so the time counts as inactivity even if a crash has left the position unknown.
// Must run after observe_position().
void CursorHistory::observe_unloaded(const model::TopicView& topic) {
  if (topic.loaded == model::Loaded::kNo && topic.read_since_absent) {
    // A newer modification date shows a load that no poll saw. Without one, a monitoring gap has hidden nothing.
    if (!unloaded_since_ms || topic.modified_ms > unloaded_since_ms) unloaded_since_ms = topic.absent_at_ms;
    unobserved_until_ms = std::min(unobserved_until_ms, *unloaded_since_ms);
  } else if (topic.loaded == model::Loaded::kYes && unloaded_since_ms && position_ms > *unloaded_since_ms) {
    // The timestamps of the loaded topic show any visit since the load.
    const auto since = *std::exchange(unloaded_since_ms, std::nullopt);
    if (unobserved_until_ms <= since && (!activity || activity->latest <= since))
      confirmed_since_ms = std::min(since, confirmed_since_ms.value_or(since));
  }
}

// True if a client wrote to the cursor ledger without moving the cursor, as a reset to the current position does. Must
// run before observe_persistence().
bool CursorHistory::was_written_in_place(const model::TopicView& topic, const model::CursorView& cursor) const {
  const bool comparable = persistence_ms_ != 0 && cursor.position_at_ms > persistence_ms_ && !unsaved_from &&
                          topic.epoch == persistence_epoch_ && cursor.mark_delete == mark_delete;
  return comparable && wrote_to_cursor_ledger(cursor, {cursor_ledger_, cursor_ledger_last_entry_}, persistence_ms_);
}

// Detects advances that the broker has not persisted: the cursor moved while not in state Open and its cursor ledger
// did not change. Must run before observe_position().
void CursorHistory::observe_persistence(const model::TopicView& topic, const model::CursorView& cursor) {
  const bool reported = !cursor.cursor_state.empty() && cursor.mark_delete && !cursor.position_is_lower_bound;
  if (!reported || topic.loaded == model::Loaded::kNo || cursor.position_at_ms <= persistence_ms_) return;
  const bool first = persistence_ms_ == 0 || topic.epoch != persistence_epoch_ || !mark_delete;
  const bool open = cursor.cursor_state == "Open";
  const bool written =
      cursor.cursor_ledger != cursor_ledger_ || cursor.cursor_ledger_last_entry != cursor_ledger_last_entry_;
  if (first || open || written) {
    unsaved_from.reset();
  } else if (!unsaved_from && model::entries_between(topic.ledgers, *mark_delete, at_end, *cursor.mark_delete) > 0) {
    unsaved_from = mark_delete;
  }
  unsaved_unconfirmed = unsaved_from && persisting_;
  persistence_ms_ = cursor.position_at_ms;
  persistence_epoch_ = topic.epoch;
  persisting_ = open;
  cursor_ledger_ = cursor.cursor_ledger;
  cursor_ledger_last_entry_ = cursor.cursor_ledger_last_entry;
}

void CursorHistory::compare_counter(const CounterCheck& check, double in_flight) {
  if (check.at <= counter.at) return;
  counter_error = 0;
  if (counter.at != 0 && check.acked == counter.acked && (check.excess > 0) == (counter.excess > 0)) {
    const auto smallest = std::min(std::llabs(check.excess), std::llabs(counter.excess));
    const auto published = std::llabs(check.behind - counter.behind);
    const bool moved = counter.at < frozen_since_ms;
    const bool steady = static_cast<double>(std::llabs(check.excess - counter.excess)) <= in_flight;
    if (moved ? steady && static_cast<double>(smallest) > in_flight : smallest > published)
      counter_error = check.excess;
  }
  counter = check;
}

void CursorHistory::observe_position(const model::TopicView& topic, const model::CursorView& cursor,
                                     const HistoryOptions& options, const DrainPolicies& drains) {
  if (!cursor.mark_delete || cursor.position_is_lower_bound || cursor.position_at_ms <= position_ms) return;
  // Distinguishing client advances from TTL or quota advances requires topic stats from the same poll. If they are
  // missing, wait for the next poll that has both.
  const bool stats_missing = cursor.stats_at_ms != 0 && cursor.stats_at_ms < cursor.position_at_ms;
  const bool drained = drains.ttl_seconds > 0 || (drains.quota && drains.quota->evicts_by_size && drains.quota->bytes);
  if (drained && stats_missing && topic.loaded != model::Loaded::kNo) return;
  const auto before_ms = position_ms;
  position_ms = cursor.position_at_ms;
  const auto acked_before = std::exchange(acked_entries, individually_acked_entries(topic.ledgers, cursor));
  if (!mark_delete) {
    first_position_ms = frozen_since_ms = position_ms;
  } else {
    const auto moved = model::entries_between(topic.ledgers, *mark_delete, at_end, *cursor.mark_delete);
    if (moved != 0) {
      frozen_since_ms = position_ms;
      delayed_entries.reset();
      backlog_at_stop.reset();
    }
    if (moved == 0 && acked_before && acked_entries > acked_before) record_activity({before_ms, position_ms}, options);
    if (moved < 0) moved_back_ms = position_ms;
    if (moved > 0) moved_forward(topic, cursor, moved, before_ms, options, drains);
    // Moving back is a seek or reset. After a topic reload, the broker may instead have lost an unpersisted position,
    // so the earlier age remains as an estimate.
    if (moved < 0 && topic.epoch == position_epoch) {
      rewound_ms = position_ms;
      rewound_from = mark_delete;
      record_activity({before_ms, position_ms}, options);
    } else if (moved < 0) {
      recovered_from = mark_delete;
      unobserved_until_ms = position_ms;
    }
  }
  mark_delete = cursor.mark_delete;
  position_epoch = topic.epoch;
  // Store the expired-message counter together with the cursor position, so that the next poll can compare their
  // changes over the same period.
  expired_total = cursor.expired_total.value_or(0);
  at_end = model::at_end_of_ledger(topic.ledgers, *mark_delete);
}

void CursorHistory::observe_segments(const model::TopicView& topic, const model::CursorView& cursor,
                                     const HistoryOptions& options) {
  using model::SegmentProgress;
  if (cursor.segments.empty() || cursor.backlog_at_ms <= position_ms) return;
  const auto before_ms = std::exchange(position_ms, cursor.backlog_at_ms);
  const auto progress = before_ms != 0 ? progress_between(segments, cursor.segments) : SegmentProgress::kNone;
  if (before_ms == 0) first_position_ms = position_ms;
  if (before_ms == 0 || progress != SegmentProgress::kNone || cursor.consumers > 0) frozen_since_ms = position_ms;
  if (progress == SegmentProgress::kClient) record_activity({before_ms, position_ms}, options);
  if (progress == SegmentProgress::kExpiry) expiry_moved_ms = position_ms;
  if (progress == SegmentProgress::kExpiry ||
      (progress == SegmentProgress::kNone && may_hide_consumer(segments, cursor.segments)))
    unobserved_until_ms = position_ms;
  auto earlier = std::exchange(segments, {});
  if (!topic.has_unseen_segments) earlier.clear();
  constexpr auto kId = &model::SegmentCursor::segment;
  std::ranges::set_union(cursor.segments, earlier, std::back_inserter(segments), {}, kId, kId);
  for (auto& item : segments)
    item = {item.segment, item.backlog_entries, item.messages_in, item.had_consumer, item.read_ahead, item.created};
}

// Samples the backlog to detect consumers that fall behind. Discards the samples if the subscription has no consumers.
void CursorHistory::observe_backlog(const model::TopicView& topic, const model::CursorView& cursor,
                                    const HistoryOptions& options) {
  if (!cursor.backlog_entries || cursor.backlog_at_ms <= backlog_ms) return;
  backlog_ms = cursor.backlog_at_ms;
  if (!backlog_at_stop) backlog_at_stop = cursor.backlog_entries;
  if (cursor.connected) {
    if (*cursor.connected)
      disconnected_since_ms.reset();
    else if (!disconnected_since_ms)
      disconnected_since_ms = backlog_ms;
  }
  const bool has_consumer = cursor.kind == model::CursorKind::kReplicator || cursor.consumers.value_or(0) > 0;
  if (!has_consumer) return backlog.clear();
  // Delayed entries are subtracted from the backlog, so skip the sample if the two counts come from different
  // responses.
  const bool some_delayed = delayed_entries.value_or(0) > 0 || cursor.delayed_entries.value_or(0) > 0;
  if (some_delayed && cursor.stats_at_ms != cursor.backlog_at_ms) return;
  const auto left = *cursor.backlog_entries - delayed_entries.value_or(0);
  const auto published = topic.messages_in.value_or(0);
  const auto last = backlog.newest();
  if (left <= 0 || (last && published < last->counter)) backlog.clear();
  if (left > 0) backlog.add({backlog_ms, left, published}, options.lag_window);
}

void CursorHistory::observe_consumers(const model::CursorView& cursor, const HistoryOptions& options) {
  if (!cursor.consumers || cursor.consumers_at_ms <= consumers_ms) return;
  const auto before_ms = consumers_ms;
  const bool was_connected = consumer_seen_ms && *consumer_seen_ms == before_ms;
  consumers_ms = cursor.consumers_at_ms;
  if (*cursor.consumers > 0) {
    consumer_seen_ms = consumers_ms;
    record_activity({consumers_ms, consumers_ms}, options);
  } else if (was_connected) {
    // The last consumer disconnected at some time between the two polls.
    activity = Interval{before_ms, consumers_ms};
    clear_bounds();
  }
}

void CursorHistory::observe_clocks(const model::TopicView& topic, const model::CursorView& cursor,
                                   const HistoryOptions& options) {
  if (cursor.stats_at_ms <= stats_ms) return;
  // A topic that was unloaded until now has had no stats.
  const auto unloaded_ms = first_position_ms < cursor.stats_at_ms ? first_position_ms : 0;
  const auto before_ms = stats_ms != 0 ? stats_ms : unloaded_since_ms.value_or(unloaded_ms);
  stats_ms = cursor.stats_at_ms;
  // lastConsumedFlowTimestamp counts as new consumer activity only if it is later than the previous poll.
  if (before_ms != 0 && cursor.flow_ms && cursor.flow_ms != flow_ms && *cursor.flow_ms > before_ms) {
    record_activity({*cursor.flow_ms, *cursor.flow_ms}, options);
  }
  flow_ms = cursor.flow_ms;
  // A reloaded topic reports 0 delayed messages until a consumer connects, so accept a lower count only with consumers.
  const bool has_consumer = cursor.consumers.value_or(0) > 0;
  if (cursor.delayed_entries && (has_consumer || *cursor.delayed_entries >= delayed_entries.value_or(0)))
    delayed_entries = cursor.delayed_entries;
  stats_epoch = topic.epoch;
}

}  // namespace tidemark::history
