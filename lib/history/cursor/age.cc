#include "history/cursor/age.h"

#include <algorithm>

#include "history/cursor/advance_cause.h"

namespace tidemark::history {
namespace {

constexpr std::string_view kOldestMessage = "oldest unacknowledged message";

void not_after(LastActivity& bounds, TimeMs at, std::string_view source) {
  if (!bounds.latest || at < *bounds.latest) {
    bounds.latest = at;
    bounds.latest_source = source;
  }
}

void confirm(LastActivity& bounds, TimeMs at, std::string_view source) {
  not_after(bounds, at, source);
  bounds.confirmed = std::min(at, bounds.confirmed.value_or(at));
}

void not_before(LastActivity& bounds, TimeMs at, std::string_view source) {
  if (!bounds.earliest || at > *bounds.earliest) {
    bounds.earliest = at;
    bounds.earliest_source = source;
  }
}

// Bounds the last activity by the broker's last-flow and last-advance timestamps.
void bound_by_clocks(LastActivity& bounds, const model::CursorView& cursor) {
  const auto flow = cursor.flow_ms.value_or(0);
  const auto advanced = cursor.mark_delete_advanced_ms.value_or(0);
  const auto* source = flow > advanced ? "lastConsumedFlowTimestamp" : "lastMarkDeleteAdvancedTimestamp";
  not_after(bounds, std::max(flow, advanced), source);
  if (flow > 0) not_before(bounds, flow, "lastConsumedFlowTimestamp");
  if (advanced > 0 && !last_advance_was_expiry(cursor)) not_before(bounds, advanced, "lastMarkDeleteAdvancedTimestamp");
}

// True if the cursor ledger may have rolled over without a write, which Pulsar 4.0.7 does every
// managedLedgerCursorRolloverTimeInSeconds (4 hours). An older rollover must have been caused by a write.
bool may_be_idle_rollover(const model::CursorView& cursor) {
  constexpr Duration kMaxLedgerAge = std::chrono::hours{5};
  return cursor.cursor_state == "Open" && cursor.cursor_ledger_last_entry == 0 &&
         cursor.ledger_switched_ms > cursor.position_at_ms - kMaxLedgerAge.count();
}

// With no activity timestamps, no consumer has been active since the cursor was opened. An admin reset sets no
// timestamp, but is detected by the extra entry it writes to the cursor ledger.
void bound_by_epoch(LastActivity& bounds, const model::TopicView& topic, const model::CursorView& cursor) {
  const bool unmoved = cursor.cursor_state == "NoLedger" || cursor.cursor_ledger_last_entry <= 1;
  const auto opened = cursor.ledger_switched_ms ? cursor.ledger_switched_ms : topic.epoch_started_ms;
  if (!opened || !unmoved) return;
  not_after(bounds, *opened, "lastLedgerSwitchTimestamp");
  const auto loaded = std::max(topic.epoch_started_ms, cursor.created_ms);
  if (may_be_idle_rollover(cursor) && topic.epoch_started_ms && bounds.earliest <= loaded)
    not_after(bounds, *loaded, "topic load time");
}

// True if the cursor metadata was rewritten after the topic's last load, as happens when a topic closes gracefully. A
// killed broker skips that write (observed on 4.0.7), so the cursor may have been active after the modification date.
bool was_written_at_close(const model::TopicView& topic, const model::CursorView& cursor) {
  return cursor.cursor_ledger == -1 && cursor.modified_ms && cursor.modified_ms != cursor.created_ms &&
         cursor.modified_ms >= topic.modified_ms;
}

model::Position last_dispatched(const model::CursorView& cursor) {
  return {cursor.read_position->ledger_id, model::with_bounded_entry(*cursor.read_position).entry_id - 1};
}

// True if a loaded topic's cursor may have been used after `active_ms` in a way that sets no timestamp: by an admin
// reset, or by a consumer that receives messages without acknowledging them.
bool suggests_later_use(const model::TopicView& topic, const model::CursorView& cursor, TimeMs active_ms,
                        TimeMs backlog_ms) {
  constexpr TimeMs kMaxDelayMs = 10000;              // from an event to the ledger write that it causes
  constexpr std::int64_t kReceiverQueueSize = 1000;  // the clients' default
  if (topic.loaded == model::Loaded::kNo) return false;
  // A consumer that has filled its queue without ever acknowledging can stay connected without a trace.
  const bool acknowledged = cursor.mark_delete_advanced_ms || cursor.acked_ranges > 0;
  if (!acknowledged && cursor.messages_out >= kReceiverQueueSize) return true;
  // The read position stays where dispatch stopped until the next consumer connects, whereas a reset moves it to the
  // first unacknowledged message. A consumer would have received that message if it existed at the time.
  if (cursor.flow_ms && cursor.read_position) {
    const auto dispatched = last_dispatched(cursor);
    const bool none_pending = topic.ledgers.normalise(dispatched) <= topic.ledgers.normalise(*cursor.mark_delete);
    if (none_pending && backlog_ms < active_ms && cursor.cursor_state == "Open") return true;
    if (!none_pending && previous_ledger_close(topic.ledgers, dispatched) > active_ms + kMaxDelayMs) return true;
  }
  if (cursor.cursor_state != "Open") return false;
  // Writes to the cursor ledger that no acknowledgment explains. Creating a subscription writes entries 0 and 1.
  const bool reopened = cursor.created_ms && cursor.ledger_switched_ms > *cursor.created_ms + kMaxDelayMs;
  if (!acknowledged && cursor.cursor_ledger_last_entry > (reopened ? 0 : 1)) return true;
  // Without a consumer since the load, resets are the likely use, so a rollover may hide one.
  if (cursor.flow_ms && may_be_idle_rollover(cursor)) return false;
  return std::max(cursor.ledger_switched_ms, cursor.modified_ms) > active_ms + kMaxDelayMs;
}

// Sets a lower bound on the cursor's last activity. The entry at the mark-delete position was written, and therefore
// acknowledged, after the preceding ledger was closed.
void bound_by_ledgers(LastActivity& bounds, const model::TopicView& topic, const model::CursorView& cursor) {
  if (!cursor.mark_delete || cursor.mark_delete->entry_id < 0) return;
  const auto closed = previous_ledger_close(topic.ledgers, *cursor.mark_delete);
  if (closed) not_before(bounds, *closed, "ledger close time");
}

void bound_by_metrics(LastActivity& bounds, const Inactivity& inactivity, TimeMs unobserved_until_ms) {
  // The offset of the brokers' clock is known only to about a second.
  constexpr std::int64_t kClockErrorMs = 2000;
  if (inactivity.consumer_ms) {
    not_before(bounds, *inactivity.consumer_ms, kBrokerMetrics);
    // A connected consumer that receives no messages updates none of the broker's timestamps.
    if (bounds.latest && *inactivity.consumer_ms > *bounds.latest + kClockErrorMs) {
      bounds.latest = inactivity.consumer_ms;
      bounds.latest_source = kBrokerMetrics;
      if (bounds.confirmed) bounds.confirmed = std::max(bounds.confirmed, bounds.latest);
    }
  }
  // Ignore the period if the admin API shows activity in it, such as a consumer that ran after the last scrape.
  if (bounds.earliest && *bounds.earliest > inactivity.since_ms + kClockErrorMs) return;
  const auto earliest = bounds.earliest.value_or(0);
  confirm(bounds, std::max({earliest, inactivity.confirmed_since_ms, unobserved_until_ms}), kBrokerMetrics);
  const auto estimate = std::max(earliest, inactivity.since_ms);
  if (estimate + kClockErrorMs < *bounds.latest) not_after(bounds, estimate, kBrokerMetrics);
}

// `latest` is not yet limited by the age of the backlog.
struct ResponseBounds : LastActivity {
  bool suggests_use = false;  // see suggests_later_use()
};

ResponseBounds bounds_from_responses(const CursorHistory& history, const model::TopicView& topic,
                                     const model::CursorView& cursor) {
  ResponseBounds bounds;
  if (topic.scalable) return bounds;  // the timestamps of a legacy segment say nothing about the other segments
  bound_by_ledgers(bounds, topic, cursor);
  if (topic.loaded == model::Loaded::kNo) {
    if (was_written_at_close(topic, cursor)) not_after(bounds, *cursor.modified_ms, "modificationDate");
  } else if (cursor.stats_at_ms != 0 && (cursor.flow_ms || cursor.mark_delete_advanced_ms)) {
    bound_by_clocks(bounds, cursor);
  } else if (cursor.stats_at_ms != 0 && cursor.position_at_ms != 0) {
    bound_by_epoch(bounds, topic, cursor);
  }
  // If the lower bound on the last activity is after the upper bound, discard the upper bound. This happens after an
  // admin cursor reset, which updates no broker timestamp.
  if (bounds.earliest && bounds.latest && *bounds.earliest > *bounds.latest) bounds.latest.reset();
  // Creating the subscription counts as activity.
  if (cursor.created_ms) {
    not_before(bounds, *cursor.created_ms, "creationDate");
    if (bounds.latest) bounds.latest = std::max(*bounds.latest, *cursor.created_ms);
  }
  // The timestamps do not show a consumer that waits on a quiet topic. It would have acknowledged the next message.
  const auto backlog_ms = backlog_start(topic, cursor).latest;
  if (!bounds.latest || !backlog_ms) return bounds;
  bounds.suggests_use = suggests_later_use(topic, cursor, *bounds.latest, *backlog_ms);
  if (!bounds.suggests_use && *bounds.latest > history.doubted_until_ms)
    bounds.confirmed = std::max(bounds.latest, backlog_ms);
  // A consumer that left a hole did not acknowledge the oldest message. It would have received the next one, though.
  if (bounds.confirmed && cursor.flow_ms && cursor.acked_ranges > 0 && topic.loaded != model::Loaded::kNo) {
    const auto* unread = cursor.read_position ? topic.ledgers.of_next_entry(last_dispatched(cursor)) : nullptr;
    bounds.confirmed =
        unread != nullptr && unread->closed_ms ? std::max(bounds.confirmed, unread->closed_ms) : std::nullopt;
  }
  return bounds;
}

// Returns the bounds from broker responses, current and earlier, and from Tidemark's metrics in Prometheus.
LastActivity bounds_without_polls(const CursorHistory& history, const model::TopicView& topic,
                                  const model::CursorView& cursor, TimeMs unobserved_until_ms) {
  LastActivity bounds = bounds_from_responses(history, topic, cursor);
  const std::string_view earlier = history.from_export ? "Prometheus history" : "an earlier broker response";
  if (history.activity_at_ms) not_before(bounds, *history.activity_at_ms, earlier);
  if (history.no_activity_since_ms) not_after(bounds, *history.no_activity_since_ms, earlier);
  // Polling has seen activity that set no timestamp, such as an admin reset or a consumer that received nothing. A
  // monitoring gap can clear `activity`, but not the time at which a consumer was seen.
  const auto seen_active_ms =
      std::max(history.activity ? history.activity->earliest : 0, history.consumer_seen_ms.value_or(0));
  if (bounds.latest && *bounds.latest < seen_active_ms) return {bounds.earliest, bounds.earliest_source, {}, {}, {}};
  const auto backlog = backlog_start(topic, cursor);
  if (const auto limit = backlog.latest ? backlog.latest : backlog.earliest; bounds.latest && limit > bounds.latest) {
    bounds.latest = limit;
    bounds.latest_source = kOldestMessage;
  }
  if (history.confirmed_since_ms) {
    not_after(bounds, *history.confirmed_since_ms, earlier);
    confirm(bounds, std::max(*history.confirmed_since_ms, unobserved_until_ms), earlier);
  }
  return bounds;
}

}  // namespace

BacklogStart backlog_start(const model::TopicView& topic, const model::CursorView& cursor) {
  const bool has_position = cursor.mark_delete && !cursor.position_is_lower_bound;
  const auto* ledger = has_position ? topic.ledgers.of_next_entry(*cursor.mark_delete) : nullptr;
  if (ledger == nullptr) return {};
  BacklogStart start{previous_ledger_close(topic.ledgers, {ledger->id, 0}), ledger->closed_ms};
  if (topic.ledger_open && ledger == &topic.ledgers.list().back() && !start.earliest)
    start.earliest = topic.last_ledger_created_ms;
  // The producer sets the publish time, so it counts only within the lifetime of the ledger.
  auto published = cursor.stats_at_ms >= cursor.position_at_ms ? cursor.earliest_publish_ms : std::nullopt;
  if (topic.loaded == model::Loaded::kNo && was_written_at_close(topic, cursor)) published = cursor.modified_ms;
  if (published && (!start.latest || published < start.latest)) start.latest = std::max(published, start.earliest);
  return start;
}

std::optional<TimeMs> no_consumer_since(const model::TopicView& topic, const model::CursorView& cursor) {
  if (topic.loaded == model::Loaded::kNo)
    return was_written_at_close(topic, cursor) ? cursor.modified_ms : std::nullopt;
  // A subscription has no type until its first consumer after the load connects.
  if (cursor.type != "None" || !topic.epoch_started_ms) return std::nullopt;
  return std::max(*topic.epoch_started_ms, cursor.created_ms.value_or(0));
}

void keep_bounds(CursorHistory& history, const model::TopicView& topic, const model::CursorView& cursor) {
  const auto bounds = bounds_from_responses(history, topic, cursor);
  if (bounds.suggests_use && history.doubted_until_ms < *bounds.latest)
    history.doubted_until_ms = cursor.position_at_ms;
  // A cursor position read before a monitoring gap cannot prove that the cursor is still idle.
  const bool outdated = cursor.position_at_ms != 0 && cursor.position_at_ms < history.first_position_ms;
  const auto keep_earlier = [](std::optional<TimeMs>& kept, TimeMs at) { kept = std::min(at, kept.value_or(at)); };
  if (bounds.latest && !outdated) keep_earlier(history.no_activity_since_ms, *bounds.latest);
  if (bounds.confirmed && !outdated) {
    keep_earlier(history.confirmed_since_ms, *bounds.confirmed);
    // The responses cover the period that polling did not.
    if (cursor.position_at_ms >= history.unobserved_until_ms && cursor.stats_at_ms >= history.unobserved_until_ms)
      history.unobserved_until_ms = std::min(history.unobserved_until_ms, *bounds.confirmed);
  }
  if (bounds.earliest)
    history.activity_at_ms = std::max(*bounds.earliest, history.activity_at_ms.value_or(*bounds.earliest));
}

LastActivity last_activity(const CursorHistory& history, const model::TopicView& topic,
                           const model::CursorView& cursor) {
  // After a crash, only the cursor ledger shows whether a client has just moved the cursor.
  const auto crashed_ms =
      topic.loaded != model::Loaded::kYes && cursor.cursor_ledger != -1 ? history.unloaded_since_ms : std::nullopt;
  const auto unobserved_ms = std::max(history.unobserved_until_ms, crashed_ms.value_or(0));
  auto bounds = bounds_without_polls(history, topic, cursor, unobserved_ms);
  if (history.activity) not_before(bounds, history.activity->earliest, kObserved);
  const auto observed_ms = history.activity ? history.activity->latest : history.first_position_ms;
  if (observed_ms != 0) {
    not_after(bounds, observed_ms, kObserved);
    confirm(bounds, std::max(observed_ms, unobserved_ms), kObserved);
  }
  if (history.unloaded_since_ms && topic.loaded == model::Loaded::kNo && topic.read_since_absent)
    confirm(bounds, std::max(*history.unloaded_since_ms, bounds.earliest.value_or(0)), kObserved);
  if (history.inactivity) bound_by_metrics(bounds, *history.inactivity, unobserved_ms);
  // Keep earliest <= latest despite clock skew.
  if (bounds.earliest && bounds.latest && *bounds.earliest > *bounds.latest) bounds.earliest = bounds.latest;
  return bounds;
}

}  // namespace tidemark::history
