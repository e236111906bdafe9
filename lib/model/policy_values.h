#pragma once
// The values of Pulsar's policies. See policies.h for the one that applies to a topic.

#include <cstdint>
#include <optional>
#include <string>

namespace tidemark::model {

// A retention policy. As in Pulsar, -1 means unlimited.
struct Retention {
  std::int64_t minutes = 0;
  std::int64_t megabytes = 0;

  bool operator==(const Retention&) const = default;
};

// Backlog quota limits and their eviction policies. An empty limit is unlimited or unknown.
struct BacklogQuota {
  // The smallest limits that a broker enforces. Any smaller value means unlimited.
  static constexpr std::int64_t kMinBytes = 0;
  static constexpr std::int64_t kMinSeconds = 1;

  std::optional<std::int64_t> bytes;
  bool evicts_by_size = false;  // the size quota uses consumer_backlog_eviction
  std::optional<std::int64_t> seconds;
  bool evicts_by_age = false;
  // Whether this quota sets a size limit and an age limit. An unset one is inherited from the namespace or broker.
  bool size_configured = false;
  bool age_configured = false;
  // Whether each limit's policy is producer_exception. If neither `evicts_*` nor `rejects_*` is set, the policy is
  // producer_request_hold.
  bool rejects_by_size = false;
  bool rejects_by_age = false;

  bool operator==(const BacklogQuota&) const = default;
};

// A dispatch rate limit in one cluster. It applies to each partition. A value of 0 or less means unlimited.
struct DispatchRate {
  std::string cluster;
  std::int64_t messages = 0;
  std::int64_t bytes = 0;
  std::int64_t period_seconds = 1;
  bool is_relative = false;  // the publish rate is added to the limit

  bool operator==(const DispatchRate&) const = default;
};

// Whether and when the broker deletes a topic that has no producers.
struct InactiveTopicPolicy {
  bool deletes = false;         // deleteWhileInactive
  bool when_caught_up = false;  // delete_when_subscriptions_caught_up instead of delete_when_no_subscriptions

  bool operator==(const InactiveTopicPolicy&) const = default;
};

// Topic-level policies. Empty values are inherited from the namespace.
struct TopicPolicies {
  std::optional<Retention> retention;
  std::optional<std::int64_t> ttl_seconds;
  std::optional<std::int64_t> compaction_threshold_bytes;
  std::optional<BacklogQuota> quota;
  std::optional<InactiveTopicPolicy> inactive_topics;
  std::optional<std::int64_t> write_quorum;
  std::optional<std::int64_t> expiration_minutes;  // Pulsar 4.2 and later
  bool expiration_unknown = false;                 // the last request for the subscription expiration time has failed
  bool compaction_threshold_unknown = false;       // the last request for the compaction threshold has failed
  bool retention_unknown = false;                  // the request for the retention policy is pending or has failed
  // `retention` is the effective value, and the inherited value could not be read for comparison.
  bool retention_may_be_inherited = false;

  bool operator==(const TopicPolicies&) const = default;
};

}  // namespace tidemark::model
