#pragma once
// Extracts the topic data needed to predict which ledgers the broker will delete.

#include <cstddef>
#include <vector>

#include "model/snapshot.h"
#include "retention/reclaim.h"

namespace tidemark::retention {

// Fills `topic` with the ledgers, durable cursor positions and retention policy of `view`. Returns false if the ledgers
// or an exact position are unknown. `cursor_of` receives each durable cursor's index in `view.cursors`. The caller sets
// `topic.behavior`. `view` must outlive `topic`.
bool fill_topic(const model::Snapshot& snapshot, const model::TopicView& view, Topic& topic,
                std::vector<std::size_t>& cursor_of);

}  // namespace tidemark::retention
