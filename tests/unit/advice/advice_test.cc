// The next steps and the bars, as values. By default, two disks of 100 GB are 86% full, and a topic adds 3 GB per day
// to each.
#include "advice/advice.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "advice/action.h"
#include "advice/usage/usage.h"
#include "detector/compaction/removal_outcome.h"
#include "model/cause.h"
#include "model/names.h"
#include "model/results/totals.h"
#include "support/catch.h"
#include "unit/advice/advised_scan.h"
#include "unit/detector/forecast/test_cluster.h"
#include "unit/detector/rules/full_bookie.h"

namespace advice_test {

using forecast_test::LeakingCluster;
using forecast_test::retention;

namespace {

// Returns a topic on which three pods have left their subscriptions. The last one is too young to be a leak.
TestTopic leaking_group(double oldest_days, double youngest_days) {
  return {.stored_days = oldest_days,
          .backlog_days = {},
          .other_cursors = {{.name = "web-6tqg7r5tvm-blgsd", .backlog_days = oldest_days},
                            {.name = "web-6tqg7r5tvm-x2k9p", .backlog_days = oldest_days - 1},
                            {.name = "web-7f9c8d6b5d-m4wzq", .backlog_days = youngest_days}}};
}

}  // namespace

TEST_CASE("the step for a leak has the outcome of its removal") {
  LeakingCluster cluster;
  const AdvisedScan scan(cluster);
  const Action& step = scan.result.actions.at(0);
  CHECK(step.data == Cause::kLeak);
  CHECK(step.remedy.effect == Effect::kRemoves);
  CHECK(step.benefit == Benefit::kEndsRisk);
  CHECK(step.is_reliable);
  const detector::RemovalOutcome& outcome = step.outcome.value();
  CHECK(outcome.freed.bytes == 60 * kGb);
  CHECK(step.frees_bytes == outcome.freed.disk_bytes);
  CHECK(std::round(100 * outcome.fullest.usage_after) == 26);
  CHECK(std::round(100 * step.disk_after.value().usage) == 26);
}

TEST_CASE("a step promises no disk usage if the compaction threshold may keep its data") {
  LeakingCluster cluster;
  for (model::BookieView& bookie : cluster.snapshot.bookies) bookie.compaction.major_threshold = 0.2;
  const AdvisedScan scan(cluster);
  const Action step = scan.steps_for(Category::kNoConsumer).at(0);
  CHECK(step.outcome.value().obstacle == detector::Obstacle::kThresholdMaySkip);
  CHECK_FALSE(step.is_reliable);
  CHECK_FALSE(step.disk_after);
  CHECK(std::ranges::count(scan.result.actions, Benefit::kAddsSpace, &Action::benefit) == 1);
}

TEST_CASE("a removal is not enough if the fullest bookie may keep its data") {
  LeakingCluster cluster;
  cluster.usage = 0.78;
  cluster.imbalance = 0.12;
  const AdvisedScan scan(cluster);
  const Action step = scan.steps_for(Category::kNoConsumer).at(0);
  CHECK(step.outcome.value().obstacle == detector::Obstacle::kUnevenData);
  CHECK_FALSE(step.is_reliable);
  CHECK_FALSE(step.disk_after);
  CHECK(std::ranges::count(scan.result.actions, Benefit::kAddsSpace, &Action::benefit) == 1);
}

TEST_CASE("a leaking group gets one step") {
  LeakingCluster cluster;
  Cause cause = Cause::kLeak;
  std::int64_t freed_bytes = 0;
  SECTION("the default plan ends the risk") {
    cluster.topics = {leaking_group(20, 1)};
    freed_bytes = 57 * kGb;
  }
  SECTION("no disk has a warning") {
    cluster.topics = {leaking_group(10, 7)};
    cluster.topics[0].gb_per_day = 0.6;
    cluster.usage = 0.1;
    freed_bytes = 18 * kGb / 10;
  }
  SECTION("only the removal of the idle member ends the risk") {
    cluster.topics = {leaking_group(10, 7)};
    cause = Cause::kIdle;
    freed_bytes = 30 * kGb;
  }
  const std::vector<Action> steps = AdvisedScan(cluster).steps_for(Category::kNoConsumer);
  REQUIRE(steps.size() == 1);
  CHECK(steps[0].data == cause);
  CHECK(steps[0].remedy.effect == Effect::kRemoves);
  CHECK(steps[0].outcome.value().freed.bytes == freed_bytes);
}

// Two steps that select the same subscription would name it twice, or count its backlog twice.
TEST_CASE("no two steps select the same subscription") {
  LeakingCluster cluster;
  cluster.usage = GENERATE(0.7, 0.86);
  cluster.topics = {leaking_group(10, GENERATE(1.0, 7.0)),
                    {.name = "reports", .gb_per_day = GENERATE(1.0, 4.0), .stored_days = 6, .backlog_days = 6}};
  if (GENERATE(false, true)) cluster.topics[0].other_cursors.push_back({.name = "audit", .backlog_days = 7});
  const AdvisedScan scan(cluster);

  std::set<std::string> named_by_earlier_steps;
  std::int64_t freed_bytes = 0;
  for (const Action& step : scan.steps_for(Category::kNoConsumer)) {
    for (const std::string& group : std::set(step.named_groups.begin(), step.named_groups.end()))
      CHECK(named_by_earlier_steps.insert(group).second);
    if (step.outcome) freed_bytes += step.outcome->freed.bytes;
  }
  CHECK(freed_bytes > 0);
  CHECK(freed_bytes <= scan.evaluation.storage.stored.backlog());
}

TEST_CASE("the bars equal the sums of the stored bytes by category") {
  LeakingCluster cluster;
  const auto compact = [](model::CursorView& cursor) { cursor.kind = model::CursorKind::kCompaction; };
  cluster.topics = {
      leaking_group(10, 2),
      {.name = "events-partition-0", .gb_per_day = 0.6, .set_policies = retention({.days = 5})},
      {.name = "events-partition-1", .stored_days = 2, .backlog_days = 2, .set_policies = retention({.days = 5})},
      {.name = "archive", .gb_per_day = 0.3, .backlog_days = {}, .set_policies = retention({.days = 30})},
      {.name = "slow", .gb_per_day = 0.6, .backlog_days = 10, .consumed_share = 0.5},
      {.name = "table", .gb_per_day = 0.3, .edit_cursor = compact}};
  const AdvisedScan scan(cluster);

  const results::TopicTotals& totals = scan.evaluation.totals().topics;
  std::map<Category, std::int64_t> expected;
  for (const auto& [category, bytes] : scan.evaluation.storage.stored.by_category())
    expected[category] = totals.disk_bytes_of(bytes);
  expected[Category::kOther] = scan.evaluation.storage.disks.value().remainder_bytes.value();
  REQUIRE(expected.size() == 6);

  const std::vector<advice::UsageBar> bars = sum_by_category(scan.result.usage);
  CHECK(bars.size() == expected.size());
  for (const advice::UsageBar& bar : bars) {
    INFO(descriptor_of(bar.category).label);
    // The expected sizes assume the mean share of entry headers, which differs between the topics.
    CHECK(forecast_test::is_about(static_cast<double>(bar.disk_bytes), static_cast<double>(expected[bar.category]),
                                  /*tolerance=*/1e-4));
  }
  CHECK(std::abs(scan.result.usage.total_disk_bytes - scan.evaluation.storage.disks.value().used_bytes) < 10);
}

TEST_CASE("a topic compaction below its threshold gets a step and a date") {
  LeakingCluster cluster;
  cluster.topics[0].set_policies = [](model::NamespaceView& ns) { ns.compaction_threshold_bytes = 100 * kGb; };
  cluster.topics[0].edit_cursor = [](model::CursorView& cursor) {
    cursor.name = "__compaction";
    cursor.kind = model::CursorKind::kCompaction;
  };
  const AdvisedScan scan(cluster);
  CHECK(forecast_test::is_about(forecast_test::days_left(scan.evaluation), 3));
  const std::vector<Action> steps = scan.steps_for(Category::kCompacted);
  REQUIRE(steps.size() == 1);
  CHECK(steps[0].data == Cause::kAwaitingCompaction);
  CHECK(steps[0].is_essential);
  CHECK(steps[0].held_bytes >= 120 * kGb);
  CHECK_FALSE(steps[0].remedy.command.empty());
}

}  // namespace advice_test
