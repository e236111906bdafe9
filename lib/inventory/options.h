#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "inventory/memory_budget.h"
#include "model/monitoring_scope.h"
#include "settings/settings.h"

namespace tidemark::inventory {

// Restricts monitoring to one tenant, namespace or topic. The most specific non-empty field applies.
struct Filter {
  std::string tenant;
  std::string ns;     // in the form "tenant/namespace"
  std::string topic;  // full topic name; also matches the topic's partitions
  // For a one-time scan that must know the current consumers, which broker stats show up to a minute late. It inspects
  // every loaded topic, and no bookie.
  bool current_consumers = false;
  NamespaceSelection namespaces = {};  // applies in addition to the other fields

  // True if the filter can leave out topics.
  bool is_set() const { return !tenant_name().empty() || namespaces.has_patterns(); }
  // The only tenant that can match, or an empty string if there is no filter.
  std::string tenant_name() const;
  bool matches_tenant(const std::string& name) const;
  bool matches_namespace(const std::string& name) const;
  // Also true for the names under which `topic` can have data before or after a migration to a scalable topic.
  bool matches_topic(const std::string& name) const;
};

// The settings for one cluster: the poll.* keys, and what the inventory needs from the other keys.
struct Options : settings::Poll {
  // The request rates per second of this shard, per broker for topics and per cluster for metadata. "auto" is a low
  // rate plus one for each read in `backlog` (see RequestScheduler::scheduled_reads()), up to the rate of a scan.
  double topic_rate(std::size_t backlog = 0) const { return rate_of(topic_requests_per_second, 5, backlog); }
  double metadata_rate(std::size_t backlog = 0) const { return rate_of(metadata_requests_per_second, 20, backlog); }

  std::string seed;     // "host:port" of the configured URL
  std::string cluster;  // configured cluster label; if empty, the name that Pulsar reports is used
  // abandoned_after and stuck_after determine how often a topic's stats and internalStats are requested.
  Duration abandoned_after = settings::Detect{}.abandoned_after;
  settings::Overrides overrides;
  Duration stuck_after = settings::Detect{}.stuck_after;
  MemoryBudget memory;
  bool skip_unchanged = true;        // does not decode a topic whose broker stats have the same hash as before
  model::MonitoringScope scope;      // the part of the cluster that this instance monitors
  bool single_scan = false;          // one-time scan: all requests go into one poll, without a time limit
  bool has_prometheus = false;       // restore.prometheus_url is set
  bool replay = false;               // responses come from a recording, so no requests are scheduled
  bool filtered_recording = false;   // that recording has only some of the cluster's topics
  std::vector<std::string> bookies;  // "host:port" of each bookie; if empty, bookies are discovered
  int bookie_metrics_port = settings::Bookies{}.metrics_port;
  Filter filter;
  std::string curl_command = "curl";  // see model::Snapshot

 private:
  double rate_of(std::optional<double> configured, double lowest, std::size_t backlog) const {
    constexpr double kScanRate = 500;
    return configured.value_or(std::min(lowest + static_cast<double>(backlog), kScanRate)) / scope.shard.count;
  }
};

}  // namespace tidemark::inventory
