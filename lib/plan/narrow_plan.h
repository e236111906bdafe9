#pragma once

#include "base/result.h"
#include "model/selection.h"
#include "plan/plan.h"

namespace tidemark::plan {

// Returns the plan with the members that `selection` does not contain in `unselected`. Returns kConfig if a plan with
// members has none left, or if the selection has owners and the plan does not say whose each member is. Does no I/O.
Result<Plan> narrow_plan(Plan plan, const model::Selection& selection);

}  // namespace tidemark::plan
