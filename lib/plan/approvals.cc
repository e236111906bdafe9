#include "plan/approvals.h"

#include <utility>

#include "base/lookup.h"

namespace tidemark::plan {

Approvals Approvals::in_file(const Plan& plan) {
  Approvals approvals;
  for (const PlannedGroup& group : plan.groups) {
    if (!group.approved) continue;
    for (const PlannedRemoval& member : group.members) approvals.answers_[&member] = Answer::kApproved;
  }
  return approvals;
}

Approvals Approvals::with(const Removals& members, Answer answer) const {
  Approvals changed = *this;
  for (const PlannedRemoval* member : members) changed.answers_[member] = answer;
  return changed;
}

Approvals Approvals::with_keeps(const Removals& members) const {
  Approvals changed = *this;
  changed.kept_.insert(members.begin(), members.end());
  return changed;
}

Approvals Approvals::with_waiting(const Removals& members) const {
  Approvals changed = *this;
  changed.waiting_ = {members.begin(), members.end()};
  return changed;
}

Approvals Approvals::with_confirmation(std::map<const PlannedRemoval*, Confirmed> confirmed) const {
  Approvals changed = *this;
  changed.confirmed_ = std::move(confirmed);
  return changed;
}

Removals Approvals::approved_among(Removals members) const {
  std::erase_if(members, [&](const PlannedRemoval* member) { return !is_approved(*member); });
  return members;
}

Answer Approvals::given(const PlannedRemoval& member) const { return value_or_default(answers_, &member); }

Confirmed Approvals::confirmed(const PlannedRemoval& member) const { return value_or_default(confirmed_, &member); }

Risks Approvals::covered(const PlannedRemoval& member) const {
  Risks cautions = member.cautions;
  // The confirmation is the last word on the joint effects, because they depend on the other answers.
  if (confirmed_.contains(&member)) std::erase_if(cautions, is_joint_effect);
  cautions.merge(confirmed(member).cautions);
  return cautions;
}

}  // namespace tidemark::plan
