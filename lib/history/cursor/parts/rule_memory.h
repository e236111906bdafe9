#pragma once
// Per-cursor state that individual detection rules keep between polls. Each member of RuleMemory is named after the
// only rule that uses it, through Rule::update_cursor. The types are declared here because they are part of the state
// file.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "history/cursor/observation.h"

namespace tidemark::history {

// The broker's count of a subscription's expired messages since the topic was loaded.
struct ExpiredCounter {
  OptionalTime read_ms;
  std::uint64_t epoch = 0;  // the topic's reload count at `read_ms`
  std::int64_t total = 0;

  // Reads the counter from new topic stats and returns its increase. Returns nullopt on the first read, and after a
  // topic reload has reset the counter.
  std::optional<std::int64_t> read_increase(const model::TopicView& topic, const model::CursorView& cursor) {
    const auto reported = std::max<std::int64_t>(0, cursor.expired_total.value_or(0));
    const auto before = std::exchange(*this, {cursor.stats_at_ms, topic.epoch, reported});
    if (!before.read_ms || before.epoch != epoch || total < before.total) return std::nullopt;
    return total - before.total;
  }

  bool operator==(const ExpiredCounter&) const = default;
};

// What detection rules remember about a cursor between polls, with one member per rule.
struct RuleMemory {
  // State of the rule that detects messages that outlive their TTL.
  struct TtlOverdue {
    ExpiredCounter expired;
    OptionalTime unchanged_since_ms;  // since when the `expired` counter has not changed
    // When a poll last found the `expired` counter unchanged for a whole message expiry check interval. Cleared when a
    // message expires, but not by a topic reload.
    OptionalTime nothing_expired_ms;

    bool operator==(const TtlOverdue&) const = default;
  } ttl_overdue;

  // State of the rule that detects delayed messages that expire before they are delivered.
  struct DelayedOutlivesTtl {
    ExpiredCounter expired;
    // Message counts from the previous topic stats. `dispatched` is empty if the counts were unreliable.
    std::int64_t delayed = 0;
    std::int64_t not_delayed = 0;  // the backlog without the delayed messages
    std::optional<std::int64_t> dispatched;
    // The number of delayed messages that expired before delivery, and when such a loss was last detected.
    std::int64_t lost = 0;
    OptionalTime lost_ms;

    bool operator==(const DelayedOutlivesTtl&) const = default;
  } delayed_outlives_ttl;

  // State of the rule that detects subscriptions that Pulsar's subscription expiration fails to delete.
  struct ExpirationIneffective {
    std::uint64_t active_epoch = 0;  // the topic's reload count at the cursor's last use, or else at the first poll
    OptionalTime active_ms;

    bool operator==(const ExpirationIneffective&) const = default;
  } expiration_ineffective;

  bool operator==(const RuleMemory&) const = default;
};

}  // namespace tidemark::history
