#include "plan/narrow_plan.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <vector>

#include "plan/plan_groups.h"

namespace tidemark::plan {
namespace {

// A plan of 1.0.0 has only the list of each group's owners.
bool lacks_owners_of_members(const Plan& plan) {
  return std::ranges::all_of(plan.removals(), &std::string::empty, &PlannedRemoval::owner) &&
         !std::ranges::all_of(plan.groups, &std::string::empty, &PlannedGroup::owner);
}

}  // namespace

Result<Plan> narrow_plan(Plan plan, const model::Selection& selection) {
  if (!selection.owners.empty() && lacks_owners_of_members(plan))
    return Error{Errc::kConfig, "--owner: this plan does not give the owner of each subscription. Write a new plan."};
  const auto is_selected = [&](const PlannedRemoval& member) {
    return selection.contains({member.topic, member.subscription, member.group, member.owner});
  };
  for (PlannedGroup& group : plan.groups) {
    const auto others = std::ranges::stable_partition(group.members, is_selected);
    if (others.empty()) continue;
    std::ranges::move(others, std::back_inserter(plan.unselected));
    group.members.erase(others.begin(), others.end());
    // These described the whole group.
    group.owner = describe_owners(group.members);
    group.last_consumer.clear();
    group.overlap.clear();
  }
  std::erase_if(plan.groups, [](const PlannedGroup& group) { return group.members.empty(); });
  if (!plan.groups.empty() || plan.unselected.empty()) return plan;
  return Error{Errc::kConfig,
               "your selection matches none of the plan's subscriptions; compare its names with the plan"};
}

}  // namespace tidemark::plan
