#pragma once
// A namespace's policies, and the brokers' defaults for them.
// An empty optional means that the value was not reported. Timestamps are Unix milliseconds on the local clock.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "model/compact/shared_optional.h"
#include "model/keeps.h"
#include "model/listed_topics.h"
#include "model/names.h"
#include "model/policy_values.h"

namespace tidemark::model {

struct NamespaceView {
  std::string name;  // namespace name as "tenant/namespace"
  bool policies_known = false;
  OptionalTime policies_at_ms;  // when the namespace policies were read
  bool deleted = false;
  // Number of topics whose subscriptions do not fit within the memory.max_bytes limit.
  std::int32_t oversized_topics = 0;
  std::int64_t untracked_topics = 0;  // topics not monitored because memory.max_bytes is reached
  // Namespace-level policies. Each is empty unless the namespace sets it.
  std::optional<Retention> retention;
  std::optional<std::int64_t> ttl_seconds;
  std::optional<std::int64_t> expiration_minutes;
  std::optional<std::int64_t> compaction_threshold_bytes;
  std::optional<BacklogQuota> quota;
  std::optional<InactiveTopicPolicy> inactive_topics;
  OptionalTime quota_since_ms;           // when a change of the backlog quota was last detected
  std::optional<std::int64_t> ensemble;  // number of bookies that each ledger is striped across
  std::optional<std::int64_t> write_quorum;
  std::vector<std::string> replication_clusters;   // the namespace's replication clusters; empty if not reported
  std::vector<DispatchRate> topic_dispatch_rates;  // for all subscriptions of a topic together
  std::vector<DispatchRate> subscription_dispatch_rates;
  std::map<std::string, std::string> properties;  // the owner and the notices
  SharedOptional<Keeps> keeps;                    // empty if the namespace has none
  // Results of the last two checks that the namespace's topic list agrees with its partitioned topics, stored metadata
  // and loaded topics. The checks are at least a minute apart. Either may be null.
  std::shared_ptr<const ListCheckResult> latest_list_check;
  std::shared_ptr<const ListCheckResult> previous_list_check;

  bool operator==(const NamespaceView&) const = default;
};

// Settings from the broker configuration. Values are empty if the configuration could not be read.
struct BrokerDefaults {
  std::string cluster;                           // broker setting clusterName; empty if unknown
  std::optional<bool> is_running_standalone;     // broker setting isRunningStandalone
  std::optional<bool> has_local_metadata_store;  // whether metadataStoreUrl names a RocksDB folder
  std::string metadata_store_id;                 // a hash of the metadata store's address; empty if unknown
  std::optional<Retention> retention;
  std::optional<std::int64_t> ttl_seconds;
  std::optional<std::int64_t> expiration_minutes;
  std::optional<std::int64_t> subscription_expiration_check_minutes;
  std::optional<std::int64_t> message_expiry_check_minutes;  // interval between message expiry checks
  std::optional<std::int64_t> stats_period_seconds;          // interval at which the broker refreshes its broker stats
  std::optional<std::int64_t> compaction_threshold_bytes;
  std::optional<std::int64_t> dedup_interval_entries;  // entries between deduplication snapshots
  std::optional<std::int64_t> fixed_delay_lookahead;   // broker setting delayedDeliveryFixedDelayDetectionLookahead
  std::optional<bool> deduplicates;                    // broker setting brokerDeduplicationEnabled
  // Whether topicLevelPoliciesEnabled and systemTopicEnabled allow topic-level policies.
  std::optional<bool> has_topic_policies;
  // The broker's default backlog quota. Its limits are empty if no default is set.
  std::optional<BacklogQuota> quota;
  std::optional<bool> precise_age_quota;  // broker setting preciseTimeBasedBacklogQuotaCheck
  std::optional<std::int64_t> ensemble;
  std::optional<std::int64_t> write_quorum;
  std::optional<std::int64_t> retention_check_seconds;
  std::optional<std::int64_t> min_rollover_minutes;
  std::optional<std::int64_t> max_rollover_minutes;
  std::optional<std::int64_t> max_ledger_entries;
  std::optional<std::int64_t> max_ledger_megabytes;
  std::optional<InactiveTopicPolicy> inactive_topics;
  CursorNames cursor_names;

  bool operator==(const BrokerDefaults&) const = default;
};

}  // namespace tidemark::model
