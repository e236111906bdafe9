#pragma once
// Builds the evaluation result and the finding for a cursor whose state has been decided.

#include "detect/cursor/cursor_context.h"
#include "model/finding.h"

namespace tidemark::detect {

// Fills in `verdict`, except for names, reclaimable bytes, origin and owner, which the caller sets.
void fill_verdict(const CursorContext& c, model::State state, model::CursorVerdict& verdict);

// Raises a stalled replicator to critical if its backlog is growing and a disk is forecast to fill up.
void escalate_replicator_stall(const CursorContext& c, std::optional<TimeMs> disk_full_ms,
                               model::CursorVerdict& verdict);

// Adds pinned bytes, reclaimable bytes and the owner to the evidence. Call before finding_of().
void add_storage_evidence(model::CursorVerdict& verdict);

// Builds a finding under the rule named by `state`. For an `unknown` cursor, pass its last known state.
model::Finding finding_of(const model::CursorVerdict& verdict, const model::TopicView& topic, model::State state);

}  // namespace tidemark::detect
