#pragma once
// Builds the evaluation result and the finding for a cursor whose state has been decided.

#include "detect/cursor/cursor_context.h"
#include "model/finding.h"

namespace tidemark::detect {

// Fills in `verdict`, the evaluation result for a cursor classified as `state`. The caller sets the names, reclaimable
// bytes, origin and owner.
void fill_verdict(const CursorContext& c, model::State state, model::CursorVerdict& verdict);

// Raises a stalled replicator to critical if its backlog is growing and a disk is forecast to fill up.
void escalate_replicator_stall(const CursorContext& c, std::optional<TimeMs> disk_full_ms,
                               model::CursorVerdict& verdict);

// Copies the cursor's pinned bytes, reclaimable bytes and owner into `verdict.evidence`, the key-value details of its
// finding. Call before finding_of().
void add_storage_evidence(model::CursorVerdict& verdict);

// Builds the finding for a cursor, using the name of `state` as the rule name. If the cursor's state is `unknown`, pass
// its last known state.
model::Finding finding_of(const model::CursorVerdict& verdict, const model::TopicView& topic, model::State state);

}  // namespace tidemark::detect
