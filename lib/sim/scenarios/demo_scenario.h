#pragma once

#include <cstdint>

#include "base/time.h"
#include "sim/scenarios/scenarios.h"

namespace tidemark::sim {

// Returns the cluster of `tidemark demo`. Its traffic is flat, but a retired service's subscriptions fill the disks.
// Pods leave subscriptions behind, and one consumer gets stuck. 15 days after `start`, the disks have about a week
// left.
ClusterOptions demo_cluster_options(TimeMs start, std::uint64_t seed);

}  // namespace tidemark::sim
