// A reset to where an eviction would have left the cursor cannot be told from that eviction. If message sizes vary
// widely, an eviction can end elsewhere, and then counts as a use.
#include "history/cursor/eviction.h"

#include "model/policies.h"
#include "pulsar/retention/pins.h"

namespace tidemark::history {
namespace {

constexpr double kQuotaShareAfterEviction = 0.9;  // the broker's `reductionFactor`

// Returns the earliest time at which the ledger can have been opened.
OptionalTime earliest_open_time(const Observation& seen, std::int64_t ledger_id) {
  const model::Ledgers& ledgers = seen.topic.ledgers;
  if (const OptionalTime previous_closed_ms = previous_ledger_close(ledgers, {ledger_id, 0})) return previous_closed_ms;
  // Without retention, the broker deletes the previous ledger soon after an eviction.
  const model::Ledger* ledger = ledgers.find(ledger_id);
  if (ledger == nullptr) return std::nullopt;
  if (ledger == &ledgers.list().back()) return seen.topic.last_ledger_created_ms;
  return ledger->closed_ms - seen.drains.max_ledger_open_time;
}

}  // namespace

bool size_quota_explains_position(const Observation& seen) {
  constexpr double kMinQuotaShare = 0.8;  // below the broker's 90%, because entry sizes vary
  // The broker trims the slowest cursors in turn to the same size, so they end up almost side by side.
  constexpr double kMaxLeadOverSlowest = 0.01;
  const model::BacklogQuota& quota = seen.drains.quota;
  if (!quota.evicts_by_size || !quota.bytes) return false;
  const auto quota_share_after = [&](model::Position position) {
    const retention::Pin backlog = retention::pinned_at_least(seen.topic.ledgers, position);
    return model::used_quota_share(backlog.bytes.value_or(0), quota.bytes);
  };
  const model::Position position = *seen.cursor.mark_delete;
  const double own_share = quota_share_after(position);
  const double largest_share = quota_share_after(seen.drains.slowest.value_or(position));
  return own_share >= kMinQuotaShare && largest_share - own_share <= kMaxLeadOverSlowest;
}

bool age_quota_explains_position(const Observation& seen, OptionalTime previous_read_ms) {
  const model::BacklogQuota& quota = seen.drains.quota;
  if (!quota.evicts_by_age || !quota.seconds) return false;
  const model::CursorView& cursor = seen.cursor;
  const Duration limit = std::chrono::seconds{*quota.seconds};
  const model::Position position = seen.topic.ledgers.normalise(*cursor.mark_delete);
  // The limit is the same for all cursors, so an eviction leaves none behind.
  if (position > seen.drains.slowest.value_or(position)) return false;
  const OptionalTime opened_ms = earliest_open_time(seen, position.ledger_id);
  // By default, the broker skips the whole ledgers that were closed before the limit.
  const bool is_between_ledgers = position.entry_id < 0;
  if (is_between_ledgers && is_at_or_before(opened_ms + limit, cursor.position_at_ms)) return true;
  // With preciseTimeBasedBacklogQuotaCheck, it expires single messages instead.
  const bool has_expired_since = cursor.expired_total > 0 && is_after(cursor.mark_delete_advanced_ms, previous_read_ms);
  const auto min_expired_age = std::chrono::duration_cast<Duration>(kQuotaShareAfterEviction * limit);
  return has_expired_since && is_at_or_before(opened_ms + min_expired_age, cursor.mark_delete_advanced_ms);
}

}  // namespace tidemark::history
