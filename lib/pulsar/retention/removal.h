#pragma once
// Predicts what the removal of any set of cursors frees on one partition, with its retention policy, tiered storage and
// open ledger. A reader keeps no data; see Protection::kReader. The functions are thread-safe.

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "model/freed_by_removal.h"
#include "model/snapshot.h"
#include "model/topic_view.h"
#include "pulsar/retention/reclaim.h"

namespace tidemark::retention {

// Handles classic and scalable topics.
model::FreedByRemoval freed_by_removal(const model::Snapshot& snapshot, const model::TopicView& view);
// The same for a classic topic. `topic` and `cursor_indices` are the results of fill_trim_inputs().
model::FreedByRemoval freed_by_removal(const model::Snapshot& snapshot, const model::TopicView& view,
                                       const Topic& topic, std::span<const std::size_t> cursor_indices);

// Returns the indices of the named cursors, for FreedByRemoval::in_order(). `view` must have all of them.
std::vector<std::size_t> indices_of(const model::TopicView& view, std::span<const std::string_view> names);

}  // namespace tidemark::retention
