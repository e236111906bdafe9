#pragma once
// The totals of a topic, a namespace or the cluster. Byte counts are logical (one replica).

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "base/time.h"
#include "model/finding.h"
#include "model/results/storage.h"

namespace tidemark::results {

struct Topic;

// Adds two optional values. The result is empty only if both are empty.
inline std::optional<std::int64_t> plus(std::optional<std::int64_t> a, std::optional<std::int64_t> b) {
  if (!a || !b) return a ? a : b;
  return *a + *b;
}

// True for an abandoned, unused, suspect or idle subscription that has no consumer on any partition. Reports show
// reclaimable bytes only for these.
bool lacks_consumer(const model::CursorVerdict& subscription);

// True if the operator could add the subscription to a cleanup plan by name: it has no consumer and is neither silenced
// nor protected.
bool could_be_removed(const model::CursorVerdict& subscription);

// Sizes and rates of one topic, or their sums over several topics.
struct TopicTotals {
  // Returns the topics' size on the bookies' disks, counting all replicas and their entry headers.
  std::int64_t disk_bytes() const { return stored.total() + extra_copies_bytes; }
  // Returns the part of disk_bytes() that is kept for `cause`. For a sum of topics, it assumes their mean copies.
  std::int64_t disk_bytes(model::Cause cause) const;
  // Returns the disk space of `bytes` in the topics' own ledgers, which leaves out the compacted ledger.
  std::int64_t disk_bytes_of(std::int64_t bytes) const;
  // Returns the mean disk space for one byte of `stored`, or 1 if nothing is stored.
  double disk_bytes_per_stored_byte() const;
  // Returns the number of topics that are not evaluated because they could not be read.
  std::int64_t unreadable() const { return topics - evaluated - pending - inconclusive; }

  // The number of topics in this total.
  std::int64_t topics = 0;
  std::int64_t system = 0;  // topics that the broker creates, such as __change_events
  std::int64_t listed = 0;  // topics that are in their namespace's topic list
  std::int64_t loaded = 0;
  std::int64_t empty = 0;                 // topics that are known to store no data
  std::int64_t long_empty = 0;            // unloaded, empty topics that have long been unmodified
  std::int64_t evaluated = 0;             // topics whose cursor states and needed positions are all known
  std::int64_t pending = 0;               // topics that are not evaluated because their first request is still queued
  std::int64_t topics_awaiting_size = 0;  // topics whose size is unknown because their request is still queued
  std::int64_t inconclusive = 0;          // cleanly unloaded topics that were read, but still have an unknown state
  std::int64_t unread_positions = 0;      // topics not evaluated only because an idle cursor's position is unread
  std::int64_t unknown_size = 0;          // topics that are missing from `stored`, or have an outdated size there
  std::int64_t unknown_last_ledger = 0;   // topics whose last ledger is missing from `stored`
  std::int64_t topics_unsafe_for_expiration = 0;  // topics with a subscription that expiration must not delete
  StoredBytes stored;
  // The disk space beyond `stored`: the other copies, and the entry headers of all copies.
  std::int64_t extra_copies_bytes = 0;
  std::int64_t extra_compacted_bytes = 0;  // the part of `extra_copies_bytes` for the compacted ledger
  // The most disk space that headers can take in data whose number of entries is unknown. disk_bytes() omits it.
  std::int64_t max_uncounted_header_bytes = 0;

  // Consumers and the byte rate cover only loaded topics. The rate is estimated from the average message size.
  std::int64_t consumers = 0;
  double published_bytes_per_second = 0;

  TopicTotals& operator+=(const TopicTotals& other);
};

// A byte count split by where the data is stored. Both parts are empty if the total is unknown.
struct StorageSplit {
  std::optional<std::int64_t> bookie;     // bytes on the bookies
  std::optional<std::int64_t> offloaded;  // bytes in tiered storage
};
inline StorageSplit split_storage(std::optional<std::int64_t> total, std::int64_t offloaded) {
  return total ? StorageSplit{*total - offloaded, offloaded} : StorageSplit{};
}

// The parts of a total's `pinned_bytes` and `reclaimable_bytes` that are in tiered storage.
struct OffloadedSum {
  std::int64_t pinned = 0;
  std::int64_t reclaimable = 0;
};

// Storage that the cursors of one topic pin, or its sum over several topics. An empty value is unknown.
struct PinnedTotals {
  std::optional<std::int64_t> pinned_bytes;  // bytes pinned by the slowest cursor
  // Bytes freed by removing all reclaimable subscriptions; see model::is_reclaimable().
  std::optional<std::int64_t> reclaimable_bytes;
  OffloadedSum offloaded;
  OptionalTime oldest_abandoned_ms;  // last activity of the oldest reclaimable abandoned subscription
  bool pinned_complete = true;       // false if the pinned bytes of an unhealthy cursor are unknown
  std::size_t stale_topics = 0;      // topics with a durable cursor whose stats are out of date

  // Returns the totals for one topic or partition. Its cursors pin overlapping data, so the largest value counts, not
  // the sum. For a partition, also pass `subscriptions`, merged over all partitions and sorted by name. They are needed
  // because a cleanup plan removes a subscription from all partitions or from none.
  static PinnedTotals of_topic(const Topic& topic, std::span<const model::CursorVerdict> subscriptions = {});
  // Sets `pinned_bytes` to the larger of its value and the pinned bytes of `cursor`, a cursor of the same topic. Sets
  // it to 0 for a shadow topic, which stores no data of its own.
  void include_pinned(const model::CursorVerdict& cursor);
  PinnedTotals& operator+=(const PinnedTotals& other);
};

// Counts cursors or subscriptions by state.
struct StateCounts {
  std::array<std::int32_t, model::kStates.size()> values{};

  std::int32_t& operator[](model::State state) { return values[static_cast<std::size_t>(state)]; }
  std::int32_t operator[](model::State state) const { return values[static_cast<std::size_t>(state)]; }
  std::int64_t total() const;
  StateCounts& operator+=(const StateCounts& other);
};

// Numbers of durable subscriptions, without readers and the broker's internal cursors. A subscription on a partitioned
// topic counts once, in its worst state.
struct SubscriptionCounts {
  StateCounts by_state;
  StateCounts muted;           // subscriptions that raise no alert, because they are silenced or protected
  std::int32_t connected = 0;  // the subscriptions that are known to have a consumer

  // Counts one subscription. Ignores readers and internal cursors.
  void add(const model::CursorVerdict& subscription);
  SubscriptionCounts& operator+=(const SubscriptionCounts& other);
};

struct Totals {
  TopicTotals topics;
  PinnedTotals pinned;
  SubscriptionCounts subscriptions;
  StateCounts cursors;  // like `subscriptions.by_state`, but counts every partition

  Totals& operator+=(const Totals& other);
};

}  // namespace tidemark::results
