#include "monitor/metrics_observer.h"

namespace tidemark::monitor {

void MetricsObserver::set_cluster(std::string cluster) {
  if (cluster == cluster_) return;
  cluster_ = std::move(cluster);
  metrics_.add_cluster(cluster_);
}

bool MetricsObserver::apply_queued_updates() {
  constexpr int kBatchSize = 1000;
  if (cluster_.empty()) return false;
  for (int i = 0; i < kBatchSize && !pending_updates_.empty(); ++i) {
    pending_updates_.front()();
    pending_updates_.pop_front();
  }
  return !pending_updates_.empty();
}

void MetricsObserver::apply_or_queue(std::function<void()> update) {
  if (cluster_.empty()) {
    pending_updates_.push_back(std::move(update));
  } else {
    update();
  }
}

void MetricsObserver::on_response(pulsar::Endpoint endpoint, int status, Duration took) {
  apply_or_queue([=, this] { metrics_.record_http_response(cluster_, pulsar::name_of(endpoint), status, took); });
}

void MetricsObserver::on_failure(pulsar::Endpoint endpoint, const Error& error, Duration took) {
  apply_or_queue([=, this, code = error.code()] {
    metrics_.record_request_failure(cluster_, pulsar::name_of(endpoint), code, took);
  });
}

void MetricsObserver::on_decode_error(pulsar::Endpoint endpoint, const Error& error, std::int64_t items) {
  apply_or_queue([=, this, code = error.code()] {
    metrics_.record_decode_failure(cluster_, pulsar::name_of(endpoint), code, items);
  });
}

}  // namespace tidemark::monitor
