#pragma once
// The signs in a topic's broker stats that it needs an inspection. The functions are thread-safe.

#include <cstdint>

#include "base/time.h"
#include "pulsar/broker_stats.h"

namespace tidemark::topics {

// Why a topic's stats and internalStats should be requested, in increasing order of urgency.
enum class InspectionReason : std::uint8_t {
  kNone,               // the topic looks healthy
  kLarge,              // it looks healthy, but keeps much acknowledged data
  kNoConsumer,         // a subscription has no consumers and no backlog
  kUnconsumedBacklog,  // a subscription has a backlog but no consumers
  kAnomaly             // acknowledgement holes, a stuck or inconsistent backlog, or replication lag
};

// True if all that any cursor has not acknowledged was published after the response `before`. Whether consumers keep up
// with such a backlog shows only in the next poll.
bool has_only_new_backlog(const pulsar::BrokerStatsTopic& before, const pulsar::BrokerStatsTopic& now);

// Returns why the topic's stats and internalStats should be requested, judging only by the cursors in its current
// broker stats. Never returns kLarge.
InspectionReason inspection_reason(const pulsar::BrokerStatsTopic& topic, bool is_backlog_new = false);

// Returns how long the responses of an inspection count as current, if the next one is due after `refresh_interval`.
// Brokers refresh their bulk stats only once per period, and may omit new cursors until then. So keep using a
// per-topic response for one extra period.
inline Duration inspection_lifetime(Duration refresh_interval, Duration poll_interval, Duration stats_period) {
  return refresh_interval + 2 * poll_interval + stats_period;
}

// Returns how many seconds of the current traffic lie between a missing acknowledgment and the present. It covers the
// acknowledgment holes of subscriptions with consumers, and backlog bytes that no subscription counts. On a healthy,
// busy topic, messages in flight cause both, but only for seconds. Returns 0 if the topic has neither, and infinity if
// it has no traffic.
double unacknowledged_span_seconds(const pulsar::BrokerStatsTopic& topic);

// Estimates how many messages follow the topic's slowest cursor. Returns 0 if the message size is unknown.
double messages_after_slowest_cursor(const pulsar::BrokerStatsTopic& topic);

}  // namespace tidemark::topics
