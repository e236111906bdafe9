#include "poller/prometheus_reader/cluster_labels.h"

#include <fmt/format.h>

#include <map>

#include "base/url.h"
#include "model/names.h"

namespace tidemark::prometheus_reader {
namespace {

// A Pulsar namespace is "tenant/namespace". A Kubernetes namespace cannot contain a slash.
bool is_pulsar_namespace(const std::string& name) { return name.find('/') != std::string::npos; }

}  // namespace

std::vector<ClusterLabels> candidate_labels(const std::string& name, const std::string& selector) {
  std::vector<ClusterLabels> candidates(3);
  const auto suffix = selector.empty() ? "" : "," + selector;
  candidates[0].matchers = fmt::format(R"(cluster={},exported_cluster=""{})", promql_string(name), suffix);
  candidates[1].matchers = fmt::format("exported_cluster={}{}", promql_string(name), suffix);
  // As a last resort, match without the cluster name, because relabeling may have removed Pulsar's `cluster` label.
  candidates[2].matchers = fmt::format(R"({},exported_cluster="")", selector.empty() ? R"(cluster="")" : selector);
  for (auto& candidate : candidates) {
    candidate.name = name;
    candidate.selector = selector;
  }
  return candidates;
}

Query labels_query(const ClusterLabels& candidate, Duration window, TimeMs now) {
  const auto metrics = promql_any_of(
      {kBacklogMetric, kLastFlowTimeMetric, kConsumersMetric, kLastConsumedTimeMetric, kThroughputInMetric});
  return {.promql = fmt::format("count by (__name__,cluster,namespace,exported_namespace,kubernetes_namespace) "
                                "(last_over_time({{__name__=~{},{}}}[{}]))",
                                metrics, candidate.matchers, promql_duration(window)),
          .end = now};
}

Result<ClusterLabels> complete_labels(ClusterLabels candidate, const QueryResult& result) {
  // The distinct values of each label that identifies a Pulsar installation, keyed by label name. A label with more
  // than one value means that the query matched several installations.
  std::map<std::string, std::set<std::string>> targets;
  for (const auto& series : result) {
    candidate.metrics.insert(series.label("__name__"));
    if (is_pulsar_namespace(series.label("exported_namespace"))) candidate.namespace_label = "exported_namespace";
    for (const auto* label : {"cluster", "kubernetes_namespace", "namespace"}) {
      const auto value = series.label(label);
      if (!value.empty() && !is_pulsar_namespace(value)) targets[label].insert(value);
    }
    candidate.target_cluster = series.label("cluster");
    if (const auto ns = find_kubernetes_namespace(series); !ns.empty()) candidate.target_namespace = ns;
  }
  for (const auto& [label, values] : targets) {
    if (values.size() < 2) continue;
    return Error{Errc::kConfig,
                 fmt::format("several Pulsar installations match the cluster name '{0}'; select one by setting "
                             "clusters[].prometheus_selector to '{1}={2}' or '{1}={3}'",
                             candidate.name, label, promql_string(*values.begin()), promql_string(*values.rbegin()))};
  }
  return candidate;
}

std::string find_kubernetes_namespace(const TimeSeries& series) {
  if (auto ns = series.label("kubernetes_namespace"); !ns.empty()) return ns;
  return is_pulsar_namespace(series.label("namespace")) ? "" : series.label("namespace");
}

std::string topic_of(const TimeSeries& series) {
  const auto partition = series.label("partition");
  if (partition.empty() || partition == "-1") return series.label("topic");
  return series.label("topic") + "-partition-" + partition;
}

std::string topic_matchers(const std::set<std::string>& topics) {
  auto names = topics;
  std::set<std::string> partitions{"", "-1"};
  for (const auto& topic : topics) {
    const auto name = model::parse_topic(topic);
    if (!name || !name->partition) continue;
    names.emplace(name->parent);
    partitions.insert(std::to_string(*name->partition));
  }
  return fmt::format("topic=~{},partition=~{}", promql_any_of(names), promql_any_of(partitions));
}

bool fits_in_url(const std::string& matchers) { return urls::percent_encode(matchers).size() <= 1400; }

}  // namespace tidemark::prometheus_reader
