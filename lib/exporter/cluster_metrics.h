#pragma once
// Renders the metrics that describe Pulsar clusters. The daemon does this once per poll and caches the text.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "config/settings.h"
#include "exporter/cardinality_limiter.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::exporter {

// Cardinality limits. They apply to each cluster separately.
struct MetricLimits {
  // Limits the number of cursors that get their own series. The same limit applies to subscription groups,
  // and to removal notices.
  std::size_t max_cursor_series = static_cast<std::size_t>(config::Metrics{}.max_cursor_series);
  // Limits the number of tidemark_finding series per rule.
  std::size_t max_finding_series = static_cast<std::size_t>(config::Metrics{}.max_finding_series);
};

// Numbers of findings, by the name of the rule and the severity.
using FindingCounts = std::map<std::pair<std::string_view, model::Severity>, std::int64_t>;

// Counts the findings that get no tidemark_finding series. The result has an entry for every rule and severity of the
// evaluation's findings.
FindingCounts count_findings_without_series(const results::Evaluation& evaluation, MetricLimits limits);

// One cluster's input to render_cluster_metrics(). The pointers must stay valid until that function returns.
struct ClusterMetricsInput {
  const model::Snapshot* snapshot = nullptr;
  const results::Evaluation* evaluation = nullptr;
  // Remembers which cursors have their own Prometheus series, so pass the same object for every poll of a cluster.
  CardinalityLimiter* limiter = nullptr;
};

// Metrics in the Prometheus text format, with the location of each family.
struct RenderedMetrics {
  struct Range {
    std::size_t offset = 0;
    std::size_t size = 0;
  };
  std::string text;
  // Where each metric family is in `text`. The key is a hash of the family's name and samples.
  std::map<std::size_t, Range> families;
};

// Returns the metrics of all clusters in the Prometheus text format, which allows each metric family only once. Each
// ClusterMetricsInput::limiter records which cursors were exported, to keep their series stable across polls.
std::string render_cluster_metrics(const std::vector<ClusterMetricsInput>& parts, MetricLimits limits);

// Produces the same text as render_cluster_metrics(), but copies each unchanged family from `previous`. Serializing
// a family takes several times as long as building it.
RenderedMetrics update_cluster_metrics(const std::vector<ClusterMetricsInput>& parts, MetricLimits limits,
                                       const RenderedMetrics& previous);

}  // namespace tidemark::exporter
