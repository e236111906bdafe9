#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "poller/inventory/cluster_state.h"
#include "poller/inventory/schedule/policy_requests.h"
#include "poller/inventory/schedule/request.h"
#include "poller/inventory/schedule/topic_sweep.h"

namespace tidemark::inventory {

// Decides which requests to send to a live cluster, and in which order. The caller applies the rate limits.
class RequestScheduler {
 public:
  // `state` must outlive the scheduler.
  explicit RequestScheduler(ClusterState& state) : state_(state) {}

  // These methods return the next requests to send. A response can lead to further requests, so ingest the responses
  // and call again until the result is empty.
  std::vector<Request> topology_requests();
  std::vector<Request> bookie_requests() {
    if (state_.options.filter.current_consumers) return {};
    return state_.bookies.take_due_requests(state_.topology.bookies());
  }
  std::optional<Request> next_ledger_page();

  // One request per broker for the topics that it has loaded. Usually empty in the per-topic access modes.
  std::vector<Request> broker_stats_requests() const;

  // Rebuilds the queues of per-topic stats and metadata requests from the broker stats of the current poll. Among
  // topics that have waited equally long, the largest backlog comes first.
  void rebuild_queues();
  // Queues the requests that the ledger scan is waiting for.
  void queue_ledger_scan_requests();
  // Queues requests for a topic's retention and TTL, if needed, after `broker` has sent a response about that topic.
  // next_inspection() and next_metadata_requests() return them ahead of other requests.
  void queue_policies(const pulsar::Route& route, const std::string& broker) {
    policies_.queue_follow_up_requests(route, broker);
  }

  // The internalStats and stats requests for the broker's next topic, to be sent in that order. Empty if no topic is
  // queued or requests to the broker are paused.
  std::vector<Request> next_inspection(const std::string& broker);
  // Returns the next requests in the metadata queue of `server`, to be sent in that order. The queue of the configured
  // URL also holds the requests that any broker can serve. When broker stats are unavailable, it holds all requests.
  std::vector<Request> next_metadata_requests(const std::string& server);
  // Returns the brokers that are contacted directly and have their own request queues. Empty if all requests go through
  // the configured URL.
  std::vector<std::string> direct_brokers() const;
  // Call just before sending a request from these queues. Returns false if earlier responses show that the request is
  // unnecessary or would load a topic.
  bool should_send(const Request& request) const;
  // Whether a request from an earlier poll can be repeated as a health check: it still goes to the right broker, and
  // would load no topic.
  bool is_safe_to_repeat(const Request& request) const;
  // Returns the request for the internal-info of the namespace's __change_events topic, if it must be sent before the
  // internal-info `request`. The response shows whether the namespace has loaded topics; see NamespaceLoads.
  std::optional<Request> change_events_request_before(const Request& request);
  // Returns the requests that load the namespace's __change_events topic and find its broker. They must finish before
  // the internal-info `request` is sent, or Pulsar 4 would load a whole bundle of topics.
  std::vector<Request> preload_requests_before(const Request& request) const;
  // Call if the request from change_events_request_before() was postponed, so that the next call returns it again.
  void on_change_events_request_postponed(const Request& request) {
    state_.namespace_loads.on_change_events_info_postponed(request.ns);
  }
  // Returns the server to send `request` to. Call after the requests from preload_requests_before(), which can reveal
  // the namespace's broker; see NamespaceLoads.
  std::string choose_server(const Request& request) const;
  // Call if the request's server hangs. Returns another server that can answer the request, or the same server if there
  // is no other.
  std::string choose_other_server(const Request& request);

  // Queue lengths: all queued topic reads, one broker's stats queue, and one server's metadata queue.
  std::size_t inspection_queue_length() const;
  std::size_t inspection_queue_length(const std::string& broker) const;
  std::size_t metadata_queue_length(const std::string& server) const;
  // The number of queued first reads and periodic refreshes of topics. The "auto" rate limit rises by one request per
  // second for each of them. Reads caused by a change or an anomaly are not counted, because they can recur in every
  // poll and would keep the rate high.
  std::size_t scheduled_reads() const { return scheduled_reads_; }

  // Sets the snapshot's queue length, the estimated time left for unread topics, and the namespaces without topic
  // policies.
  void add_status_to_snapshot(model::Snapshot& snapshot) const;

 private:
  // Topics by server. The pointers stay valid because the queues are rebuilt after every cache eviction.
  using Queues = std::map<std::string, std::deque<topics::TopicRecord*>>;

  std::int64_t count_unread_topics() const;
  const std::string& internal_info_server(const std::string& ns, const std::string& topic) const;
  bool may_be_unloaded(const std::string& ns) const;
  std::vector<Request> next_requests_for_any_broker();
  // Queues the topics whose stats and internalStats requests are due.
  void queue_due_inspections();
  void queue_healthy_samples();
  bool is_metadata_store_probe_due() const;
  void queue_metadata_store_probe();
  // Whether the cluster has several brokers and Tidemark can send requests directly to each.
  bool can_choose_broker() const;
  // Queues the internal-info requests that are due, and returns their topics.
  std::vector<topics::TopicRecord*> queue_internal_info_requests();
  std::vector<Request> next_sweep_requests();
  std::vector<Request> inspection_requests_for(const topics::TopicRecord& entry, const std::string& server) const;
  bool is_paused(const std::string& broker) const {
    return !state_.options.single_scan && state_.brokers.are_topic_requests_paused(broker);
  }
  bool ttl_needs_backlog_age(const topics::TopicRecord& entry) const;

  ClusterState& state_;
  PolicyRequests policies_{state_};
  Queues inspection_queues_;  // topics that wait for their stats and internalStats requests
  Queues internal_info_queues_;
  std::deque<std::string> ledger_scan_info_queue_;  // topics whose internal-info the ledger scan needs; may be uncached
  std::deque<std::string> schema_queue_;
  std::deque<std::string> partition_count_queue_;
  std::string last_sampled_topic_;
  std::minstd_rand random_;
  std::size_t scheduled_reads_ = 0;
  std::int64_t unread_at_poll_start_ = 0;  // topics that were waiting for their first read at the start of this poll
  TopicSweep sweep_{state_};
  // Alternates between `sweep_` and the other metadata queues, so that both make progress.
  bool is_sweep_turn_ = false;
};

}  // namespace tidemark::inventory
