#pragma once

#include <string>
#include <vector>

#include "poller/inventory/cluster_state.h"
#include "poller/inventory/schedule/schedule.h"

namespace tidemark::inventory {

// Writes topic statistics into the topic cache. All statistics enter through this class, whatever their source.
class TopicIngester {
 public:
  // `state` must outlive the ingester.
  explicit TopicIngester(ClusterState& state) : state_(state), intervals_(state.options) {}

  // Call after the thresholds in the options have changed. Shortens the waits for the next inspections that have become
  // too long.
  void update_refresh_intervals();

  // Ingests one topic from the broker stats of `broker`. `json` is the text that it was decoded from.
  void ingest_broker_stats_topic(const std::string& broker, pulsar::BrokerStatsTopic&& topic, std::string_view json);
  // Records the topic without decoding it if its JSON, at the start of `text`, is the same as in the last poll. Returns
  // the length of that JSON, or 0 if the caller must decode the topic.
  std::size_t ingest_unchanged(const std::string& broker, std::string_view topic, std::string_view text);
  // Call after all broker stats of a poll are ingested. Decides which broker owns each topic that moved but is still
  // reported by its previous broker.
  void resolve_owners();
  // Schedules stats requests for the topics that store the most acknowledged data, to find out why that data is kept. A
  // topic qualifies with 2% of the size of all loaded topics. If it is partitioned, only its largest partition and
  // those with at least 0.5% are read. This selects at most 250 topics and partitions. Call after resolve_owners().
  void schedule_largest_topics();

  // Ingests a stats, internalStats or internal-info response with any status. Fails if the body is invalid.
  Result<void> ingest(const model::Exchange& exchange, const pulsar::Route& route);

 private:
  // A topic's stats from the broker that owned it before a move. resolve_owners() decides whether to use them.
  struct PreviousOwnerReport {
    topics::TopicRecord* entry;
    std::string broker;
    pulsar::BrokerStatsTopic topic;
    std::string json;
  };

  void store_broker_stats_topic(topics::TopicRecord& entry, const std::string& broker, pulsar::BrokerStatsTopic&& topic,
                                std::string_view json);
  void count_if_unsupported(const std::string& topic);
  bool needs_stats_after_gap(const topics::TopicRecord& entry) const;
  Result<void> ingest_stats(topics::TopicRecord& entry, const model::Exchange& exchange);
  Result<void> ingest_internal_stats(topics::TopicRecord& entry, const model::Exchange& exchange);
  Result<void> ingest_info(topics::TopicRecord* entry, const model::Exchange& exchange, const pulsar::Route& route);
  void update_load_hint(topics::TopicRecord& entry, const pulsar::InternalInfo& info);
  void ingest_failure(topics::TopicRecord& entry, const model::Exchange& exchange, pulsar::Endpoint endpoint);

  ClusterState& state_;
  IntervalsByTopic intervals_;
  std::vector<PreviousOwnerReport> previous_owner_reports_;
};

}  // namespace tidemark::inventory
