#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "model/exchange.h"
#include "poller/inventory/topology.h"
#include "pulsar/paths.h"

namespace tidemark::inventory {

// True for the HTTP statuses of an unset policy (204), a deleted topic (404) and disabled topic policies (405).
inline bool means_no_topic_policy(int status) { return status == 204 || status == 404 || status == 405; }

// Stores the topic-level policies that brokers have reported. Topics are named without "-partition-N". Not thread-safe.
class TopicPolicyCache {
 public:
  using Policies = std::map<std::string, model::TopicPolicies, std::less<>>;

  // Marks the topic's retention as unknown until the first response arrives.
  void mark_retention_pending(const std::string& topic) { is_retention_known_.try_emplace(topic, false); }
  // Stores a topic policy response. A failed request or an invalid body keeps the previous value.
  Result<void> ingest(const model::Exchange& exchange, const pulsar::Route& route);
  void erase(const std::string& topic);
  // Returns the names of the topics for which anything is stored.
  std::set<std::string> topics() const;

  // Returns the policies of the topics that override their namespace or whose retention is unknown. A value read with
  // applied=true is discarded if it equals the inherited value, so that the topic follows later changes of the
  // namespace policy.
  Policies resolve(const Topology& topology);
  std::optional<std::int64_t> ttl_seconds(std::string_view topic) const;

  // Returns the requests that failed since the last call, by path.
  std::map<std::string, pulsar::Route> take_failed_requests() { return std::exchange(failed_requests_, {}); }
  // The last poll in which a broker replied that topic-level policies are disabled.
  OptionalTime disabled_ms() const { return disabled_ms_; }

 private:
  // The policies by the kind of request that returned them. If several set the same policy, kLocal overrides kApplied,
  // which overrides kGlobal.
  std::map<pulsar::PolicyQuery, Policies> policies_by_query_;
  std::map<std::string, bool> is_retention_known_;
  std::map<std::string, pulsar::Route> failed_requests_;
  OptionalTime disabled_ms_;
};

}  // namespace tidemark::inventory
