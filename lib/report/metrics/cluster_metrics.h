#pragma once
// Renders the metrics that describe Pulsar clusters. The daemon does this once per poll and caches the text.

#include <cstddef>
#include <string>
#include <vector>

#include "model/finding.h"
#include "model/snapshot.h"
#include "report/metrics/cardinality_limiter.h"

namespace tidemark::report {

// Cardinality limits. They apply to each cluster separately.
struct MetricLimits {
  // Limits the number of cursors that get their own series. The same limit applies to topics and subscription groups.
  std::size_t max_cursor_series = 5000;
  std::size_t max_finding_series = 500;  // Maximum number of tidemark_finding series per rule.
};

// The poll result of one cluster. The pointers are borrowed for the duration of the call.
struct ClusterPart {
  const model::Snapshot* snapshot = nullptr;
  // The evaluation is null once the poll result has expired. Only the freshness metrics are exported then.
  const model::Evaluation* evaluation = nullptr;
  CardinalityLimiter* limiter = nullptr;  // Pass the same limiter for every poll of a cluster.
};

// Returns the Prometheus text format and updates the limiters. All clusters must be rendered in one call, because the
// format allows each metric family only once.
std::string render_cluster_metrics(const std::vector<ClusterPart>& parts, MetricLimits limits);

// Renders the metrics of a single cluster.
std::string render_cluster_metrics(const model::Snapshot& snapshot, const model::Evaluation& evaluation,
                                   MetricLimits limits, CardinalityLimiter& limiter);

}  // namespace tidemark::report
