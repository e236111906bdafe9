#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "poller/inventory/cluster_state.h"
#include "poller/inventory/schedule/request.h"

namespace tidemark::inventory {

// Decides what else to request after a topic's stats or metadata have been read: its policies, the age of its backlogs,
// and the Pulsar Functions that may own its subscriptions. Pulsar has no bulk API for this data, so a request is sent
// only if it can change a result. Policies and functions are requested at most once per Options::topology_interval. Not
// thread-safe.
class PolicyRequests {
 public:
  // `state` must outlive this object.
  explicit PolicyRequests(ClusterState& state) : state_(state) {}

  // Queues retries and forgets deleted topics.
  void begin_poll();
  // Call after `broker` has returned a topic's stats or internal-info. Queues any follow-up requests for that topic.
  void queue_follow_up_requests(const pulsar::Route& route, const std::string& broker);

  // Removes and returns the queued policy requests that must be sent to `broker`.
  std::vector<Request> take_for_broker(const std::string& broker);
  // Removes and returns the next request whose owning broker is unknown. Requires queued_for_any_broker() > 0.
  Request take_for_any_broker();
  std::size_t queued_for_any_broker() const { return requests_for_any_broker_.size(); }

  // Whether this poll's responses show that a request for a topic policy in `ns` would return nothing new.
  bool can_skip_topic_policies_in(const std::string& ns) const;

 private:
  enum class RequestKind : std::uint8_t {
    kRetention,
    kTtl,
    kExpiration,
    kInactivity,
    kPersistence,
    kQuota,
    kCompaction,
    kRetry
  };

  // Returns a key for `requested_ms_`. `topic` is a name without "-partition-N". The key is a hash, because the name
  // would take eight times the memory. A collision only delays a policy request.
  static std::size_t request_key(std::string_view topic, RequestKind purpose) {
    return std::hash<std::string_view>{}(topic) + static_cast<std::size_t>(purpose);
  }
  // Discards a topic's cached policies and the times at which they were requested. Keeps the time of the last retry,
  // which limits failed requests to one retry.
  void forget_policies_of(const std::string& topic);
  // Whether `at` is less than one topology refresh interval ago.
  bool is_recent(OptionalTime at) const { return is_within(state_.options.topology_interval, at, state_.now); }
  // Whether the topic may have topic-level policies, and requesting them will not load other topics. Discards the
  // cached policies if the topic cannot have any.
  bool should_request(const model::TopicName& name, bool loaded);
  // Requests the publish time of the oldest unacknowledged messages if the topic's ledgers do not show their age.
  void queue_backlog_age(topics::TopicRecord& entry, pulsar::Endpoint after, const std::string& broker);
  // Lists the functions and sinks of each namespace that appears in a subscription name. A function's subscription is
  // named "tenant/namespace/function" by default.
  void queue_functions(const std::vector<std::string>& subscriptions, bool loaded, const std::string& broker);
  // Queues `request` for the broker `request.name` if the topic is `loaded` and brokers are contacted directly.
  // Otherwise any broker may get the request.
  void queue_request(Request request, bool loaded);

  ClusterState& state_;
  boost::unordered_flat_map<std::size_t, OptionalTime> requested_ms_;  // recent policy requests, by request_key()
  std::map<std::string, OptionalTime> functions_requested_ms_;         // by namespace
  std::map<std::string, std::vector<Request>> requests_by_broker_;
  std::deque<Request> requests_for_any_broker_;
  OptionalTime last_pruned_ms_;
};

}  // namespace tidemark::inventory
