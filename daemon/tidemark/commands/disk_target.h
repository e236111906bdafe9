#pragma once

#include "advice/situation.h"
#include "cleanup/plan.h"

namespace tidemark::daemon {

// If a disk is at risk and the plan can end that risk, sets `plan.disk_target` and each group's `is_main_cause`.
// tidemark-cleanup has no forecast, so the plan must carry the answer of advice::ends_disk_risk(). Does no I/O.
void add_disk_target(const advice::Situation& situation, cleanup::Plan& plan);

}  // namespace tidemark::daemon
