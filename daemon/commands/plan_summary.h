#pragma once
// Describes a plan for people. The text is escaped, and ends with a line feed unless it is empty. The functions are
// thread-safe.

#include <cstddef>
#include <string>
#include <vector>

#include "model/results/evaluation.h"
#include "plan/plan.h"

namespace tidemark::daemon {

struct PlanLayout {
  std::size_t width = 0;  // 0 means unlimited
  bool lists_all = true;  // if false, the smallest groups and most skipped subscriptions are only counted
};

// Returns the plan's outcome, a table with one row per group, and the reasons why subscriptions were skipped.
std::string plan_overview(const plan::Plan& plan, const PlanLayout& layout);

// Lists the reasons why subscriptions were skipped, in at most `max_lines` lines and a count.
std::string skipped_subscription_lines(const plan::Plan& plan, std::size_t max_lines);

// Returns what an owner must know before agreeing to the group's removal. These sentences are not escaped.
std::vector<std::string> notes_for_owner(const plan::PlannedGroup& group);

// If the plan frees fewer bytes than `tidemark scan` reports as reclaimable, gives both numbers and the reason.
// `is_waiting` is true if the plan waits for consumers that may only be reconnecting.
std::string reclaimable_shortfall(const plan::Plan& plan, const results::Evaluation& evaluation, bool is_waiting);

// Counts the unused, suspect, idle and unknown subscriptions that the default plan omits.
std::string omitted_subscription_counts(const results::Evaluation& evaluation);

}  // namespace tidemark::daemon
