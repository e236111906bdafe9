#pragma once
// Reconstructs the time before Tidemark's first samples from what the cluster still stores. The result is rebuilt in
// every poll, so it never counts removed data. Only topics with a finding are read. All functions are pure.

#include <string>
#include <string_view>
#include <vector>

#include "detect/rules/rule.h"

namespace tidemark::detect {

// The publish rate of the topics whose growth was reconstructed, in bytes per second. It has no measured samples.
inline constexpr const char* kPublishedToBacklogs = "published to backlogs";

// The key is a backlog_series(). Holds the growth that precedes its samples, as logical bytes that rise to 0 and stay
// there. It is separate because a backlog changes its cause, as when an idle subscription becomes abandoned.
inline constexpr SeriesTable kEarlierBacklog{"earlier"};

struct Reconstruction {
  history::PointsByName series;       // for TimeSeriesStore::set_reconstructed()
  std::vector<std::string> not_seen;  // one sentence for each input that is missing
};

// Adds disk usage, namespace sizes and the publish rate, from the ledgers of backlogs that are still growing. All other
// data counts as constant. Adds nothing once measured samples cover detect.disk_window.
void reconstruct_storage(const ClusterContext& c, Reconstruction& out);

// Says in the summary and the evidence of a disk finding that it is an estimate, and what that estimate lacks.
void mark_as_ledger_estimate(const ClusterContext& c, model::Finding& finding);

}  // namespace tidemark::detect
