#include "plan/notice_schedule.h"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"
#include "model/notices.h"
#include "plan/approvals.h"
#include "support/catch.h"

namespace notice_schedule_test {

using namespace tidemark;
using namespace tidemark::plan;
using std::chrono::days;

namespace {

using Properties = std::map<std::string, std::string>;
using Statuses = std::vector<NoticeStatus>;

constexpr TimeMs kDayZero = 1'798'761'600'000;  // 2027-01-01
constexpr const char* kGroupKey = "tidemark.notice:east:*:web-*";

TimeMs day(int number) { return kDayZero + Duration{days{number}}.count(); }

std::string announced(int on, int due) { return model::format_notices({{day(due), day(on)}}); }

PlannedRemoval pod(const std::string& topic, const std::string& name, int leftover_since) {
  PlannedRemoval member;
  member.topic = "persistent://acme/shop/" + topic;
  member.subscription = name;
  member.group = "web-*";
  member.state = model::State::kAbandoned;
  member.leftover_since_ms = day(leftover_since);
  return member;
}

// One cleanup of a plan with one group.
struct Night {
  Night(int today, std::vector<PlannedRemoval> members, Properties stored = {}) {
    plan.groups.emplace_back().members = std::move(members);
    policies.at_ms = day(today);
    policies.defaults.cluster = "east";
    policies.namespaces["acme/shop"].policies_known = true;
    policies.namespaces["acme/shop"].properties = std::move(stored);
    approvals = approvals.with(plan.removals(), Answer::kApproved);
  }

  const PlannedRemoval* member(std::size_t index) const { return plan.removals().at(index); }

  Statuses statuses() const {
    Statuses found;
    for (const MemberNotice& one : NoticeSchedule(plan, policies, period).of(approvals)) found.push_back(one.status);
    return found;
  }

  // Returns the new value of each changed property.
  Properties changes(const std::set<const PlannedRemoval*>& gone = {}) const {
    Properties changed;
    for (const NoticeChange& one : NoticeSchedule(plan, policies, period).changes(approvals, gone))
      changed[one.property.key] = one.after;
    return changed;
  }

  Plan plan;
  model::Snapshot policies;
  Approvals approvals;
  Duration period = days{30};
};

}  // namespace

TEST_CASE("an approved group gets one notice, whatever its size") {
  Night night(10, {pod("orders", "web-a", 1), pod("orders", "web-b", 2), pod("carts", "web-c", 9)});
  CHECK(night.statuses() == Statuses(3, NoticeStatus::kToAnnounce));
  CHECK(night.changes() == Properties{{kGroupKey, "2027-02-10T00:00:00Z announced 2027-01-11T00:00:00Z"}});
  night.approvals = {};
  CHECK(night.changes().empty());
}

TEST_CASE("a notice is due once its time has come and the run's period has passed") {
  const auto status = [](int today, int period) {
    Night night(today, {pod("orders", "web-a", 1)}, {{kGroupKey, announced(10, 20)}});
    night.period = days{period};
    return night.statuses().front();
  };
  CHECK(status(19, 1) == NoticeStatus::kWaiting);
  CHECK(status(20, 1) == NoticeStatus::kDue);
  CHECK(status(24, 15) == NoticeStatus::kWaiting);
  CHECK(status(25, 15) == NoticeStatus::kDue);
  CHECK(status(33, 10) == NoticeStatus::kDue);
  CHECK(status(34, 10) == NoticeStatus::kToAnnounce);
}

TEST_CASE("a notice of another cluster, group or topic, or a damaged one, covers nothing") {
  const std::string due = announced(2, 3);
  const Night night(10, {pod("orders", "web-a", 1)},
                    {{"tidemark.notice:west:*:web-*", due},
                     {"tidemark.notice:east:*:*", due},
                     {"tidemark.notice:east:carts:web-*", due},
                     {kGroupKey, "2027-01-04T00:00:00Z"}});
  CHECK(night.changes() == Properties{{kGroupKey, announced(10, 40)}});
}

TEST_CASE("a later member waits for the group's pending notice, and then gets its own period") {
  const std::vector members{pod("orders", "web-a", 1), pod("orders", "web-b", 11)};
  const Properties stored{{kGroupKey, announced(10, 40)}};
  const Night pending(39, members, stored);
  CHECK(pending.statuses() == Statuses{NoticeStatus::kWaiting, NoticeStatus::kQueued});
  CHECK(pending.changes().empty());

  const Night due(40, members, stored);
  CHECK(due.statuses() == Statuses{NoticeStatus::kDue, NoticeStatus::kToAnnounce});
  CHECK(due.changes({due.member(0)}) == Properties{{kGroupKey, announced(40, 70)}});

  SECTION("a due member that was skipped stays due") {
    const Properties both = due.changes();
    CHECK(both == Properties{{kGroupKey, announced(10, 40) + "; " + announced(40, 70)}});
    CHECK(Night(41, members, both).statuses() == Statuses{NoticeStatus::kDue, NoticeStatus::kWaiting});
  }
}

TEST_CASE("a notice is deleted with its last member, unless it can cover a subscription outside the plan") {
  Night night(40, {pod("orders", "web-a", 1), pod("carts", "web-b", 1)}, {{kGroupKey, announced(10, 40)}});
  CHECK(night.changes({night.member(0)}).empty());
  const std::set both{night.member(0), night.member(1)};
  CHECK(night.changes(both) == Properties{{kGroupKey, ""}});
  SECTION("skipped") { night.plan.skipped.push_back({"persistent://acme/shop/views", "web-c", "unread", "web-*"}); }
  SECTION("not selected") { night.plan.groups[0].members[0].notice_scope = model::NoticeScope::kTopic; }
  CHECK(night.changes(both).empty());
}

TEST_CASE("a notice that the plan found to be finished is deleted or replaced, unless it has changed since") {
  Night night(20, {pod("orders", "web-b", 11)}, {{kGroupKey, announced(10, 40)}});
  night.plan.finished_notices = {{{"acme/shop", kGroupKey}, announced(10, 40)}};
  CHECK(night.changes() == Properties{{kGroupKey, announced(20, 50)}});
  night.approvals = {};
  CHECK(night.changes() == Properties{{kGroupKey, ""}});
  night.plan.finished_notices[0].value = announced(1, 31);
  CHECK(night.changes().empty());
}

TEST_CASE("a notice tells no owner of a removal that is not approved") {
  Night night(10, {pod("orders", "web-a", 1), pod("carts", "web-b", 1), pod("carts", "web-c", 1)});
  const Properties whole{{kGroupKey, announced(10, 40)}};
  night.approvals = night.approvals.with({night.member(2)}, Answer::kNone);
  CHECK(night.changes() == Properties{{"tidemark.notice:east:orders:web-*", announced(10, 40)},
                                      {"tidemark.notice:east:carts:web-b", announced(10, 40)}});
  SECTION("a keep hides the notice") { night.approvals = night.approvals.with_keeps({night.member(2)}); }
  SECTION("a suspect follows its group") { night.plan.groups[0].members[2].state = model::State::kSuspect; }
  CHECK(night.changes() == whole);
}

TEST_CASE("only a notice for its own topic covers a protected subscription") {
  Night night(40, {pod("orders-DLQ", "web-a", 1)}, {{kGroupKey, announced(10, 40)}});
  night.plan.groups[0].members[0].cautions = {Risk::kDeadLetter};
  CHECK(night.changes() == Properties{{"tidemark.notice:east:orders-DLQ:web-*", announced(40, 70)}});
}

TEST_CASE("nothing is announced or due without the member's history or the cluster's name") {
  Night night(40, {pod("orders", "web-a", 1)}, {{kGroupKey, announced(10, 40)}});
  SECTION("idle") {
    night.plan.groups[0].members[0].leftover_since_ms.reset();
    CHECK(night.statuses() == Statuses{NoticeStatus::kNotReady});
  }
  SECTION("tenant admin") {
    night.policies.defaults.cluster.clear();
    night.policies.namespaces["acme/shop"].replication_clusters = {"east"};
    CHECK(night.statuses() == Statuses{NoticeStatus::kDue});
    night.policies.namespaces["acme/shop"].replication_clusters = {"east", "west"};
    CHECK(night.statuses() == Statuses{NoticeStatus::kUnread});
  }
  CHECK(night.changes().empty());
}

TEST_CASE("a notice's key has no character that pulsar-admin changes, and a bounded length") {
  Night night(10, {pod("a:b*-partition-3", "x", 1)});
  PlannedRemoval& member = night.plan.groups[0].members[0];
  member.notice_scope = model::NoticeScope::kTopic;
  member.group = "my job=1,2:*" + std::string(9000, 'z');
  CHECK(night.changes().begin()->first == "tidemark.notice:east:a?b?:my?job?1?2:*" + std::string(188, 'z'));
}

}  // namespace notice_schedule_test
