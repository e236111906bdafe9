#pragma once
// Per-topic values that rules and metrics add up by namespace. Byte counts are logical (one replica).

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "base/time.h"
#include "model/states.h"

namespace tidemark::model {

struct CursorVerdict;

// Adds two optional values. The result is empty only if both are empty.
inline std::optional<std::int64_t> plus(std::optional<std::int64_t> a, std::optional<std::int64_t> b) {
  if (!a || !b) return a ? a : b;
  return *a + *b;
}

// Why a namespace's data is still stored. Every byte belongs to one category, and a topic's whole backlog belongs to
// the category of its slowest cursor.
enum class StorageCategory : std::uint8_t {
  kAcknowledged,  // data that all cursors have acknowledged but that is not yet deleted
  kPinned,        // backlog of abandoned or stuck cursors
  kIdle,          // backlog of subscriptions that may resume
  kLagging,       // backlog of active consumers
  kReplication,   // backlog of geo-replication
};
inline constexpr std::size_t kStorageCategories = 5;

using StoredBytes = std::array<std::int64_t, kStorageCategories>;

// Sizes and rates of one topic, or their sums over several topics.
struct TopicTotals {
  // Numbers of topics.
  std::int64_t topics = 0;
  std::int64_t listed = 0;
  std::int64_t loaded = 0;
  std::int64_t empty = 0;
  std::int64_t evaluated = 0;          // topics that were read and have no cursor in the unknown state
  std::int64_t unknown_size = 0;       // topics that are missing from `stored`
  std::int64_t unsafe_expiration = 0;  // topics on which subscription expiration could delete a protected subscription
  StoredBytes stored{};

  // These count only loaded topics. Byte rates are estimated from the average message size.
  std::int64_t consumers = 0;
  double published_messages_per_second = 0;
  double published_bytes_per_second = 0;
  double dispatched_bytes_per_second = 0;

  TopicTotals& operator+=(const TopicTotals& other);
};

// The parts of a total's `pinned_bytes` and `reclaimable_bytes` that are in tiered storage.
struct OffloadedSum {
  std::int64_t pinned = 0;
  std::int64_t reclaimable = 0;

  void add(const OffloadedSum& other) {
    pinned += other.pinned;
    reclaimable += other.reclaimable;
  }
};

// Storage that the cursors of one topic pin, or its sum over several topics. An empty value is unknown.
struct PinnedTotals {
  std::optional<std::int64_t> pinned_bytes;  // bytes pinned by the slowest cursor
  // Bytes freed by deleting the abandoned and unused subscriptions that are neither silenced nor protected.
  std::optional<std::int64_t> reclaimable_bytes;
  OffloadedSum offloaded;
  std::optional<TimeMs> oldest_abandoned_ms;  // last activity of the oldest removable abandoned subscription
  bool pinned_complete = true;                // false if the pinned bytes of an unhealthy cursor are unknown
  std::size_t unsized_topics = 0;             // topics with subscriptions to delete but unknown reclaimable bytes
  std::size_t stale_topics = 0;               // topics with a durable cursor whose stats are out of date

  // Returns the values for the cursors of one topic. They pin the same messages, so their bytes are not added up.
  static PinnedTotals of_topic(std::span<const CursorVerdict> cursors);
  // Raises the pinned bytes to those of `cursor`. A shadow topic stores nothing, so it counts as 0.
  void include_pinned(const CursorVerdict& cursor);
  PinnedTotals& operator+=(const PinnedTotals& other);
};

// Whether a subscription has a consumer. Across the partitions of a topic, the highest value applies.
enum class Connection : std::uint8_t { kIdle, kUnknown, kConnected };

// Numbers of durable subscriptions by Connection.
struct ConnectionCounts {
  std::int32_t idle = 0;
  std::int32_t connected = 0;
  std::int32_t unknown = 0;

  void add(Connection connection);
  ConnectionCounts& operator+=(const ConnectionCounts& other);
};

// Numbers of durable subscriptions in one state.
struct StateCount {
  std::int64_t subscriptions = 0;  // a subscription on a partitioned topic counts once, in its worst state
  std::int64_t muted = 0;          // the part of `subscriptions` for which is_muted() holds
  std::int64_t cursors = 0;        // counts every partition
};

// Sums over all monitored topics of a namespace.
struct NamespaceTotals {
  TopicTotals topics;
  // A subscription on a partitioned topic counts once. Empty if the namespace has only system topics.
  std::optional<ConnectionCounts> connections;

  // The remaining members cover only the cursors that are not in Evaluation::cursors.
  PinnedTotals packed_pinned;
  std::array<StateCount, kStates.size()> packed_states{};  // indexed by State
};

}  // namespace tidemark::model
