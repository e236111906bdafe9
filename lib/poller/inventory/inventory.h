#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/result.h"
#include "model/exchange.h"
#include "model/snapshot.h"
#include "poller/inventory/cluster_state.h"
#include "poller/inventory/schedule/request_scheduler.h"
#include "poller/inventory/topics/topic_ingester.h"

namespace tidemark::inventory {

// Turns the responses of one cluster into one snapshot per poll, by routing each response to the component that owns
// its data. A poll is begin_poll(), responses in any order, and end_poll().
//
// This library does no I/O except debug logging and reads no clock, so live clusters, recordings and the simulator use
// the same code. Times are Unix milliseconds on the local clock unless stated otherwise. No class in the library is
// thread-safe.
class Inventory {
 public:
  // The inventory stores the responses about topics in `table`, which must have no records yet, and must outlive it.
  Inventory(Options options, topics::TopicTable& table);

  // Call these before the first poll to restore saved state. Restored topics and bookies are assumed to exist until a
  // response shows otherwise. restore_topics() monitors the topics in the table's history that still existed when it
  // was saved.
  void restore_topics();
  void restore_bookie(model::BookieView saved);
  void restore_cluster_label(std::string label) { state_.topology.restore_cluster_label(std::move(label)); }

  // Applies the thresholds and the namespace selection from the next poll on, and keeps all responses about the
  // selected namespaces. Call between polls. Visits every topic.
  void reconfigure(const config::Detect& thresholds, const NamespaceSelection& namespaces,
                   const model::MetadataKeys& metadata_keys);
  // Makes the next poll list the brokers, namespaces, policies and topics again.
  void refresh_topology_soon() { state_.topology.refresh_soon(); }

  // See TopicCache::set_free_memory(). Call between polls.
  void set_free_memory(std::size_t bytes) { state_.topics.set_free_memory(bytes); }

  void begin_poll(TimeMs now);
  // Call after the last broker stats response. Finds unloaded and deleted topics and fills the request queues.
  void reconcile();
  // Returns the snapshot of this poll. Calls reconcile() if the caller has not.
  std::shared_ptr<const model::Snapshot> end_poll();
  // The topics of the last snapshot. Valid from end_poll() until the next begin_poll().
  TopicViews& topics() { return state_.views; }

  // Ingests a buffered response or a failed request. Returns an error if the body is invalid; the poll can continue.
  Result<void> ingest(const model::Exchange& exchange, const pulsar::Route& route);
  // Ingests a recorded response, whose route is derived from its path.
  Result<void> ingest(const model::Exchange& exchange) { return ingest(exchange, pulsar::parse_path(exchange.path)); }

  // Call these methods to ingest a broker stats response one topic at a time. `skipped` describes topics that were
  // invalid or too large.
  void begin_broker_stats(const std::string& broker) { state_.brokers.begin_stats(broker); }
  void ingest_loaded_topic(const std::string& broker, pulsar::BrokerStatsTopic&& topic, std::string_view json) {
    ingester_.ingest_broker_stats_topic(broker, std::move(topic), json);
  }
  // Records the topic without decoding it if its JSON, at the start of `text`, is the same as in the last poll. Returns
  // the length of that JSON, or 0 if the caller must decode the topic.
  std::size_t ingest_unchanged_topic(const std::string& broker, std::string_view topic, std::string_view text) {
    return ingester_.ingest_unchanged(broker, topic, text);
  }
  void end_broker_stats(const model::Exchange& exchange, const std::optional<Error>& error,
                        const pulsar::SkippedTopics& skipped);
  // Records that the broker's stats are empty because it has no topics loaded, not because it has just started.
  void confirm_empty_stats(const std::string& broker) { state_.brokers.confirm_empty_stats(broker); }
  // Records the outcome of a live broker stats request. reconcile() selects the access mode from these outcomes.
  void on_broker_stats_result(int status, bool connect_failed) {
    state_.access.on_broker_stats(status, connect_failed);
  }

  // Call ingest_listed_topic() for each name in a topic list, and then end_topic_list(). `valid` is false if the body
  // could not be decoded completely.
  void ingest_listed_topic(const std::string& topic);
  void end_topic_list(const model::Exchange& exchange, const pulsar::Route& route, bool valid);

  // Ingests the response to a request that loaded a namespace's __change_events topic; see NamespaceLoads.
  void ingest_preload(const model::Exchange& exchange, const pulsar::Route& route);
  // Records when a request was sent, to detect later whether the request made the broker load the topic.
  void on_request_sent(const Request& request, TimeMs sent);
  // Records the Date header of a response, to measure the broker's clock offset.
  void on_server_time(const std::string& broker, TimeMs date, TimeMs sent, TimeMs received) {
    state_.clocks.add_sample(broker, date, sent, received);
  }

  // Returns and resets the number of new topics whose history may be available in Prometheus.
  std::size_t take_new_topic_count() { return std::exchange(state_.new_topics, 0); }

  // Throws std::bad_optional_access if Options::replay is set, because a replay has no scheduler.
  RequestScheduler& scheduler() { return scheduler_.value(); }
  const ClusterState& state() const { return state_; }
  const Options& options() const { return state_.options; }

 private:
  // Monitors each topic that has only a history, if `is_wanted` accepts it.
  void restore_topics_if(const std::function<bool(const std::string& topic, const topics::PackedHistory&)>& is_wanted);

  topics::TopicTable& table_;
  ClusterState state_;
  TopicIngester ingester_{state_};
  std::optional<RequestScheduler> scheduler_;
  OptionalTime latest_poll_ms_;
  bool reconciled_ = false;
};

}  // namespace tidemark::inventory
