#include "history/cursor/advance_cause.h"

#include <algorithm>
#include <cstdlib>

namespace tidemark::history {
namespace {

// Tolerance for matching a cursor advance to a message expiry. The broker's two timestamps differ by about 100 ms.
constexpr std::int64_t kSameAdvanceMs = 1000;
// Backlog eviction stops at roughly 90% of the quota. This threshold leaves a margin for uneven entry sizes.
constexpr double kEvictedDownTo = 0.8;

bool no_client_activity(const PreviousObservation& before, const model::CursorView& cursor) {
  return cursor.consumers.value_or(0) == 0 && (!cursor.flow_ms || cursor.flow_ms == before.flow_ms);
}

// True if the entry at `position` is known to have been written less than `age_ms` ago.
bool younger_than(const model::Ledgers& ledgers, const model::Position& position, TimeMs now, std::int64_t age_ms) {
  if (position.entry_id < 0) return false;
  const auto closed = previous_ledger_close(ledgers, position);
  return closed && now - *closed < age_ms;
}

// True if the expired-message counter is comparable with its previous value. A topic unload or reload resets it.
bool counter_is_continuous(const PreviousObservation& before, const model::TopicView& topic,
                           const model::CursorView& cursor) {
  return topic.epoch == before.epoch && topic.loaded != model::Loaded::kNo &&
         cursor.expired_total.value_or(0) >= before.expired_total;
}

// True if message expiry explains why the cursor advanced. That is the case if at least `entries` messages expired, or
// if the expiry and advance timestamps match. A topic reload loses that evidence. Expiry is then assumed unless the
// skipped entries are younger than the TTL.
bool expired(const PreviousObservation& before, const model::TopicView& topic, const model::CursorView& cursor,
             std::int64_t entries, const DrainPolicies& drains) {
  const bool same_load = counter_is_continuous(before, topic, cursor);
  const auto count = cursor.expired_total.value_or(0) - (same_load ? before.expired_total : 0);
  if (count > 0 && (last_advance_was_expiry(cursor) || count >= entries)) return true;
  if (same_load) return false;
  if (drains.ttl_seconds <= 0) return before.draining;
  return !younger_than(topic.ledgers, *cursor.mark_delete, cursor.position_at_ms, drains.ttl_seconds * 1000);
}

// True if backlog eviction explains the advance. The broker evicts only from the slowest cursor: down to 90% of a size
// quota, or by whole ledgers for a time quota.
bool evicted(const model::TopicView& topic, const model::CursorView& cursor, const DrainPolicies& drains) {
  const auto position = topic.ledgers.normalise(*cursor.mark_delete);
  if (!drains.quota || position > drains.slowest.value_or(position)) return false;
  const auto& quota = *drains.quota;
  if (quota.evicts_by_size && quota.bytes && topic.backlog_bytes &&
      static_cast<double>(*topic.backlog_bytes) >= kEvictedDownTo * static_cast<double>(*quota.bytes)) {
    return true;
  }
  if (!quota.evicts_by_age || !quota.seconds) return false;
  const auto closed = previous_ledger_close(topic.ledgers, position);
  return position.entry_id < 0 && closed && cursor.position_at_ms - *closed >= *quota.seconds * 1000;
}

}  // namespace

bool last_advance_was_expiry(const model::CursorView& cursor) {
  return cursor.expired_ms && cursor.mark_delete_advanced_ms &&
         std::llabs(*cursor.expired_ms - *cursor.mark_delete_advanced_ms) <= kSameAdvanceMs;
}

std::optional<TimeMs> previous_ledger_close(const model::Ledgers& ledgers, const model::Position& position) {
  const auto next = std::ranges::lower_bound(ledgers.list(), position.ledger_id, {}, &model::Ledger::id);
  return next != ledgers.list().begin() ? (next - 1)->closed_ms : std::nullopt;
}

std::int64_t individually_acked_entries(const model::Ledgers& ledgers, const model::CursorView& cursor) {
  constexpr std::int64_t kMaxPerRange = std::int64_t{1} << 40;  // keeps the sum from overflowing
  const bool truncated = cursor.acked.size() >= model::kMaxAckRanges;
  auto entries =
      truncated ? std::clamp<std::int64_t>(cursor.acked_ranges - std::ssize(cursor.acked), 0, kMaxPerRange) : 0;
  for (const auto& [after, through] : cursor.acked) {
    const auto from = model::with_bounded_entry(std::max(after, cursor.mark_delete.value_or(after)));
    entries += std::clamp<std::int64_t>(model::entries_between(ledgers, from, true, model::with_bounded_entry(through)),
                                        0, kMaxPerRange);
  }
  return entries;
}

bool wrote_to_cursor_ledger(const model::CursorView& cursor, const model::Position& before, TimeMs before_ms) {
  // The broker limits the rate of these writes, and repeats the last one within
  // managedLedgerCursorPositionFlushSeconds.
  constexpr TimeMs kMaxFlushDelayMs = 120000;
  if (cursor.cursor_state != "Open" || cursor.cursor_ledger < 0) return false;
  // Entry 0 of a cursor ledger repeats the position that the cursor had when the ledger was opened.
  const auto known_entry = cursor.cursor_ledger == before.ledger_id ? before.entry_id : 0;
  const bool may_be_flush = cursor.mark_delete_advanced_ms > before_ms - kMaxFlushDelayMs;
  return cursor.cursor_ledger_last_entry > known_entry + (may_be_flush ? 1 : 0);
}

AdvanceCause advance_cause(const PreviousObservation& before, const model::TopicView& topic,
                           const model::CursorView& cursor, std::int64_t entries, const DrainPolicies& drains) {
  if (!no_client_activity(before, cursor)) return AdvanceCause::kClient;
  if (expired(before, topic, cursor, entries, drains)) return AdvanceCause::kExpiry;
  return evicted(topic, cursor, drains) ? AdvanceCause::kEviction : AdvanceCause::kClient;
}

}  // namespace tidemark::history
