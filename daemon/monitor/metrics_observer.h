#pragma once

#include <deque>
#include <functional>
#include <string>
#include <utility>

#include "collect/observer.h"
#include "report/metrics/self_metrics.h"

namespace tidemark::daemon {

// Records request events in the daemon's own metrics and forwards them to another observer. Use on the I/O thread only.
class MetricsObserver final : public collect::Observer {
 public:
  // `metrics` and `next` must outlive the observer. `next` may be null.
  MetricsObserver(report::SelfMetrics& metrics, collect::Observer* next) : metrics_(metrics), next_(next) {}

  // Sets the pulsar_cluster label of the request metrics. Updates to them are queued until the first call.
  void set_cluster(std::string cluster);
  // Applies a few milliseconds' worth of the queued updates. Returns false if none are left. Call after set_cluster().
  bool apply_queued_updates();
  // Returns the cluster name, which is empty until set_cluster() is called.
  const std::string& cluster() const { return cluster_; }

  void on_request_start(pulsar::Endpoint endpoint, const std::string& name) override;
  void on_request_end(pulsar::Endpoint endpoint, const std::string& name) override;
  void on_response(pulsar::Endpoint endpoint, int status, Duration took) override;
  void on_failure(pulsar::Endpoint endpoint, const Error& error, Duration took) override;
  void on_decode_error(pulsar::Endpoint endpoint, const Error& error, std::int64_t items) override;
  void on_exchange(const model::Exchange& exchange) override;
  void on_broker_stats_start(const model::Exchange& exchange) override;
  void on_broker_stats_topic(std::span<const std::string> path, std::string_view object) override;
  void on_broker_stats_end() override;
  bool is_recording() const override { return next_ != nullptr && next_->is_recording(); }
  void on_waiting_for_stats(const std::string& broker, Duration limit) override;
  void on_progress(const std::string& queue, std::size_t completed, std::size_t remaining) override;

 private:
  void apply(std::function<void()> update);

  std::string cluster_;
  std::deque<std::function<void()>> pending_updates_;
  report::SelfMetrics& metrics_;
  collect::Observer* next_;
};

}  // namespace tidemark::daemon
