#pragma once
// Lists the recently deleted cursors. The caller must have exclusive access to the history.

#include <string_view>

#include "base/time.h"
#include "history/tombstone_evictor.h"
#include "history/topic/topic.h"
#include "model/results/evaluation.h"

namespace tidemark::detector {

using history::kReportRemovedFor;

// Appends the recently deleted cursors that had a finding to `out.removed`.
void add_removed_cursors(std::string_view topic, const history::Topic& topic_history, TimeMs now,
                         results::Evaluation& out);

// Marks all cursors of a deleted topic as removed.
void mark_all_cursors_removed(history::Topic& topic_history, TimeMs now);

}  // namespace tidemark::detector
