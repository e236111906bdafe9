#pragma once

#include "advice/situation.h"
#include "model/selection.h"

namespace tidemark::advice {

// Returns the selection to print for `by_globs`, whose plan lists the same subscriptions. If each glob stands for a
// group, the result names those groups as the scan does, and includes idle members only if that changes the plan.
// Otherwise returns `by_globs`. Thread-safe.
model::Selection with_group_names(const Situation& situation, model::Selection by_globs);

}  // namespace tidemark::advice
