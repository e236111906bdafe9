#pragma once
// Converts a topic of a snapshot to the input of the ledger trimming model.

#include <cstddef>
#include <vector>

#include "model/snapshot.h"
#include "retention/reclaim.h"

namespace tidemark::retention {

// Fills `topic`, except for its `behavior`, and sets `cursor_of` to the index in view.cursors of each durable cursor.
// `topic` points into `view`. Returns false if the ledgers or the position of a durable cursor are unknown.
bool fill_topic(const model::Snapshot& snapshot, const model::TopicView& view, Topic& topic,
                std::vector<std::size_t>& cursor_of);

}  // namespace tidemark::retention
