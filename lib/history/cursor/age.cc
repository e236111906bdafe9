#include "history/cursor/age.h"

#include <algorithm>

#include "history/cursor/advance_cause.h"

namespace tidemark::history {
namespace {

void not_after(LastActivity& bounds, TimeMs at, std::string_view source) {
  if (!bounds.latest || at < *bounds.latest) {
    bounds.latest = at;
    bounds.latest_source = source;
  }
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

// With no activity timestamps, no consumer has been active since the cursor was opened. An admin reset sets no
// timestamp, but is detected by the extra entry it writes to the cursor ledger.
void bound_by_epoch(LastActivity& bounds, const model::TopicView& topic, const model::CursorView& cursor) {
  const bool unmoved = cursor.cursor_state == "NoLedger" || cursor.cursor_ledger_last_entry <= 1;
  const auto opened = cursor.ledger_switched_ms ? cursor.ledger_switched_ms : topic.epoch_started_ms;
  if (opened && unmoved) not_after(bounds, *opened, "lastLedgerSwitchTimestamp");
}

// True if the cursor metadata was rewritten after its creation, as happens when a topic closes gracefully. A killed
// broker skips that write (observed on 4.0.7), so the cursor may have been active after the modification date.
bool was_written_at_close(const model::CursorView& cursor) {
  return cursor.modified_ms && cursor.modified_ms != cursor.created_ms;
}

// Sets a lower bound on the cursor's last activity. The entry at the mark-delete position was written, and therefore
// acknowledged, after the preceding ledger was closed.
void bound_by_ledgers(LastActivity& bounds, const model::TopicView& topic, const model::CursorView& cursor) {
  if (!cursor.mark_delete || cursor.mark_delete->entry_id < 0) return;
  const auto closed = previous_ledger_close(topic.ledgers, *cursor.mark_delete);
  if (closed) not_before(bounds, *closed, "ledger close time");
}

void bound_by_metrics(LastActivity& bounds, const Inactivity& inactivity) {
  // The offset of the brokers' clock is known only to about a second.
  constexpr std::int64_t kClockErrorMs = 2000;
  if (inactivity.consumer_ms) {
    not_before(bounds, *inactivity.consumer_ms, kBrokerMetrics);
    // A connected consumer that receives no messages updates none of the broker's timestamps.
    if (bounds.latest && *inactivity.consumer_ms > *bounds.latest + kClockErrorMs) {
      bounds.latest = inactivity.consumer_ms;
      bounds.latest_source = kBrokerMetrics;
    }
  }
  // Ignore the period if the admin API shows activity in it, such as a consumer that ran after the last scrape.
  if (bounds.earliest && *bounds.earliest > inactivity.since_ms + kClockErrorMs) return;
  const auto earliest = bounds.earliest.value_or(0);
  not_after(bounds, std::max(earliest, inactivity.confirmed_since_ms), kBrokerMetrics);
  const auto estimate = std::max(earliest, inactivity.since_ms);
  if (estimate + kClockErrorMs >= *bounds.latest) return;
  bounds.confirmed_latest = bounds.latest;
  not_after(bounds, estimate, kBrokerMetrics);
}

}  // namespace

LastActivity bounds_from_responses(const model::TopicView& topic, const model::CursorView& cursor) {
  LastActivity bounds;
  bound_by_ledgers(bounds, topic, cursor);
  if (topic.loaded == model::Loaded::kNo) {
    if (cursor.cursor_ledger == -1 && was_written_at_close(cursor))
      not_after(bounds, *cursor.modified_ms, "modificationDate");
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
  return bounds;
}

void keep_bounds(CursorHistory& history, const model::TopicView& topic, const model::CursorView& cursor) {
  const auto bounds = bounds_from_responses(topic, cursor);
  // A cursor position read before a monitoring gap cannot prove that the cursor is still idle.
  const bool outdated = cursor.position_at_ms != 0 && cursor.position_at_ms < history.first_position_ms;
  if (bounds.latest && !outdated)
    history.no_activity_since_ms = std::min(*bounds.latest, history.no_activity_since_ms.value_or(*bounds.latest));
  if (bounds.earliest)
    history.activity_at_ms = std::max(*bounds.earliest, history.activity_at_ms.value_or(*bounds.earliest));
}

LastActivity last_activity(const CursorHistory& history, const model::TopicView& topic,
                           const model::CursorView& cursor) {
  auto bounds = bounds_from_responses(topic, cursor);
  const std::string_view earlier = history.from_export ? "Prometheus history" : "an earlier broker response";
  if (history.no_activity_since_ms) not_after(bounds, *history.no_activity_since_ms, earlier);
  if (history.activity_at_ms) not_before(bounds, *history.activity_at_ms, earlier);
  if (history.activity) {
    not_before(bounds, history.activity->earliest, kObserved);
    // Use the broker's last-activity timestamp only if it lies in the interval in which polling detected activity. It
    // can be too old after an admin cursor reset, or too new after message expiry.
    const bool narrows =
        bounds.latest && *bounds.latest >= history.activity->earliest && *bounds.latest <= history.activity->latest;
    if (!narrows) {
      bounds.latest = history.activity->latest;
      bounds.latest_source = kObserved;
    }
  } else if (history.first_position_ms != 0) {
    not_after(bounds, history.first_position_ms, kObserved);
  }
  if (history.inactivity) bound_by_metrics(bounds, *history.inactivity);
  // Keep earliest <= latest despite clock skew.
  if (bounds.earliest && bounds.latest && *bounds.earliest > *bounds.latest) bounds.earliest = bounds.latest;
  return bounds;
}

}  // namespace tidemark::history
