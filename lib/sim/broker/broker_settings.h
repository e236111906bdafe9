#pragma once
// The broker settings and namespace policies that the simulator models, with Pulsar's defaults.
// runtime_configuration_response() maps the fields to their broker.conf keys.

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/broker/cursor.h"
#include "sim/broker/managed_ledger.h"

namespace tidemark::sim {

struct BrokerSettings {
  std::string version = "4.0.7";
  std::string cluster = "demo";
  LedgerLimits ledgers;
  CursorLimits cursors;
  RetentionPolicy retention;
  std::int64_t ttl_seconds = 0;
  // Inactivity after which the broker deletes a subscription (subscriptionExpirationTimeMinutes); 0 means never.
  std::int64_t expiration_minutes = 0;
  // If true, reloading a topic does not reset its subscription expiration timers, as in Pulsar 2.x, 3.0 and 5.0.
  bool expiration_survives_load = false;
  // How often the broker applies retention, expires messages, expires subscriptions and refreshes its stats.
  Duration retention_check_interval{std::chrono::seconds{120}};
  Duration ttl_check_interval{std::chrono::minutes{5}};
  Duration expiration_check_interval{std::chrono::minutes{5}};
  Duration stats_period{std::chrono::seconds{60}};
  Duration stats_initial_delay{std::chrono::seconds{60}};
  // The number of bundles in each namespace.
  int bundles = 4;
  int ensemble = 2;
  int write_quorum = 2;
};

// What the broker does when a topic's backlog exceeds its quota.
enum class QuotaPolicy {
  kHoldProducers,  // producer_request_hold
  kEvictBacklog,   // consumer_backlog_eviction
};

// The policies of one namespace. An unset policy falls back to the broker default.
struct NamespacePolicies {
  std::optional<RetentionPolicy> retention;
  std::optional<std::int64_t> ttl_seconds;
  std::optional<std::int64_t> expiration_minutes;
  std::optional<std::int64_t> quota_bytes;  // Backlog quota per topic.
  QuotaPolicy quota_policy = QuotaPolicy::kHoldProducers;
  // Number of replicas of each entry, also used as the ensemble size. Applies only to topics that are created later.
  std::optional<int> write_quorum;
  std::vector<std::string> remote_clusters;  // Replication clusters other than the local one.
  std::map<std::string, std::string> properties;
};

// Namespace policies combined with the broker defaults.
struct EffectivePolicies {
  RetentionPolicy retention;
  std::int64_t ttl_seconds = 0;
  std::int64_t expiration_minutes = 0;
  std::int64_t quota_bytes = -1;  // Backlog quota per topic; -1 means unlimited.
  QuotaPolicy quota_policy = QuotaPolicy::kHoldProducers;
};

// Returns the namespace's policies, with the broker default in place of each unset policy.
inline EffectivePolicies apply_broker_defaults(const BrokerSettings& settings, const NamespacePolicies& policies) {
  return {policies.retention.value_or(settings.retention), policies.ttl_seconds.value_or(settings.ttl_seconds),
          policies.expiration_minutes.value_or(settings.expiration_minutes), policies.quota_bytes.value_or(-1),
          policies.quota_policy};
}

}  // namespace tidemark::sim
