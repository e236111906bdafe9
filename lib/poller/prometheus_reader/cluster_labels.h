#pragma once
// Finds out how one Pulsar cluster's metrics are labeled in Prometheus. If a scrape target has its own `cluster` or
// `namespace` label, Prometheus renames Pulsar's label to `exported_cluster` or `exported_namespace`. All functions are
// pure.

#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "poller/prometheus_reader/promql.h"

namespace tidemark::prometheus_reader {

inline constexpr const char* kBacklogMetric = "pulsar_subscription_back_log";
inline constexpr const char* kLastFlowTimeMetric = "pulsar_subscription_last_consumed_flow_timestamp";
inline constexpr const char* kLastMarkDeleteTimeMetric = "pulsar_subscription_last_mark_delete_advanced_timestamp";
inline constexpr const char* kConsumersMetric = "pulsar_subscription_consumers_count";  // Pulsar 2.11 and later
// The latest time at which any connected consumer received a message. It is 0 if no consumer is connected.
inline constexpr const char* kLastConsumedTimeMetric = "pulsar_subscription_last_consumed_timestamp";
inline constexpr const char* kThroughputInMetric = "pulsar_throughput_in";

// The Prometheus labels that select one Pulsar cluster's metrics.
struct ClusterLabels {
  std::string name;      // the broker setting clusterName
  std::string selector;  // the setting clusters[].prometheus_selector
  std::string matchers;  // comma-separated label matchers that select the cluster's broker metrics; never empty
  std::string namespace_label = "namespace";  // the label that holds the Pulsar namespace
  // The `cluster` label and Kubernetes namespace of the brokers' scrape targets. Either may be empty.
  std::string target_cluster;
  std::string target_namespace;
  std::set<std::string> metrics;  // which of kBacklogMetric, kLastFlowTimeMetric etc. have samples in Prometheus

  // Returns the name of a metric that is positive while a subscription has a consumer.
  const char* consumer_metric() const {
    return metrics.contains(kConsumersMetric) ? kConsumersMetric : kLastConsumedTimeMetric;
  }
};

// Returns the ways in which the cluster's metrics may be labeled, in the order in which to try them.
std::vector<ClusterLabels> candidate_labels(const std::string& name, const std::string& selector);

// Returns a query whose result is empty unless `candidate` matches samples within `window` before `now`.
Query labels_query(const ClusterLabels& candidate, Duration window, TimeMs now);

// Fills in the namespace label, scrape target and available metrics of `candidate` from the result of labels_query().
// Returns kConfig if the result contains several Pulsar installations.
Result<ClusterLabels> complete_labels(ClusterLabels candidate, const QueryResult& result);

// Returns the Kubernetes namespace of the pod that exported the series, or an empty string if no label has it.
std::string find_kubernetes_namespace(const TimeSeries& series);

// Returns the series' topic, including "-partition-N". With splitTopicAndPartitionLabelInPrometheus=true, as in the
// official Helm chart, brokers export the partition in a separate label.
std::string topic_of(const TimeSeries& series);

// Returns label matchers that select at least the given topics, whether or not the partition has a separate label.
std::string topic_matchers(const std::set<std::string>& topics);

// True if `matchers` is short enough for the 8 KB URL limit of common reverse proxies. The longest query contains the
// matchers five times.
bool fits_in_url(const std::string& matchers);

}  // namespace tidemark::prometheus_reader
