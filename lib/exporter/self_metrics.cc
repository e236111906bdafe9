#include "exporter/self_metrics.h"

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>
#include <prometheus/text_serializer.h>

#include <utility>
#include <vector>

#include "base/text/escape.h"
#include "exporter/metric_families.h"
#include "exporter/process_stats.h"

namespace tidemark::exporter {
namespace {

using prometheus::Counter;
using prometheus::Family;
using prometheus::Gauge;
using prometheus::Histogram;
using prometheus::Labels;
using prometheus::MetricType;
using prometheus::Registry;

const Histogram::BucketBoundaries kPollSecondsBuckets{0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 120, 300};
const Histogram::BucketBoundaries kRequestSecondsBuckets{0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30};

Labels cluster_labels(const std::string& cluster) { return {{"pulsar_cluster", formats::escape_name(cluster)}}; }

Labels endpoint_labels(const std::string& cluster, const std::string& endpoint) {
  return {{"pulsar_cluster", formats::escape_name(cluster)}, {"endpoint", formats::escape_name(endpoint)}};
}

void add_process_metrics(std::vector<prometheus::MetricFamily>& families) {
  const auto stats = read_process_stats();
  const auto add = [&families](const char* name, const char* help, MetricType type, std::optional<double> value) {
    if (!value) return;
    prometheus::ClientMetric metric;
    metric.gauge.value = metric.counter.value = *value;
    families.push_back({name, help, type, {metric}});
  };
  add("process_cpu_seconds_total", "User and system CPU time used.", MetricType::Counter, stats.cpu_seconds);
  add("process_resident_memory_bytes", "Resident memory.", MetricType::Gauge, stats.resident_bytes);
  add("process_virtual_memory_bytes", "Virtual memory.", MetricType::Gauge, stats.virtual_bytes);
  add("process_start_time_seconds", "Start time of the process.", MetricType::Gauge, stats.start_time_seconds);
  add("process_open_fds", "Open file descriptors.", MetricType::Gauge, stats.open_fds);
  add("process_max_fds", "Maximum number of open file descriptors.", MetricType::Gauge, stats.max_fds);
}

template <class Builder>
auto& register_family(Registry& registry, Builder builder, const char* name, const char* help) {
  return builder.Name(name).Help(help).Register(registry);
}

}  // namespace

struct SelfMetrics::Impl {
  Registry registry;
  Family<Gauge>& up = register_family(registry, prometheus::BuildGauge(), "tidemark_up",
                                      "1 if at least one broker responded in the last completed poll.");
  Family<Gauge>& build_info = register_family(registry, prometheus::BuildGauge(), "tidemark_build_info",
                                              "Version and commit of the running binary. The value is always 1.");
  Family<Histogram>& poll_duration =
      register_family(registry, prometheus::BuildHistogram(), "tidemark_poll_duration_seconds", "Duration of polls.");
  Family<Counter>& requests =
      register_family(registry, prometheus::BuildCounter(), "tidemark_requests_total",
                      "Requests sent to the cluster. The code label is the HTTP status or the kind of error.");
  Family<Histogram>& request_duration =
      register_family(registry, prometheus::BuildHistogram(), "tidemark_request_duration_seconds",
                      "Duration of requests to the cluster, including the response body.");
  Family<Counter>& decode_errors =
      register_family(registry, prometheus::BuildCounter(), "tidemark_decode_errors_total",
                      "Responses, or topics within a response, that were malformed, truncated or too large.");
  Family<Gauge>& history_bytes = register_family(registry, prometheus::BuildGauge(), "tidemark_history_bytes",
                                                 "Memory used by the cursor history.");
  Family<Gauge>& untracked =
      register_family(registry, prometheus::BuildGauge(), "tidemark_untracked",
                      "Topics and subscriptions that are not monitored because memory.max_bytes is reached. For 24 "
                      "hours after a start, the series with kind=histories counts the saved histories that did not fit "
                      "in memory.");
  Family<Gauge>& state_file_write_time =
      register_family(registry, prometheus::BuildGauge(), "tidemark_state_last_write_timestamp_seconds",
                      "Time of the last successful write of the state file.");
  Family<Gauge>& state_file_write_success =
      register_family(registry, prometheus::BuildGauge(), "tidemark_state_write_success",
                      "1 if the last write of the state file succeeded, 0 if it failed.");
  Family<Counter>& state_file_write_errors = register_family(
      registry, prometheus::BuildCounter(), "tidemark_state_write_errors_total", "Failed writes of the state file.");
  Family<Gauge>& state_file_damaged =
      register_family(registry, prometheus::BuildGauge(), "tidemark_state_damaged",
                      "1 for 24 hours after a start at which the state file was damaged or unreadable, otherwise 0.");
  Family<Gauge>& reload_success = register_family(registry, prometheus::BuildGauge(), "tidemark_config_reload_success",
                                                  "1 if the last configuration load succeeded, 0 if it failed.");

  // Creates the error counters at zero. Otherwise PromQL's rate() would miss the first error.
  void initialize_decode_error_counters(Labels labels) {
    for (const auto reason : {Errc::kMalformed, Errc::kTruncated, Errc::kTooLarge}) {
      labels["reason"] = name_of(reason);
      decode_errors.Add(labels);
    }
  }

  void count_request(const std::string& cluster, const std::string& endpoint, std::string code, Duration duration) {
    auto labels = endpoint_labels(cluster, endpoint);
    if (!request_duration.Has(labels)) initialize_decode_error_counters(labels);
    request_duration.Add(labels, kRequestSecondsBuckets).Observe(seconds(duration.count()));
    labels.emplace("code", std::move(code));
    requests.Add(labels).Increment();
  }
};

SelfMetrics::SelfMetrics(const std::string& version, const std::string& revision) : impl_(std::make_unique<Impl>()) {
  Labels labels{{"version", version}};
  if (!revision.empty()) labels.emplace("revision", revision);
  impl_->build_info.Add(labels).Set(1);
}

SelfMetrics::~SelfMetrics() = default;

void SelfMetrics::add_cluster(const std::string& cluster) {
  const auto labels = cluster_labels(cluster);
  impl_->up.Add(labels);
  impl_->state_file_write_errors.Add(labels);
  impl_->poll_duration.Add(labels, kPollSecondsBuckets);
}

void SelfMetrics::retain_clusters(const std::set<std::string>& clusters) {
  std::set<std::string> retained;
  for (const auto& cluster : clusters) retained.insert(cluster_labels(cluster).at("pulsar_cluster"));
  const auto prune = [&](auto& metrics, const auto&... buckets) {
    for (const auto& collected : metrics.Collect()) {
      for (const auto& series : collected.metric) {
        Labels labels;
        for (const auto& label : series.label) labels.emplace(label.name, label.value);
        if (!retained.contains(labels.at("pulsar_cluster"))) metrics.Remove(&metrics.Add(labels, buckets...));
      }
    }
  };
  auto& m = *impl_;
  for (auto* gauges : {&m.up, &m.history_bytes, &m.untracked, &m.state_file_write_time, &m.state_file_write_success,
                       &m.state_file_damaged})
    prune(*gauges);
  for (auto* counters : {&m.requests, &m.decode_errors, &m.state_file_write_errors}) prune(*counters);
  prune(m.poll_duration, kPollSecondsBuckets);
  prune(m.request_duration, kRequestSecondsBuckets);
}

void SelfMetrics::record_completed_poll(const std::string& cluster, Duration duration, bool reached) {
  const auto labels = cluster_labels(cluster);
  impl_->up.Add(labels).Set(reached ? 1 : 0);
  impl_->poll_duration.Add(labels, kPollSecondsBuckets).Observe(seconds(duration.count()));
}

void SelfMetrics::record_http_response(const std::string& cluster, const std::string& endpoint, int status,
                                       Duration duration) {
  impl_->count_request(cluster, endpoint, std::to_string(status), duration);
}

void SelfMetrics::record_request_failure(const std::string& cluster, const std::string& endpoint, Errc error,
                                         Duration duration) {
  impl_->count_request(cluster, endpoint, name_of(error), duration);
}

void SelfMetrics::record_decode_failure(const std::string& cluster, const std::string& endpoint, Errc error,
                                        std::int64_t count) {
  auto labels = endpoint_labels(cluster, endpoint);
  labels.emplace("reason", name_of(error));
  impl_->decode_errors.Add(labels).Increment(static_cast<double>(count));
}

void SelfMetrics::record_memory_usage(const std::string& cluster, const MemoryUsage& use) {
  const auto labels = cluster_labels(cluster);
  impl_->history_bytes.Add(labels).Set(static_cast<double>(use.history_bytes));
  const auto set_untracked = [&](const char* kind, std::int64_t count) {
    auto kind_labels = labels;
    kind_labels.emplace("kind", kind);
    impl_->untracked.Add(kind_labels).Set(static_cast<double>(count));
  };
  set_untracked("subscriptions", use.untracked_subscriptions);
  set_untracked("topics", use.untracked_topics);
}

void SelfMetrics::record_state_write(const std::string& cluster, TimeMs now) {
  impl_->state_file_write_time.Add(cluster_labels(cluster)).Set(seconds(now));
  impl_->state_file_write_success.Add(cluster_labels(cluster)).Set(1);
}

void SelfMetrics::record_state_write_failure(const std::string& cluster) {
  impl_->state_file_write_errors.Add(cluster_labels(cluster)).Increment();
  impl_->state_file_write_success.Add(cluster_labels(cluster)).Set(0);
}

void SelfMetrics::record_state_damage(const std::string& cluster, bool is_damaged) {
  impl_->state_file_damaged.Add(cluster_labels(cluster)).Set(is_damaged ? 1 : 0);
}

void SelfMetrics::record_omitted_histories(const std::string& cluster, std::int64_t count) {
  auto labels = cluster_labels(cluster);
  labels.emplace("kind", "histories");
  impl_->untracked.Add(labels).Set(static_cast<double>(count));
}

void SelfMetrics::record_config_load(bool succeeded) { impl_->reload_success.Add({}).Set(succeeded ? 1 : 0); }

std::string SelfMetrics::serialize() const {
  auto families = impl_->registry.Collect();
  std::erase_if(families, [](const prometheus::MetricFamily& entry) { return entry.metric.empty(); });
  add_process_metrics(families);
  return prometheus::TextSerializer{}.Serialize(families);
}

}  // namespace tidemark::exporter
