#pragma once
// What a plan records about removal notices for the cleanup, which cannot see the subscriptions outside the plan. The
// functions do no I/O and are thread-safe.

#include <deque>
#include <vector>

#include "model/results/evaluation.h"
#include "model/selection.h"
#include "model/snapshot.h"
#include "plan/plan.h"

namespace tidemark::plan {

// Sets PlannedRemoval::notice_scope, so that no notice tells the owner of an unselected subscription of a removal.
void limit_notice_scopes(const results::Evaluation& evaluation, const model::Selection& selection,
                         std::deque<PlannedRemoval>& removals);

// Returns this cluster's notice properties in the selected namespaces that have lapsed or are damaged, and those that
// cover no subscription although all of their topics were read.
std::vector<FinishedNotice> find_finished_notices(const model::Snapshot& snapshot,
                                                  const results::Evaluation& evaluation,
                                                  const model::Selection& selection);

}  // namespace tidemark::plan
