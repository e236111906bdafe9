#include "model/results/totals.h"

#include <algorithm>
#include <boost/pfr/core.hpp>
#include <numeric>

#include "base/rounded.h"
#include "base/sorted.h"
#include "model/results/topic.h"

namespace tidemark::results {
namespace {

using model::Connection;
using model::CursorKind;
using model::CursorVerdict;
using model::State;

// Adds each member of `other` to the same member of `sum`.
template <class T>
T& add_members(T& sum, const T& other) {
  boost::pfr::for_each_field(
      sum, [&](auto& member, auto index) { member += boost::pfr::get<decltype(index)::value>(other); });
  return sum;
}

}  // namespace

bool lacks_consumer(const CursorVerdict& subscription) {
  return is_consumerless(last_known_state(subscription)) && subscription.connection != Connection::kConnected;
}

bool could_be_removed(const CursorVerdict& subscription) {
  return lacks_consumer(subscription) && !is_silenced_or_protected(subscription);
}

std::int64_t TopicTotals::disk_bytes(model::Cause cause) const {
  return cause == model::Cause::kCompacted ? stored[cause] + extra_compacted_bytes : disk_bytes_of(stored[cause]);
}

std::int64_t TopicTotals::disk_bytes_of(std::int64_t bytes) const {
  const std::int64_t ledger_bytes = std::max<std::int64_t>(1, stored.total() - stored[model::Cause::kCompacted]);
  const double share = static_cast<double>(bytes) / static_cast<double>(ledger_bytes);
  return bytes + rounded(share * static_cast<double>(extra_copies_bytes - extra_compacted_bytes));
}

double TopicTotals::disk_bytes_per_stored_byte() const {
  const double one_copy = static_cast<double>(std::max<std::int64_t>(1, stored.total()));
  return 1 + static_cast<double>(extra_copies_bytes) / one_copy;
}

TopicTotals& TopicTotals::operator+=(const TopicTotals& other) { return add_members(*this, other); }

void PinnedTotals::include_pinned(const CursorVerdict& cursor) {
  if (cursor.on_shadow_topic) {
    pinned_bytes = 0;
    return;
  }
  pinned_bytes = std::max(pinned_bytes, cursor.pinned_bytes.get());  // an empty optional is less than any value
  offloaded.pinned = std::max(offloaded.pinned, offloaded_or_zero(cursor).pinned);
}

PinnedTotals PinnedTotals::of_topic(const Topic& topic, std::span<const CursorVerdict> subscriptions) {
  const auto is_removed = [&](const CursorVerdict& cursor) {
    const auto* merged = find_sorted(subscriptions, cursor.cursor, &CursorVerdict::cursor);
    return is_reclaimable(merged != nullptr ? *merged : cursor);
  };
  PinnedTotals sum;
  // A verdict's `topic_reclaimable_bytes` ignores the other partitions, whose state can add or keep a subscription.
  bool removes_more = false;
  bool keeps_more = false;
  for (const auto& cursor : topic.cursors) {
    if (cursor.kind == CursorKind::kReader) continue;
    if (cursor.stale) sum.stale_topics = 1;
    if (!cursor.pinned_bytes && cursor.state != State::kOk) sum.pinned_complete = false;
    sum.include_pinned(cursor);
    sum.offloaded.reclaimable = std::max(sum.offloaded.reclaimable, offloaded_or_zero(cursor).topic_reclaimable);
    sum.reclaimable_bytes = std::max(sum.reclaimable_bytes, cursor.topic_reclaimable_bytes.get());
    if (!is_removed(cursor)) {
      keeps_more = keeps_more || is_reclaimable(cursor);
      continue;
    }
    removes_more = removes_more || !is_reclaimable(cursor);
    if (last_known_state(cursor) == State::kAbandoned)
      sum.oldest_abandoned_ms = earlier_of(sum.oldest_abandoned_ms, cursor.inactivity.since_ms);
  }
  if ((removes_more || keeps_more) && !topic.freed.chains.empty()) {
    const model::FreedStorage freed = topic.freed_without(is_removed);
    sum.reclaimable_bytes = freed.known_bytes();
    sum.offloaded.reclaimable = freed.offloaded_bytes;
  } else if (keeps_more && sum.reclaimable_bytes) {
    sum.reclaimable_bytes = sum.offloaded.reclaimable = 0;
  }
  return sum;
}

PinnedTotals& PinnedTotals::operator+=(const PinnedTotals& other) {
  pinned_bytes = plus(pinned_bytes, other.pinned_bytes);
  reclaimable_bytes = plus(reclaimable_bytes, other.reclaimable_bytes);
  oldest_abandoned_ms = earlier_of(oldest_abandoned_ms, other.oldest_abandoned_ms);
  add_members(offloaded, other.offloaded);
  pinned_complete = pinned_complete && other.pinned_complete;
  stale_topics += other.stale_topics;
  return *this;
}

std::int64_t StateCounts::total() const { return std::reduce(values.begin(), values.end(), std::int64_t{0}); }

StateCounts& StateCounts::operator+=(const StateCounts& other) {
  for (std::size_t i = 0; i < values.size(); ++i) values[i] += other.values[i];
  return *this;
}

void SubscriptionCounts::add(const CursorVerdict& subscription) {
  if (subscription.kind != CursorKind::kSubscription) return;
  ++by_state[last_known_state(subscription)];
  muted[last_known_state(subscription)] += is_muted(subscription) ? 1 : 0;
  connected += subscription.connection == Connection::kConnected ? 1 : 0;
}

SubscriptionCounts& SubscriptionCounts::operator+=(const SubscriptionCounts& other) {
  return add_members(*this, other);
}

Totals& Totals::operator+=(const Totals& other) { return add_members(*this, other); }

}  // namespace tidemark::results
