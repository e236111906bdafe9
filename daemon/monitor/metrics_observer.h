#pragma once
// Turns what collecting reports into self metrics, and passes it on to a second observer (the tee of `record`, the
// progress line of `scan`) when there is one.

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "collect/observer.h"
#include "report/metrics/self_metrics.h"

namespace tidemark::daemon {

class MetricsObserver final : public collect::Observer {
 public:
  // References must outlive the observer; `next` may be null. What is told before the cluster has a name is kept until
  // then.
  MetricsObserver(report::SelfMetrics& metrics, collect::Observer* next) : metrics_(metrics), next_(next) {}

  void name_cluster(std::string cluster);
  const std::string& cluster() const { return cluster_; }  // empty before it has a name

  void on_request_start(pulsar::Endpoint endpoint, const std::string& name) override;
  void on_request_end(pulsar::Endpoint endpoint, const std::string& name) override;
  void on_response(pulsar::Endpoint endpoint, int status, Duration took) override;
  void on_failure(pulsar::Endpoint endpoint, const Error& error, Duration took) override;
  void on_decode_error(pulsar::Endpoint endpoint, const Error& error, std::int64_t count_of_them) override;
  void on_exchange(const model::Exchange& exchange) override;
  void on_broker_stats_start(const model::Exchange& exchange) override;
  void on_broker_stats_topic(std::span<const std::string> path, std::string_view object) override;
  void on_broker_stats_end() override;
  bool is_recording() const override { return next_ != nullptr && next_->is_recording(); }
  void on_progress(std::size_t asked, std::size_t waiting) override;

 private:
  void count(std::function<void()> what);

  std::string cluster_;
  std::vector<std::function<void()>> waiting_;
  report::SelfMetrics& metrics_;
  collect::Observer* next_;
};

}  // namespace tidemark::daemon
