#pragma once

#include "base/result.h"
#include "model/selection.h"
#include "plan/plan.h"

namespace tidemark::plan {

// Moves the members that `selection` does not contain to `plan.unselected`. Returns kConfig if a plan with members has
// none left, or if the selection has owners and the plan does not say whose each member is. Does no I/O.
Result<void> narrow_plan(Plan& plan, const model::Selection& selection);

}  // namespace tidemark::plan
