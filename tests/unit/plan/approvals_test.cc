#include "plan/approvals.h"

#include "support/catch.h"

namespace approvals_test {

using namespace tidemark::plan;

namespace {

// Two groups of two members. The file approves the first group.
Plan two_groups() {
  Plan plan;
  plan.groups.resize(2);
  for (PlannedGroup& group : plan.groups) group.members.resize(2);
  plan.groups.front().approved = true;
  return plan;
}

}  // namespace

TEST_CASE("a run starts with the approvals of the plan file, or with none") {
  const Plan plan = two_groups();
  CHECK(Approvals().approved_among(plan.removals()).empty());
  const Approvals approvals = Approvals::in_file(plan);
  CHECK(approvals.approved_among(plan.removals()) == plan.groups[0].removals());
  CHECK(approvals.of(plan.groups[0]) == Answer::kApproved);
  CHECK(approvals.of(plan.groups[1]) == Answer::kNone);
  CHECK_FALSE(approvals.is_declined(plan.groups[1].members[0]));
}

TEST_CASE("a preview of an answer leaves the approvals and the other groups unchanged") {
  const Plan plan = two_groups();
  const Approvals approvals = Approvals::in_file(plan);
  CHECK(approvals.with(plan.groups[1].removals(), Answer::kApproved).approved_among(plan.removals()) ==
        plan.removals());
  const Approvals declined = approvals.with(plan.groups[0].removals(), Answer::kDeclined);
  CHECK(declined.approved_among(plan.removals()).empty());
  CHECK(declined.is_declined(plan.groups[0].members[1]));
  CHECK(approvals.approved_among(plan.removals()) == plan.groups[0].removals());
}

TEST_CASE("no answer approves a member that is kept") {
  Plan plan = two_groups();
  PlannedGroup& group = plan.groups[0];
  Approvals approvals = Approvals::in_file(plan);
  SECTION("in the file") { group.members[0].kept = true; }
  SECTION("in this run") { approvals = approvals.with_keeps({&group.members[0]}); }
  CHECK(approvals.of(group) == Answer::kApproved);
  CHECK(approvals.is_declined(group.members[0]));
  const Approvals again = approvals.with(group.removals(), Answer::kApproved);
  CHECK(again.approved_among(plan.removals()) == Removals{&group.members[1]});
}

TEST_CASE("a confirmation replaces a member's joint effects, and adds to its other cautions") {
  Plan plan = two_groups();
  PlannedRemoval& shown = plan.groups[0].members[0];
  PlannedRemoval& other = plan.groups[0].members[1];
  shown.cautions = other.cautions = {Risk::kTopicDeletion, Risk::kGeoReplicated};
  const Confirmed confirmed{.cautions = {Risk::kTieredStorage, Risk::kUnloadedSincePlan}, .is_uninspected = true};
  const Approvals approvals = Approvals::in_file(plan).with_confirmation({{&shown, confirmed}});
  CHECK(approvals.covered(shown) == Risks{Risk::kTieredStorage, Risk::kGeoReplicated, Risk::kUnloadedSincePlan});
  CHECK(approvals.confirmed(shown).is_uninspected);
  CHECK(approvals.covered(other) == other.cautions);
  CHECK_FALSE(approvals.confirmed(other).is_uninspected);
}

}  // namespace approvals_test
