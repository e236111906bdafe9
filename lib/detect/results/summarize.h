#pragma once
// Reduces topics to the values that cluster-wide rules and metrics need, and adds those up by namespace.

#include <span>

#include "model/finding.h"
#include "model/snapshot.h"
#include "retention/protection.h"

namespace tidemark::detect {

// Overwrites `summary` with the values of one topic. `verdicts` and `pauses` follow the order of `topic.cursors`. The
// summary refers to the cursor names in `topic`.
void summarize(const model::Snapshot& snapshot, const retention::Protections& protections,
               const model::TopicView& topic, std::span<const model::CursorVerdict> verdicts,
               std::span<const model::Pause> pauses, model::TopicSummary& summary);

// Computes the namespace totals and the coverage of `evaluation` from its rows.
void add_totals(const model::Snapshot& snapshot, model::Evaluation& evaluation);

// Returns the traffic values that summarize() computes for a loaded topic that has no backlog, has no offloaded ledgers
// and is not a shadow topic. `topic` may be a TopicSource::traffic_view().
model::TopicTraffic traffic_of(const model::TopicView& topic);

}  // namespace tidemark::detect
