// A pattern never selects a subscription whose application may still be running.
#include <chrono>
#include <optional>
#include <string>

#include "plan/planner.h"
#include "support/catch.h"
#include "unit/builders/scanned_topics.h"
#include "unit/detector/forecast/test_cluster.h"

namespace recent_use_test {

using namespace tidemark;
using namespace tidemark::testing;
using forecast_test::TestCluster;
using plan::SkipReason;

namespace {

const std::string kRunning = "web-6tqg7r5tvm-x2k4p";

// One scan of a cluster, and the plan for a pattern. An empty pattern makes the default plan.
struct PatternPlan {
  PatternPlan(TestCluster& cluster, const std::string& pattern, const EditTopic& edit = {})
      : evaluation(scan_edited(cluster, edit)) {
    plan::Request request{.skips_in_use = false};
    if (!pattern.empty()) request.selection.names.add(pattern);
    decision = plan::decide(cluster.snapshot, evaluation, request);
  }

  // Fails unless exactly one subscription is skipped.
  const plan::Skip& only_skip() const {
    REQUIRE(decision.skipped.size() == 1);
    CHECK(decision.skipped[0].name == kRunning);
    return decision.skipped[0].skip.value();
  }

  Evaluated evaluation;
  plan::Decision decision;
};

}  // namespace

TEST_CASE("every kind of pattern skips a subscription that was just used or is ok") {
  const std::string pattern = GENERATE("web-*", "web-{id}", "web-6tqg7r5tvm-?????", "[w]eb*");
  TestCluster cluster;
  cluster.topics = {held_by(stopped("web-6tqg7r5tvm-blgsd", 20), "orders", 3)};
  cluster.topics[0].other_cursors.push_back(GENERATE(left(kRunning, 1, 5 * kMinute), left(kRunning, 0, 10 * kHour)));
  const PatternPlan planned(cluster, pattern);
  REQUIRE(planned.decision.listed.size() == 1);
  CHECK(planned.decision.listed[0].name == "web-6tqg7r5tvm-blgsd");
  CHECK(planned.only_skip().reason == SkipReason::kRecentlyUsed);
}

TEST_CASE("a pattern lists a subscription only after an idle hour or a shorter detect.abandoned_after") {
  struct Row {
    int idle_minutes = 0;
    Duration abandoned_after = std::chrono::days{8};
    bool is_listed = false;
  };
  constexpr Duration kShort = std::chrono::minutes{30};
  for (const Row& row : {Row{.idle_minutes = 55}, Row{.idle_minutes = 65, .is_listed = true},
                         Row{.idle_minutes = 25, .abandoned_after = kShort},
                         Row{.idle_minutes = 35, .abandoned_after = kShort, .is_listed = true}}) {
    CAPTURE(row.idle_minutes);
    TestCluster cluster;
    cluster.thresholds.abandoned_after = row.abandoned_after;
    cluster.topics = {held_by(left(kRunning, 1, row.idle_minutes * kMinute), "orders", 3)};
    const PatternPlan planned(cluster, "web-*");
    CHECK(planned.decision.listed.size() == (row.is_listed ? 1U : 0U));
    if (!row.is_listed) CHECK(planned.only_skip().reason == SkipReason::kRecentlyUsed);
  }
}

TEST_CASE("a pattern waits for an hour after a topic load has erased the last use") {
  TestCluster cluster;
  cluster.topics = {held_by({kRunning, 20}, "orders", 3)};
  SECTION("5 minutes after the load") {
    cluster.loaded_ms = kStart - 5 * kMinute;
    const PatternPlan planned(cluster, "web-*");
    CHECK(planned.decision.listed.empty());
    CHECK(planned.only_skip().reason == SkipReason::kRecentlyUsed);
  }
  SECTION("65 minutes after the load") {
    cluster.loaded_ms = kStart - 65 * kMinute;
    const PatternPlan planned(cluster, "web-*");
    CHECK(planned.decision.listed.size() == 1);
    CHECK(planned.decision.skipped.empty());
  }
}

TEST_CASE("use on one partition skips the subscription on all, and the reason names that partition") {
  const std::string pattern = GENERATE("web-*", "");
  TestCluster cluster;
  cluster.topics = {
      held_by(stopped(kRunning, 20), "parts-partition-0", 3),
      held_by(GENERATE(left(kRunning, 1, 5 * kMinute), left(kRunning, 0, 10 * kHour)), "parts-partition-1", 3)};
  cluster.topics[1].stored_days = 1;
  const PatternPlan planned(cluster, pattern);
  CHECK(planned.decision.listed.empty());
  CHECK(planned.decision.frees.bytes == 0);
  CHECK(planned.only_skip().reason == (pattern.empty() ? SkipReason::kInUse : SkipReason::kRecentlyUsed));
  CHECK(planned.only_skip().text.find("partition-1") != std::string::npos);
}

TEST_CASE("a pattern skips a subscription whose last use or position was not read") {
  TestCluster cluster;
  cluster.topics = {held_by({kRunning, 1}, "orders", 3)};
  EditTopic edit;
  SECTION("the topic's stats are missing") {
    edit = [](model::TopicView& topic) { topic.stats_at_ms = topic.cursors.at(0).stats_at_ms = std::nullopt; };
  }
  SECTION("the position is only a lower bound") {
    edit = [](model::TopicView& topic) { topic.cursors.at(0).position_is_lower_bound = true; };
  }
  const PatternPlan planned(cluster, "web-*", edit);
  CHECK(planned.decision.listed.empty());
  CHECK(planned.only_skip().reason == SkipReason::kUnread);
}

TEST_CASE("an exact name without a topic skips a namesake that was just used") {
  TestCluster cluster;
  cluster.topics = {held_by(stopped(kRunning, 20), "orders", 3), held_by(left(kRunning, 1, kMinute), "payments", 3)};
  const PatternPlan planned(cluster, kRunning);
  REQUIRE(planned.decision.listed.size() == 1);
  CHECK(planned.decision.listed[0].topic == "persistent://acme/orders/orders");
  CHECK(planned.only_skip().reason == SkipReason::kRecentlyUsed);
}

}  // namespace recent_use_test
