#pragma once
// Measures disk growth and its causes for the rule disk_growth_flat_traffic. All functions are pure.

#include <vector>

#include "detect/rules/held_trend.h"
#include "detect/rules/rule.h"

namespace tidemark::detect::rules::disk_growth_flat_traffic {

// The key is DiskGrowth::bookie.
inline constexpr StateTable<HeldTrend> kHeld{"held_disk_growth"};

// A shard or the sidecars' companion sees the disks grow, but not all the topics that could explain it. It reports such
// growth as unattributed, and the alerting rules find the cause in the storage metrics of all instances.
inline bool sees_all_topics(const model::Snapshot& snapshot) { return snapshot.scope.is_whole_cluster(); }

// Returns the growth of all disks together, if any, followed by that of each growing bookie. Returns nothing if the
// cluster grows but its traffic or policies are unknown.
std::vector<model::DiskGrowth> analyze_growth(const model::Snapshot& snapshot, const history::TimeSeriesStore& store,
                                              const Thresholds& thresholds,
                                              const std::vector<model::DiskForecast>& disks);

}  // namespace tidemark::detect::rules::disk_growth_flat_traffic
