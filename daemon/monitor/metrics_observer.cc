#include "daemon/monitor/metrics_observer.h"

namespace tidemark::daemon {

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

void MetricsObserver::apply(std::function<void()> update) {
  if (cluster_.empty()) {
    pending_updates_.push_back(std::move(update));
  } else {
    update();
  }
}

void MetricsObserver::on_request_start(pulsar::Endpoint endpoint, const std::string& name) {
  if (next_ != nullptr) next_->on_request_start(endpoint, name);
}

void MetricsObserver::on_request_end(pulsar::Endpoint endpoint, const std::string& name) {
  if (next_ != nullptr) next_->on_request_end(endpoint, name);
}

void MetricsObserver::on_response(pulsar::Endpoint endpoint, int status, Duration took) {
  apply([=, this] { metrics_.request_done(cluster_, pulsar::name_of(endpoint), status, took); });
  if (next_ != nullptr) next_->on_response(endpoint, status, took);
}

void MetricsObserver::on_failure(pulsar::Endpoint endpoint, const Error& error, Duration took) {
  apply([=, this, code = error.code()] { metrics_.request_failed(cluster_, pulsar::name_of(endpoint), code, took); });
  if (next_ != nullptr) next_->on_failure(endpoint, error, took);
}

void MetricsObserver::on_decode_error(pulsar::Endpoint endpoint, const Error& error, std::int64_t items) {
  apply([=, this, code = error.code()] { metrics_.decode_failed(cluster_, pulsar::name_of(endpoint), code, items); });
  if (next_ != nullptr) next_->on_decode_error(endpoint, error, items);
}

void MetricsObserver::on_exchange(const model::Exchange& exchange) {
  if (next_ != nullptr) next_->on_exchange(exchange);
}

void MetricsObserver::on_broker_stats_start(const model::Exchange& exchange) {
  if (next_ != nullptr) next_->on_broker_stats_start(exchange);
}

void MetricsObserver::on_broker_stats_topic(std::span<const std::string> path, std::string_view object) {
  if (next_ != nullptr) next_->on_broker_stats_topic(path, object);
}

void MetricsObserver::on_broker_stats_end() {
  if (next_ != nullptr) next_->on_broker_stats_end();
}

void MetricsObserver::on_waiting_for_stats(const std::string& broker, Duration limit) {
  if (next_ != nullptr) next_->on_waiting_for_stats(broker, limit);
}

void MetricsObserver::on_progress(const std::string& queue, std::size_t completed, std::size_t remaining) {
  if (next_ != nullptr) next_->on_progress(queue, completed, remaining);
}

}  // namespace tidemark::daemon
