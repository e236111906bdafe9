#pragma once
// Extracts the topic data needed to predict which ledgers the broker will delete.

#include <cstddef>
#include <vector>

#include "model/snapshot.h"
#include "model/topic_view.h"
#include "pulsar/retention/reclaim.h"

namespace tidemark::retention {

// Prepares `topic` for predicting ledger deletion from the polled data in `view`, which must outlive it. Returns false
// if any ledger or a durable cursor's exact position is unknown. `cursor_indices` receives each durable cursor's
// index in `view.cursors`. The caller sets `topic.behavior`.
bool fill_trim_inputs(const model::Snapshot& snapshot, const model::TopicView& view, Topic& topic,
                      std::vector<std::size_t>& cursor_indices);

// Returns classify_unpinned_bytes() for the time at which a loaded topic's ledgers were read. The broker has since
// deleted the ledgers whose retention has ended, so they must not count as awaiting deletion.
UnpinnedBytes unpinned_bytes_when_read(Topic topic, const model::TopicView& view);

}  // namespace tidemark::retention
