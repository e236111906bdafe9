#pragma once

#include <memory>

#include "model/snapshot.h"
#include "poller/inventory/cluster_state.h"

namespace tidemark::inventory {

// Builds the snapshot of the current poll. Also resets `state.views` to its topics.
// The snapshot does not refer to `state`, so another thread can read it.
std::shared_ptr<model::Snapshot> build_snapshot(ClusterState& state);

}  // namespace tidemark::inventory
