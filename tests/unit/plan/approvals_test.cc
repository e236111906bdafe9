#include "plan/approvals.h"

#include "plan/plan_groups.h"
#include "support/catch.h"

namespace approvals_test {

using namespace tidemark::plan;
using tidemark::model::State;

namespace {

// Two groups of two members. The file approves the first group.
Plan two_groups() {
  Plan plan;
  plan.groups.resize(2);
  for (PlannedGroup& group : plan.groups) group.members.resize(2);
  plan.groups.front().approved = true;
  return plan;
}

PlannedRemoval abandoned_pod(const std::string& name) {
  PlannedRemoval removal;
  removal.topic = "persistent://acme/shop/orders";
  removal.subscription = name;
  removal.group = "web-*";
  removal.state = State::kAbandoned;
  return removal;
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

TEST_CASE("one approval covers a group's abandoned and unused members on all topics of a namespace") {
  PlannedRemoval other = abandoned_pod("web-2");
  other.topic = "persistent://acme/shop/refunds";
  other.state = State::kUnused;
  CHECK(ApprovalKey::of(other) == ApprovalKey::of(abandoned_pod("web-1")));
}

TEST_CASE("a removal needs its own approval") {
  PlannedRemoval first = abandoned_pod("web-1");
  PlannedRemoval other = first;
  SECTION("in another namespace") { other.topic = "persistent://acme/web/orders"; }
  SECTION("in another group") { other.group = "api-*"; }
  SECTION("with weaker evidence") { other.state = GENERATE(State::kSuspect, State::kIdle, State::kUnknown); }
  SECTION("if it may be in use") { other.may_be_in_use = true; }
  SECTION("with delayed messages") {
    other.has_delayed_messages = true;
    SECTION("beside a member without them") { other.subscription = "web-*"; }
    SECTION("beside a namesake with them") {
      first.has_delayed_messages = true;
      other.topic = "persistent://acme/shop/refunds";
    }
  }
  CHECK(ApprovalKey::of(other) != ApprovalKey::of(first));
}

TEST_CASE("a group in a plan file is divided by its approval keys, strongest evidence first") {
  PlannedGroup group;
  CHECK(split_by_approval_key(group).empty());
  group.members = {abandoned_pod("web-1"), abandoned_pod("web-2"), abandoned_pod("web-3")};
  group.members[0].state = State::kSuspect;
  const std::vector<PlannedGroup> parts = split_by_approval_key(group);
  REQUIRE(parts.size() == 2);
  CHECK(parts[0].members.size() == 2);
  CHECK(parts[1].members.at(0).subscription == "web-1");
}

}  // namespace approvals_test
