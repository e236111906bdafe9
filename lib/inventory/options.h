#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/time.h"
#include "inventory/memory_budget.h"
#include "model/monitoring_scope.h"

namespace tidemark::inventory {

// Restricts monitoring to one tenant, namespace or topic. The most specific non-empty field applies.
struct Filter {
  std::string tenant;
  std::string ns;     // in the form "tenant/namespace"
  std::string topic;  // full topic name; also matches the topic's partitions

  // The only tenant that can match, or an empty string if there is no filter.
  std::string tenant_name() const;
  bool matches_tenant(const std::string& name) const;
  bool matches_namespace(const std::string& name) const;
  bool matches_topic(const std::string& name) const;
};

// The resolved settings for one cluster. Most fields correspond to the poll.* key of the same name.
struct Options {
  std::string seed;     // "host:port" of the configured URL
  std::string cluster;  // configured cluster label; if empty, the name that Pulsar reports is used
  Duration interval{60000};
  Duration topology_interval{600000};
  // abandoned_after and stuck_after determine how often a topic's stats and internalStats are requested.
  Duration abandoned_after{8LL * 86400000};
  Duration stuck_after{30LL * 60000};
  // Rate limit for stats and internalStats requests, per broker.
  double topic_requests_per_second = 5;
  // Rate limit for metadata requests, per cluster.
  double metadata_requests_per_second = 20;
  double healthy_sample_ratio = 0.02;
  std::size_t max_tracked_objects = 5000000;  // limit on topics plus subscriptions
  MemoryBudget memory;
  // If true, snapshots have no topics. Read them from Inventory::topics() instead.
  bool compact = false;
  bool load_topics = false;
  bool skip_unloaded_namespaces = false;
  model::MonitoringScope scope;      // the part of the cluster that this instance monitors
  bool single_scan = false;          // one-time scan: all requests go into one poll, without a time limit
  bool has_prometheus = false;       // restore.prometheus_url is set
  bool replay = false;               // responses come from a recording, so no requests are scheduled
  Duration ledger_list_interval{0};  // time between ledger scans; 0 disables them
  std::vector<std::string> bookies;  // "host:port" of each bookie; if empty, bookies are discovered
  int bookie_metrics_port = 8000;
  Filter filter;
};

}  // namespace tidemark::inventory
