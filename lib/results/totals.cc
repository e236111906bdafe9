#include "results/totals.h"

#include <algorithm>
#include <numeric>

namespace tidemark::results {
namespace {

using model::Connection;
using model::CursorKind;
using model::CursorVerdict;
using model::State;

std::optional<TimeMs> earlier(std::optional<TimeMs> a, std::optional<TimeMs> b) {
  return a && b ? std::min(a, b) : std::max(a, b);
}

}  // namespace

TopicTotals& TopicTotals::operator+=(const TopicTotals& other) {
  topics += other.topics;
  system += other.system;
  listed += other.listed;
  loaded += other.loaded;
  empty += other.empty;
  evaluated += other.evaluated;
  unknown_size += other.unknown_size;
  unsafe_expiration += other.unsafe_expiration;
  consumers += other.consumers;
  published_bytes_per_second += other.published_bytes_per_second;
  dispatched_bytes_per_second += other.dispatched_bytes_per_second;
  for (std::size_t i = 0; i < stored.size(); ++i) stored[i] += other.stored[i];
  return *this;
}

void PinnedTotals::include_pinned(const CursorVerdict& cursor) {
  if (cursor.on_shadow_topic) {
    pinned_bytes = 0;
    return;
  }
  pinned_bytes = std::max(pinned_bytes, cursor.pinned_bytes.get());  // an empty optional is less than any value
  offloaded.pinned = std::max(offloaded.pinned, offloaded_of(cursor).pinned);
}

PinnedTotals PinnedTotals::of_topic(std::span<const CursorVerdict> cursors) {
  PinnedTotals sum;
  bool has_leftovers = false;
  for (const auto& cursor : cursors) {
    if (cursor.kind == CursorKind::kReader) continue;
    if (cursor.stale) sum.stale_topics = 1;
    if (!cursor.pinned_bytes && cursor.state != State::kOk) sum.pinned_complete = false;
    sum.include_pinned(cursor);
    sum.offloaded.reclaimable = std::max(sum.offloaded.reclaimable, offloaded_of(cursor).topic_reclaimable);
    sum.reclaimable_bytes = std::max(sum.reclaimable_bytes, cursor.topic_reclaimable_bytes.get());
    if (!is_removable(cursor)) continue;
    has_leftovers = true;
    if (counted_state(cursor) == State::kAbandoned)
      sum.oldest_abandoned_ms = earlier(sum.oldest_abandoned_ms, cursor.since_ms.get());
  }
  if (has_leftovers && !sum.reclaimable_bytes) sum.unsized_topics = 1;
  return sum;
}

PinnedTotals& PinnedTotals::operator+=(const PinnedTotals& other) {
  pinned_bytes = plus(pinned_bytes, other.pinned_bytes);
  reclaimable_bytes = plus(reclaimable_bytes, other.reclaimable_bytes);
  oldest_abandoned_ms = earlier(oldest_abandoned_ms, other.oldest_abandoned_ms);
  offloaded.add(other.offloaded);
  pinned_complete = pinned_complete && other.pinned_complete;
  unsized_topics += other.unsized_topics;
  stale_topics += other.stale_topics;
  return *this;
}

void ConnectionCounts::add(Connection connection) {
  idle += connection == Connection::kIdle ? 1 : 0;
  connected += connection == Connection::kConnected ? 1 : 0;
  unknown += connection == Connection::kUnknown ? 1 : 0;
}

ConnectionCounts& ConnectionCounts::operator+=(const ConnectionCounts& other) {
  idle += other.idle;
  connected += other.connected;
  unknown += other.unknown;
  return *this;
}

std::int64_t StateCounts::total() const { return std::reduce(values.begin(), values.end(), std::int64_t{0}); }

StateCounts& StateCounts::operator+=(const StateCounts& other) {
  for (std::size_t i = 0; i < values.size(); ++i) values[i] += other.values[i];
  return *this;
}

void SubscriptionCounts::add(const CursorVerdict& subscription) {
  if (subscription.kind != CursorKind::kSubscription) return;
  ++by_state[counted_state(subscription)];
  muted[counted_state(subscription)] += is_muted(subscription) ? 1 : 0;
  by_connection.add(subscription.connection);
}

Totals& Totals::operator+=(const Totals& other) {
  topics += other.topics;
  pinned += other.pinned;
  subscriptions.by_state += other.subscriptions.by_state;
  subscriptions.muted += other.subscriptions.muted;
  subscriptions.by_connection += other.subscriptions.by_connection;
  cursors += other.cursors;
  return *this;
}

}  // namespace tidemark::results
