#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "inventory/cluster_state.h"
#include "inventory/schedule/policy_requests.h"
#include "inventory/schedule/request.h"
#include "inventory/schedule/topic_sweep.h"

namespace tidemark::inventory {

// Decides which requests to send to a live cluster, and in which order. The caller applies the rate limits.
class RequestScheduler {
 public:
  // `state` must outlive the scheduler.
  explicit RequestScheduler(ClusterState& state) : state_(state) {}

  // These methods return the next requests to send. A response can lead to further requests, so ingest the responses
  // and call again until the result is empty.
  std::vector<Request> topology_requests() { return state_.topology.due(); }
  std::vector<Request> bookie_requests() {
    if (state_.options.filter.current_consumers) return {};
    return state_.bookies.due(state_.topology.bookies());
  }
  std::optional<Request> next_ledger_page();

  // One request per broker for the topics that it has loaded. Usually empty in the per-topic access modes.
  std::vector<Request> broker_stats_requests() const;

  // Rebuilds the queues of per-topic stats and metadata requests from the broker stats of the current poll. Among
  // topics that have waited equally long, the largest backlog comes first.
  void rebuild_queues();
  // Queues the requests that the ledger scan is waiting for.
  void queue_ledger_references();
  // Queues requests for a topic's retention and TTL, if needed, after `broker` has sent a response about that topic.
  // next_inspection() and next_metadata_request() return them ahead of other requests.
  void queue_policies(const pulsar::Route& route, const std::string& broker) { policies_.queue_after(route, broker); }

  // The internalStats and stats requests for the broker's next topic, to be sent in that order. Empty if no topic is
  // queued or requests to the broker are paused.
  std::vector<Request> next_inspection(const std::string& broker);
  // The next internal-info, schema, partition count or scalable topic request. Any broker can serve these.
  std::optional<Request> next_metadata_request();
  // The servers to pass to next_inspection(): all brokers, or only the configured URL in the per-topic access modes.
  std::vector<std::string> inspection_servers() const;
  // Call just before sending a request from these queues. Returns false if earlier responses show that the request is
  // unnecessary or would load a topic.
  bool should_send(const Request& request) const;
  // Returns the __change_events requests to complete before sending `request`. Without them, Pulsar 4 would load a
  // whole bundle of topics; see NamespaceLoads.
  std::vector<Request> preloads_before(const Request& request) const;
  // Call after the preloads. Returns the server to send `request` to; see NamespaceLoads.
  std::string server_for(const Request& request) const;

  std::size_t inspection_queue_length() const;
  std::size_t inspection_queue_length(const std::string& broker) const;
  std::size_t metadata_queue_length() const {
    return infos_.size() + ledger_scan_infos_.size() + schemas_.size() + partitions_.size() +
           state_.scalable.queue_length();
  }

 private:
  void queue_candidates();
  void queue_healthy_samples();
  bool can_choose_broker() const;
  void queue_infos();
  std::vector<Request> next_in_sweep();
  std::vector<Request> inspection_of(const TopicCacheEntry& entry, const std::string& server) const;
  bool is_paused(const std::string& broker) const {
    return !state_.options.single_scan && state_.brokers.is_backing_off(broker);
  }
  bool ttl_needs_backlog_age(const TopicCacheEntry& entry) const;

  ClusterState& state_;
  PolicyRequests policies_{state_};
  // Topics waiting for stats and internalStats requests, by broker. The pointers stay valid because the queues are
  // rebuilt after every cache eviction.
  std::map<std::string, std::deque<const TopicCacheEntry*>> inspections_;
  std::deque<const TopicCacheEntry*> infos_;
  std::deque<std::string> ledger_scan_infos_;  // these topics need not be in the cache
  std::deque<std::string> schemas_;
  std::deque<std::string> partitions_;
  std::string last_sampled_topic_;
  TopicSweep sweep_{state_};
};

}  // namespace tidemark::inventory
