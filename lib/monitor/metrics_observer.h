#pragma once

#include <deque>
#include <functional>
#include <string>
#include <utility>

#include "exporter/self_metrics.h"
#include "poller/collect/observer.h"

namespace tidemark::monitor {

// Records request events in the daemon's own metrics. Use on the I/O thread only.
class MetricsObserver final : public collect::Observer {
 public:
  // `metrics` must outlive the observer.
  explicit MetricsObserver(exporter::SelfMetrics& metrics) : metrics_(metrics) {}

  // Sets the pulsar_cluster label of the request metrics. Updates to them are queued until the first call.
  void set_cluster(std::string cluster);
  // Applies one batch of the queued metric updates, which takes a few milliseconds. Returns false if no updates are
  // left. Call after set_cluster().
  bool apply_queued_updates();
  // Returns the cluster name, which is empty until set_cluster() is called.
  const std::string& cluster() const { return cluster_; }

  void on_response(pulsar::Endpoint endpoint, int status, Duration took) override;
  void on_failure(pulsar::Endpoint endpoint, const Error& error, Duration took) override;
  void on_decode_error(pulsar::Endpoint endpoint, const Error& error, std::int64_t items) override;

 private:
  void apply_or_queue(std::function<void()> update);

  std::string cluster_;
  std::deque<std::function<void()>> pending_updates_;
  exporter::SelfMetrics& metrics_;
};

}  // namespace tidemark::monitor
