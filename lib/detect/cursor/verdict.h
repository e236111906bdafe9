#pragma once
// Decides a cursor's state, and builds its evaluation result and its finding.

#include "detect/cursor/cursor_context.h"
#include "model/finding.h"

namespace tidemark::detect {

// Fills in the cursor's state and measurements. The caller sets the names, reclaimable bytes, origin and owner.
void fill_verdict(const CursorContext& c, model::CursorVerdict& verdict);

// Raises a stalled replicator to critical if its backlog is growing and a disk is forecast to fill up.
void escalate_replicator_stall(const CursorContext& c, std::optional<TimeMs> disk_full_ms,
                               model::CursorVerdict& verdict);

// Adds the cursor's pinned bytes, reclaimable bytes and owner to the details of its finding. Call before finding_of().
void add_storage_details(model::CursorVerdict& verdict);

// Adds the reason for a protection to a finding, and lowers its severity if the protection mutes it.
void apply_protection(model::Finding& finding, model::Protection protection);

// Builds the finding of a cursor or a results::Subscription. Its last_known_state() is the rule name, and must be a
// finding.
model::Finding finding_of(const model::CursorVerdict& verdict);

}  // namespace tidemark::detect
