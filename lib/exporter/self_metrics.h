#pragma once
// Tidemark's metrics about its own operation, kept in a prometheus-cpp registry. Thread-safe.

#include <cstdint>
#include <memory>
#include <set>
#include <string>

#include "base/result.h"
#include "base/time.h"

namespace tidemark::exporter {

// How a cluster stands with memory.max_bytes after a poll.
struct MemoryUsage {
  std::int64_t history_bytes = 0;
  // The topics and subscriptions that are not monitored because the limit is reached.
  std::int64_t untracked_topics = 0;
  std::int64_t untracked_subscriptions = 0;
};

class SelfMetrics {
 public:
  // The arguments become the labels of tidemark_build_info. `revision` is the commit, and adds no label if it is empty.
  explicit SelfMetrics(const std::string& version, const std::string& revision = {});
  ~SelfMetrics();
  SelfMetrics(const SelfMetrics&) = delete;
  SelfMetrics& operator=(const SelfMetrics&) = delete;

  // Initializes Tidemark's own metrics for a cluster, so that alerts can fire even if its first poll never completes.
  void add_cluster(const std::string& cluster);

  // Records a completed poll. `reached` is true if at least one broker responded.
  void record_completed_poll(const std::string& cluster, Duration duration, bool reached);

  // Record a request with its HTTP status or its error. To limit cardinality, `endpoint` must be an endpoint name such
  // as "internalStats", never a full path.
  void record_http_response(const std::string& cluster, const std::string& endpoint, int status, Duration duration);
  void record_request_failure(const std::string& cluster, const std::string& endpoint, Errc error, Duration duration);

  // Counts responses, or topics within a response, that could not be decoded.
  void record_decode_failure(const std::string& cluster, const std::string& endpoint, Errc error,
                             std::int64_t count = 1);

  // Removes the series of all clusters that are not in `clusters`. Must not run concurrently with updates.
  void retain_clusters(const std::set<std::string>& clusters);

  void record_memory_usage(const std::string& cluster, const MemoryUsage& use);

  // Record a successful or a failed write of the state file.
  void record_state_write(const std::string& cluster, TimeMs now);
  void record_state_write_failure(const std::string& cluster);
  // Records whether the state file was recently found damaged or unreadable.
  void record_state_damage(const std::string& cluster, bool is_damaged);
  // Records how many topics of the state file were recently left out for lack of memory.
  void record_omitted_histories(const std::string& cluster, std::int64_t count);

  // Records the result of loading the configuration, at startup and on every reload.
  void record_config_load(bool succeeded);

  // Returns all metrics in the Prometheus text format. Reads /proc for the process_* metrics.
  std::string serialize() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace tidemark::exporter
