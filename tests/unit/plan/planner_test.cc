// The planner's decisions, as values. A topic adds 3 GB per day.
#include "plan/planner.h"

#include <cstdint>
#include <string>
#include <vector>

#include "model/results/groups.h"
#include "plan/removable.h"
#include "support/catch.h"
#include "unit/builders/scanned_topics.h"
#include "unit/detector/forecast/test_cluster.h"

namespace planner_test {

using namespace tidemark;
using namespace tidemark::testing;
using forecast_test::LeakingCluster;
using forecast_test::TestCursor;
using plan::SkipReason;

namespace {

const std::string kTopic = "persistent://acme/orders/orders";

struct Planned {
  // The slowest subscription is always "gone", with a backlog of 20 days.
  explicit Planned(std::vector<TestCursor> others) {
    others.push_back(left("gone", 20, 20 * kDay));
    cluster.loaded_ms.reset();
    cluster.topics = {{.backlog_days = {}, .other_cursors = std::move(others)}};
    evaluation = cluster.scan();
  }

  plan::Decision by_default() const { return plan::decide(cluster.snapshot, evaluation, {}); }
  plan::Decision by_name(const std::string& glob, bool skips_in_use = true) const {
    plan::Request request{.selection = {.topics = {kTopic}}, .skips_in_use = skips_in_use};
    request.selection.names.add(glob);
    return plan::decide(cluster.snapshot, evaluation, request);
  }

  LeakingCluster cluster;
  Evaluated evaluation;
};

}  // namespace

TEST_CASE("a skipped subscription has a reason, and keeps its backlog out of the freed size") {
  TestCursor other = left("other", 10, 10 * kDay);
  SkipReason reason = SkipReason::kInUse;
  SECTION("a consumer is connected") {
    other.edit = [](model::CursorView& cursor) { cursor.consumers = 1; };
  }
  SECTION("a consumer has just left") {
    other = left("other", 10, 21 * kMinute);
    reason = SkipReason::kRecentlyUsed;
  }
  SECTION("it is kept") {
    other.edit = [](model::CursorView& cursor) { cursor.properties["tidemark.keep"] = "read once a year"; };
    reason = SkipReason::kKept;
  }
  const Planned planned({other});
  const plan::Decision decision = planned.by_name("*");
  REQUIRE(decision.listed.size() == 1);
  CHECK(decision.listed[0].name == "gone");
  REQUIRE(decision.skipped.size() == 1);
  CHECK(decision.skipped[0].skip.value().reason == reason);
  CHECK(decision.frees.bytes == 30 * kGb);
}

TEST_CASE("the default plan leaves out an idle subscription, and a name selects it") {
  const Planned planned({left("nightly", 2, 2 * kDay)});
  CHECK(describe(planned.by_default()) == "The plan lists 1 subscription, whose removal frees 54.0 GB.");
  CHECK(describe(planned.by_name("*")) == "The plan lists 2 subscriptions, whose removal frees 60.0 GB.");
  CHECK(describe(planned.by_name("nightly")) == "The plan lists 1 subscription, whose removal frees no space yet.");
}

TEST_CASE("only one topic and an exact name accept that a subscription may be in use") {
  const Planned planned({left("cart", 10, 21 * kMinute)});
  CHECK(describe(planned.by_name("cart")) ==
        "The plan would be empty now. The plan skips 1 subscription (possibly used recently).");
  CHECK(planned.by_name("car*", /*skips_in_use=*/false).listed.empty());
  CHECK(planned.by_name("cart", /*skips_in_use=*/false).listed.at(0).may_be_in_use);
}

TEST_CASE("a subscription that could not be read is not said to be skipped, because the command reads again") {
  const plan::Decision decision{.skipped = {{.skip = plan::Skip{SkipReason::kUnread, ""}}}};
  CHECK(describe(decision) ==
        "The plan would be empty now. Tidemark could not read the position or the stats of 1 subscription, which "
        "a later plan may list.");
}

TEST_CASE("a live check can only skip more") {
  const Planned planned({left("old", 10, 10 * kDay)});
  const auto refuse_old = [](const results::Subscription& one, auto /*partitions*/) -> std::string {
    return one.cursor == "old" ? "the lookup failed" : "";
  };
  const plan::Decision decision =
      plan::decide(planned.cluster.snapshot, planned.evaluation, {.live_check = refuse_old});
  CHECK(decision.skipped.at(0).skip.value().reason == SkipReason::kFailedCheck);
  CHECK(decision.frees.bytes == 30 * kGb);
  CHECK(planned.by_default().frees.bytes == 60 * kGb);
}

TEST_CASE("a row has a freed size only if a plan for its name lists it") {
  const Planned planned({left("cart", 10, 21 * kMinute), left("nightly", 2, 2 * kDay)});
  const plan::Removable removable(planned.cluster.snapshot, planned.evaluation);
  const auto row = [&](const std::string& name) {
    return removable.single(planned.evaluation.find_subscription(kTopic, name).value());
  };
  CHECK((row("gone").listed == 1 && row("gone").frees_bytes() == 30 * kGb));
  CHECK((row("nightly").listed == 0 && row("nightly").frees_bytes() == 0));
  CHECK_FALSE(row("cart").frees);
}

TEST_CASE("every filter finds a topic with a slash in its name in both of its namespaces") {
  const std::string topic = "persistent://acme/shop/eu/orders-partition-1";
  for (const std::string ns : {"acme/shop", "acme/shop/eu", "acme/sho", "acme/shop/us"}) {
    const bool expected = ns == "acme/shop" || ns == "acme/shop/eu";
    CHECK(results::Filter{.ns = ns}.matches_topic(topic) == expected);
    CHECK(model::Selection{.namespaces = {ns}}.contains({topic, "s"}) == expected);
  }
}

}  // namespace planner_test
