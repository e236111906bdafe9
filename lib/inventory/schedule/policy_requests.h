#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "inventory/cluster_state.h"
#include "inventory/schedule/request.h"

namespace tidemark::inventory {

// Decides when to request a topic's retention and TTL. Pulsar has no bulk request for them, so each is requested only
// if it can change a result, once for all partitions, and at most once per Options::topology_interval. Not thread-safe.
class PolicyRequests {
 public:
  // `state` must outlive this object.
  explicit PolicyRequests(ClusterState& state) : state_(state) {}

  // Queues retries and forgets deleted topics.
  void begin_poll();
  // Queues the requests for the topic of a stats or internal-info response that `broker` has just sent.
  void queue_after(const pulsar::Route& route, const std::string& broker);

  // Removes and returns the queued policy requests that must be sent to `broker`.
  std::vector<Request> take_for(const std::string& broker);
  // Removes and returns the next request whose owning broker is unknown.
  std::optional<Request> take_for_any_broker();

 private:
  struct Requested {
    TimeMs retention_ms = 0;
    TimeMs ttl_ms = 0;
    TimeMs retried_ms = 0;
  };

  bool is_recent(TimeMs at) const { return at != 0 && state_.now - at < state_.options.topology_interval.count(); }
  // Whether the topic may have topic-level policies, and requesting them will not load other topics. Discards the
  // cached policies if the topic cannot have any.
  bool should_request(const model::TopicName& name, bool loaded);

  ClusterState& state_;
  std::map<std::string, Requested> requested_;  // by topic name without "-partition-N"
  std::map<std::string, std::vector<Request>> by_broker_;
  std::deque<Request> any_broker_;
  TimeMs pruned_ms_ = 0;
};

}  // namespace tidemark::inventory
