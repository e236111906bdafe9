#pragma once
// Resolves effective policies as the broker does: topic level first, then namespace level, then the broker default.
// Only absent values are inherited; 0 (disabled) and -1 (unlimited) are explicit settings.

#include <cstdint>
#include <optional>
#include <string_view>

#include "model/snapshot.h"
#include "model/topic_view.h"

namespace tidemark::model {

enum class PolicySource { kUnknown, kTopic, kNamespace, kBroker };
const char* name_of(PolicySource source);

// An effective policy and the level that sets it. `value` is empty if the required configuration has not been fetched.
template <class T>
struct Policy {
  std::optional<T> value;
  PolicySource source = PolicySource::kUnknown;  // can be kUnknown even if `value` is known

  // True if `value` was read for one topic, and so may not apply to the rest of its namespace.
  bool is_per_topic() const { return value && (source == PolicySource::kTopic || source == PolicySource::kUnknown); }
};

inline bool retains_acknowledged_data(const Retention& retention) {
  return retention.minutes != 0 && retention.megabytes != 0;
}

Policy<Retention> effective_retention(const Snapshot& snapshot, const TopicView& topic);
// `topic_name` is the full name of a topic or partition.
Policy<Retention> effective_retention(const Snapshot& snapshot, std::string_view topic_name);
// Returns the topic's effective message TTL in seconds. 0 means that there is no TTL.
Policy<std::int64_t> effective_ttl_seconds(const Snapshot& snapshot, const TopicView& topic);
// Returns the interval between the broker's message expiry checks.
Duration expiry_check_interval(const BrokerDefaults& broker);
// Returns how long a ledger with traffic stays open at most.
Duration max_ledger_open_time(const BrokerDefaults& broker);
Policy<std::int64_t> effective_compaction_threshold(const Snapshot& snapshot, const TopicView& topic);
// True if the topic's own compaction threshold could not be read, so that the inherited one may not apply.
bool is_compaction_threshold_unknown(const Snapshot& snapshot, const TopicView& topic);
Policy<std::int64_t> effective_write_quorum(const Snapshot& snapshot, const TopicView& topic);
// Returns whether and when the broker deletes the topic once it is inactive. As in Pulsar's PersistentTopic.checkGC, a
// topic that has data and an unlimited retention time is never deleted.
Policy<InactiveTopicPolicy> effective_inactive_topic_policy(const Snapshot& snapshot, const TopicView& topic);
// Like effective_inactive_topic_policy(), but lets a namespace or topic policy override a broker that has deletion
// turned off. A broker behaves like this if brokerDeleteInactiveTopicsEnabled was still true at its start.
Policy<InactiveTopicPolicy> configured_inactive_topic_policy(const Snapshot& snapshot, const TopicView& topic);

// The effective backlog quota. The size limit and the age limit are inherited independently.
struct Quota {
  BacklogQuota limits;  // size and age limits of the backlog; empty if unlimited or unknown
  PolicySource size_source = PolicySource::kUnknown;
  PolicySource age_source = PolicySource::kUnknown;
};
// Returns the used share of a quota's `limit`, or 0 if there is none. A limit of 0 is always reached.
double used_quota_share(std::int64_t used, std::optional<std::int64_t> limit);
// Returns the topic's effective backlog quota. Limits in the topic stats take precedence, unless the namespace quota
// changed after the stats were read. The eviction policy always comes from the configured policies.
Quota effective_quota(const Snapshot& snapshot, const TopicView& topic);

// These overloads return a namespace's effective policy: its own setting, or else the broker default.
Policy<Retention> effective_retention(const NamespaceView& ns, const BrokerDefaults& broker);
Policy<std::int64_t> effective_ttl_seconds(const NamespaceView& ns, const BrokerDefaults& broker);
Quota effective_quota(const NamespaceView& ns, const BrokerDefaults& broker);
Policy<InactiveTopicPolicy> effective_inactive_topic_policy(const NamespaceView& ns, const BrokerDefaults& broker);

// Returns the subscription expiration time of a topic or partition. 0 means that subscriptions never expire.
Policy<std::int64_t> effective_expiration_minutes(const Snapshot& snapshot, const TopicView& topic);
Policy<std::int64_t> effective_expiration_minutes(const Snapshot& snapshot, std::string_view topic_name);
// Returns the time that applies to the namespace's topics that have none of their own.
Policy<std::int64_t> effective_expiration_minutes(const Snapshot& snapshot, const NamespaceView& ns);
// True if, in this Pulsar version, a topic can have its own subscription expiration time.
bool has_topic_level_expiration(std::string_view version);
// True if, in this Pulsar version, setting a namespace's subscription expiration time to 0 disables expiration. Up to
// Pulsar 2.8.0, 0 selects the broker default instead. Unknown versions are assumed to be recent.
bool zero_expiration_is_off(std::string_view version);
// True if, in this Pulsar version, loading a topic restarts the subscription expiration timer. That is assumed from
// 3.2.4 through 5.0.0, except 3.3.0. It was observed on 4.0.7 and 4.2.4, but not on 2.10.5, 3.0.7 or 5.0.1.
bool load_restarts_expiration(std::string_view version);

// Returns the interval at which brokers check for ledgers to delete (retentionCheckIntervalInSeconds).
std::int64_t retention_check_seconds(const Snapshot& snapshot);

}  // namespace tidemark::model
