#pragma once
// One question a state, tried in the order of model::kStates; the first that holds is the verdict. Each is pure.

#include "detect/cursor/cursor_context.h"

namespace tidemark::detect::states {

bool is_unknown(const CursorContext& c);
bool is_rewound(const CursorContext& c);
bool is_delayed(const CursorContext& c);
bool is_abandoned(const CursorContext& c);
bool is_idle(const CursorContext& c);
bool is_unused(const CursorContext& c);
bool is_unacked_blocked(const CursorContext& c);
bool is_ack_hole(const CursorContext& c);
bool is_stalled(const CursorContext& c);
bool is_lagging(const CursorContext& c);

// Whether those whom the broker sends to ask for more. Standbys of a Failover subscription hold permits for the day
// when they are needed.
bool has_available_permits(const model::CursorView& cursor);

}  // namespace tidemark::detect::states
