#pragma once
// Decides where to suggest subscription expiration. The functions do no I/O and are thread-safe.

#include <span>
#include <string>

#include "detector/naming/silences.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"
#include "plan/plan.h"

namespace tidemark::plan {

// Sets `suggests_expiration` of each group with generated names whose namespace is known to have no expiration time,
// and is not known to have a subscription that must stay. A plan can be partial or days old, so that justifies only a
// preview.
void suggest_expirations(std::span<PlannedGroup> groups, const model::Snapshot& snapshot,
                         const results::Evaluation& evaluation);

// Returns advice with a command that enables subscription expiration for `ns`. The time in the command is a
// placeholder, because only the application teams know how long a job can pause. Returns an empty string unless
// expiration is known to be off, and no subscription is or may be silenced, protected, overridden or periodic.
// `evaluation` must cover the whole namespace. The text is escaped.
std::string expiration_advice(const std::string& ns, const model::Snapshot& snapshot,
                              const results::Evaluation& evaluation, const detector::Silences& silences,
                              const PlanOptions& options);

}  // namespace tidemark::plan
