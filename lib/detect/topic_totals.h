#pragma once
// Reduces a topic to the sizes and rates that cluster-wide rules and metrics need. The functions are thread-safe.

#include <span>

#include "model/snapshot.h"
#include "results/totals.h"

namespace tidemark::detect {

// `verdicts` follow the order of `topic.cursors`.
results::TopicTotals totals_of(const model::TopicView& topic, std::span<const model::CursorVerdict> verdicts);

// Returns the traffic values that totals_of() computes for a loaded topic that has no backlog, has no offloaded ledgers
// and is not a shadow topic. `topic` may be a TopicSource::traffic_view().
results::TopicTraffic traffic_of(const model::TopicView& topic);

}  // namespace tidemark::detect
