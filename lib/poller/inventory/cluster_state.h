#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "poller/inventory/access/access_detector.h"
#include "poller/inventory/access/namespace_loads.h"
#include "poller/inventory/access/sweep_timer.h"
#include "poller/inventory/bookies.h"
#include "poller/inventory/broker_health.h"
#include "poller/inventory/ledger_scan.h"
#include "poller/inventory/metadata_store_health.h"
#include "poller/inventory/options.h"
#include "poller/inventory/topics/list_check.h"
#include "poller/inventory/topics/scalable_topics.h"
#include "poller/inventory/topics/topic_cache.h"
#include "poller/inventory/topics/topic_policy_cache.h"
#include "poller/inventory/topics/topic_views.h"
#include "poller/inventory/topology.h"
#include "topics/clock_offset.h"

namespace tidemark::inventory {

// Everything known about one cluster. Responses update it; requests and snapshots are derived from it. It cannot be
// copied because its members refer to each other.
struct ClusterState {
  // `table` must outlive the state.
  ClusterState(Options configured, topics::TopicTable& table)
      : options(std::move(configured)), topics(options, topology, table) {}
  ClusterState(const ClusterState&) = delete;
  ClusterState& operator=(const ClusterState&) = delete;

  // True if a scan or replay must infer from stored metadata which topics are unloaded. That is needed when a broker's
  // stats are empty for an unknown reason. The daemon instead waits for a later poll.
  bool infers_unloaded_topics() const {
    return (options.single_scan || options.replay) && !access.is_per_topic() &&
           brokers.stats_complete_except_empty_brokers();
  }

  // Reserves `bytes` of memory for the response of `endpoint` about `subject`, replacing the previous reservation.
  // `subject` is a namespace or tenant, or empty for the cluster. Fails with kTooLarge if the memory budget is
  // exhausted.
  Result<void> reserve_response_memory(pulsar::Endpoint endpoint, const std::string& subject, std::size_t bytes) {
    if (bytes == 0 && !reserved_bytes.contains({subject, endpoint})) return {};
    auto& reserved = reserved_bytes[{subject, endpoint}];
    if (bytes > unreserved_bytes + reserved) return Error{Errc::kTooLarge, "the response exceeds memory.max_bytes"};
    unreserved_bytes = unreserved_bytes + std::exchange(reserved, bytes) - bytes;
    charge_reserved_memory();
    return {};
  }
  // Takes the memory of all reservations from what is available for topics.
  void charge_reserved_memory() {
    topics.set_topology_bytes(options.memory.max_large_response_bytes() - unreserved_bytes);
  }

  Options options;  // changed only by Inventory::reconfigure()
  Topology topology{options};
  TopicCache topics;
  ScalableTopics scalable{options, topics};
  TopicViews views{scalable};
  LedgerScan ledger_scan{options};
  AccessDetector access{options, topology};
  SweepTimer sweep_timer;
  NamespaceLoads namespace_loads;
  BrokerHealth brokers;
  topics::ClockOffset clocks;
  Bookies bookies;
  MetadataStoreHealth metadata_store{topics, bookies};
  ListCheck topic_list_check;
  TopicPolicyCache topic_policies;
  std::map<std::pair<std::string, pulsar::Endpoint>, std::size_t> reserved_bytes;  // see reserve_response_memory()
  std::size_t unreserved_bytes = options.memory.max_large_response_bytes();
  // The default subscription names of registered functions and sinks, by the request path that listed them.
  std::map<std::string, std::vector<std::string>> function_subscriptions;
  // The number of topics of an unsupported kind in this poll's broker stats, by namespace, such as a "queue://" topic
  // of a future Pulsar version. `unanalyzed_example` names one of them.
  std::map<std::string, std::int64_t> unanalyzed_topics;
  std::string unanalyzed_example;

  TimeMs now = 0;  // start of the current poll
  OptionalTime previous_poll_ms;
  OptionalTime metadata_read_ms;           // last poll in which the metadata store was readable
  std::int64_t triggered_topic_loads = 0;  // topic loads caused by Tidemark's requests
  // The number of newly seen topics whose cursor history may be restorable from Prometheus.
  std::size_t new_topics = 0;
  std::map<std::int64_t, model::WriteActivity> writes_by_ensemble;  // see model::Snapshot
};

}  // namespace tidemark::inventory
