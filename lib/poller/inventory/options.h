#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "config/settings.h"
#include "model/consumer_identity.h"
#include "model/shard.h"
#include "poller/inventory/filter.h"
#include "poller/inventory/memory_budget.h"

namespace tidemark::inventory {

// The settings for one cluster: the poll.* keys, and what the inventory needs from the other keys.
struct Options : config::Poll {
  // Rate limits in requests per second. topic_rate() limits each broker's stats requests, and metadata_rate() the
  // cluster's metadata requests. With the setting "auto", the limit is a base rate plus `queued_reads`, up to 500. If
  // several Tidemark shards monitor the cluster, each gets an equal share.
  double topic_rate(std::size_t queued_reads = 0) const {
    return requests_per_second(topic_requests_per_second, 5, queued_reads);
  }
  double metadata_rate(std::size_t queued_reads = 0) const {
    return requests_per_second(metadata_requests_per_second, 20, queued_reads);
  }
  // The number of concurrent stats requests per broker: at first, and at most. With the setting "auto", only a poll
  // that a user waits for sends more than at first, as far as the memory has room for large responses.
  int stats_in_flight() const { return requests_in_flight.value_or(2); }
  int max_stats_in_flight() const {
    constexpr std::size_t kLargeResponseBytes = std::size_t{16} << 20;
    if (!is_awaited || requests_in_flight) return stats_in_flight();
    return static_cast<int>(std::clamp<std::size_t>(memory.max_buffer_bytes() / kLargeResponseBytes, 2, 16));
  }

  std::string seed;     // "host:port" of the configured URL, or "a:port,b:port" if it has several hosts
  std::string cluster;  // configured cluster label; if empty, the name that Pulsar reports is used
  // abandoned_after and stuck_after determine how often a topic's stats and internalStats are requested.
  Duration abandoned_after = config::Detect{}.abandoned_after;
  config::Overrides overrides;
  Duration stuck_after = config::Detect{}.stuck_after;
  model::MetadataKeys metadata_keys;  // the consumer metadata that the owner rules name
  MemoryBudget memory;
  bool skip_unchanged = true;        // does not decode a topic whose broker stats have the same hash as before
  model::Shard shard;                // decides which namespaces this instance monitors
  bool single_scan = false;          // one-time scan: all requests go into one poll, without a time limit
  bool is_awaited = false;           // a user waits for the poll, so it uses the highest request rates
  bool has_prometheus = false;       // restore.prometheus_url is set
  bool replay = false;               // responses come from a recording, so no requests are scheduled
  bool filtered_recording = false;   // the replayed recording has only some of the cluster's topics
  std::vector<std::string> bookies;  // "host:port" of each bookie; if empty, bookies are discovered
  int bookie_metrics_port = config::Bookies{}.metrics_port;
  Filter filter;
  std::string curl_command = "curl";                // prefix of the curl commands that are suggested to the operator
  std::optional<std::string> compact_command = {};  // see model::Snapshot::compact_command

 private:
  double requests_per_second(std::optional<double> configured, double lowest, std::size_t queued_reads) const {
    constexpr double kMaxAutoRate = 500;
    return configured.value_or(std::min(lowest + static_cast<double>(queued_reads), kMaxAutoRate)) / shard.count;
  }
};

}  // namespace tidemark::inventory
