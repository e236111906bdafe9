#pragma once
// Broker-side state of a subscription: its cursor, consumers, and in-memory timestamps and counters.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "sim/broker/cursor.h"

namespace tidemark::sim {

enum class SubscriptionType { kExclusive, kShared, kFailover, kKeyShared };
const char* name_of(SubscriptionType type);

// How a connected consumer handles messages.
enum class AckMode {
  kAll,          // Acknowledges every message shortly after it is published.
  kNone,         // Receives messages but never acknowledges them.
  kRateLimited,  // Acknowledges at most `entries_per_minute` entries per minute.
};

struct SimConsumer {
  std::string name;
  std::string address;
  std::string client_version = "Pulsar-Java-v4.0.7";
  std::string team = {};  // Value of the "team" key in the consumer's metadata. If empty, the consumer has no metadata.
  AckMode ack_mode = AckMode::kAll;
  // The acknowledgment rate if ack_mode is kRateLimited.
  std::int64_t entries_per_minute = 0;
  std::int64_t receiver_queue_size = 1000;

  // These timestamps and counters are reset when the consumer reconnects.
  TimeMs connected_ms = 0;
  TimeMs flow_ms = 0;  // When a consumer last requested messages (lastConsumedFlowTimestamp).
  TimeMs consumed_ms = 0;
  TimeMs acked_ms = 0;
  std::int64_t messages_out = 0;
  std::int64_t bytes_out = 0;
  std::int64_t unacked = 0;

  // Returns availablePermits. A consumer that never acknowledges runs out of permits when its queue is full.
  std::int64_t permits() const {
    if (ack_mode == AckMode::kNone) return receiver_queue_size > unacked ? receiver_queue_size - unacked : 0;
    return receiver_queue_size - messages_out % (receiver_queue_size / 2 + 1);
  }
};

// The true times at which clients last used a subscription; 0 means never. The simulated admin API does not expose
// these times. Tests use them to check Tidemark's conclusions.
struct TrueActivity {
  TimeMs disconnected_ms = 0;
  TimeMs acked_ms = 0;
  TimeMs reset_ms = 0;  // When the cursor was last reset.
  TimeMs moved_ms = 0;  // When a reset last changed the cursor's position.
};

struct SimSubscription {
  SimSubscription(Cursor cursor_in, SubscriptionType type_in, TimeMs now)
      : cursor(std::move(cursor_in)), requested_type(type_in), last_active_ms(now) {}

  Cursor cursor;
  SubscriptionType requested_type;  // The subscription type that consumers request when they connect.
  bool has_dispatcher = false;      // Whether a consumer has connected since the topic was loaded.
  std::vector<SimConsumer> consumers;
  std::map<std::string, std::string> properties;
  bool replicated = false;
  TrueActivity activity;

  // These timestamps and counters are reset when the topic is loaded.
  TimeMs flow_ms = 0;  // When a consumer last requested messages (lastConsumedFlowTimestamp).
  TimeMs mark_delete_advanced_ms = 0;
  // When the TTL check last examined the backlog (lastExpireTimestamp).
  TimeMs expire_ms = 0;
  TimeMs last_active_ms;  // Pulsar measures inactivity from this time when it expires subscriptions.
  std::int64_t expired_total = 0;
  std::int64_t messages_out = 0;
  std::int64_t bytes_out = 0;
  std::int64_t undispatched_delayed_entries = 0;  // Delayed entries that were read but not yet dispatched.

  // Traffic in the topic's last simulation step, used to compute the subscription's rates.
  std::int64_t sent_last_step = 0;
  std::int64_t bytes_last_step = 0;
  std::int64_t acked_last_step = 0;
  std::int64_t expired_last_step = 0;

  const std::string& name() const { return cursor.name(); }
  bool durable() const { return cursor.durable(); }
  bool is_shared_type() const {
    return requested_type == SubscriptionType::kShared || requested_type == SubscriptionType::kKeyShared;
  }
  // Returns the number of consumers that share the messages: all of them on a Shared or Key_Shared subscription,
  // otherwise 1. Never returns 0, so it is safe as a divisor.
  std::int64_t receiving_consumer_count() const {
    return is_shared_type() && !consumers.empty() ? std::ssize(consumers) : 1;
  }
  // Returns true for replication and deduplication cursors, which the stats do not list as subscriptions. A
  // replicator's connection to the remote cluster is modeled as a consumer.
  bool is_internal_cursor() const { return name().starts_with("pulsar."); }
  bool is_replicator() const { return name().starts_with(kReplicatorPrefix); }
  std::string_view remote_cluster() const { return std::string_view{name()}.substr(kReplicatorPrefix.size()); }

  static constexpr std::string_view kReplicatorPrefix = "pulsar.repl.";
};

}  // namespace tidemark::sim
