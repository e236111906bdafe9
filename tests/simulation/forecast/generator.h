#pragma once

#include <cstdint>

#include "cluster_plan.h"

namespace tidemark::generated {

// Returns the cluster of a seed. It simulates the cluster once to choose the disk sizes: about half of all clusters
// fill a disk within kRunLength, and most others peak between 50% and 85%. Thread-safe.
//
// The distributions must not depend on how any forecast works. A change to them makes earlier scores incomparable.
ClusterPlan generate(std::uint64_t seed, bool stripes_ledgers = true);

}  // namespace tidemark::generated
