// A disk's date and its one caveat.
#include "detector/forecast/outlook.h"

#include <chrono>
#include <cmath>
#include <vector>

#include "detector/forecast/forecast.h"
#include "model/cause.h"
#include "model/results/forecast.h"
#include "support/catch.h"
#include "support/evaluate.h"
#include "unit/builders/cluster_builder.h"
#include "unit/builders/times.h"
#include "unit/detector/forecast/test_cluster.h"
#include "unit/detector/rules/full_bookie.h"

namespace forecast_test {

// Each step adds a reason for a caveat to those of the steps before it.
TEST_CASE("a disk has only the most important of its caveats") {
  using results::Caveat;
  TestCluster cluster;
  cluster.topics[0].gb_per_day = 4.2;
  Evaluated evaluation = cluster.scan();
  results::DiskForecast& disk = evaluation.disks.at(0);
  const auto caveat = [&] {
    detector::choose_caveats(cluster.snapshot, evaluation);
    return disk.caveat;
  };
  CHECK(caveat() == Caveat::kNone);
  disk.optimistic_full_ms = kStart + 9 * kDay;
  CHECK(caveat() == Caveat::kFillsAnyway);
  disk.large_swing = 0.2;
  CHECK(caveat() == Caveat::kLargeSwing);
  disk.near_limit_ms = kStart + kDay;
  CHECK(caveat() == Caveat::kNearLimitSoon);
  disk.size_estimated = true;
  CHECK(caveat() == Caveat::kAssumedSize);
  evaluation.growth.unknown_bytes = 100.0 * kGb;
  CHECK(caveat() == Caveat::kUnknownGrowth);
  disk.full_ms = kStart + 6 * kDay;
  CHECK(caveat() == Caveat::kEarlierDate);
  disk.held_until_ms = kStart + kHour;
  CHECK(caveat() == Caveat::kHeldAlert);
  disk.usage_age = std::chrono::hours{1};
  CHECK(caveat() == Caveat::kOldReading);
}

// Other files add 2% per day, and the usage is 5% higher in the second half of each day.
TEST_CASE("detect.disk_min_history does not change the length of a day") {
  const auto forecast_with = [](std::chrono::days min_history) {
    TestCluster cluster;
    cluster.thresholds.disk_min_history = min_history;
    cluster.topics = {{.gb_per_day = 1, .backlog_days = {}, .set_policies = retention({.days = 20})}};
    const auto set_usage = [&](double day) {
      cluster.usage = 0.6 + 0.02 * day + (std::fmod(day, 1) >= 0.5 ? 0.05 : 0);
    };
    return cluster.watch(8, set_usage).disks.at(0);
  };
  const results::DiskForecast with_three = forecast_with(std::chrono::days{3});
  const results::DiskForecast with_six = forecast_with(std::chrono::days{6});
  CHECK(is_about(with_three.trend_per_day.value(), 0.02));
  REQUIRE(with_three.full_ms.has_value());
  CHECK(with_six.full_ms == with_three.full_ms);
  CHECK(with_six.trend_per_day == with_three.trend_per_day);
  CHECK(with_six.last_day_rise == with_three.last_day_rise.value());
}

// Each disk is 80% full. A leak adds 3% per day. Another topic writes 9% per day, and keeps its data for one day.
TEST_CASE("a bookie without isForceGCAllowWhenNoSpace grows at its write rate from diskUsageWarnThreshold on") {
  const TestTopic short_lived{
      .name = "events", .gb_per_day = 9, .stored_days = 1, .backlog_days = {}, .set_policies = retention({.days = 1})};
  std::vector<TestTopic> topics{{}, short_lived};
  const auto days_until = [&](double limit, const model::Compaction& settings) {
    TestCluster cluster;
    cluster.usage = 0.8;
    cluster.topics = topics;
    for (model::BookieView& view : cluster.snapshot.bookies) {
      view.usage_threshold = limit;
      view.compaction = settings;
    }
    return days_left(cluster.scan());
  };
  const model::Compaction forced{.forced_when_full = true};
  const auto days_if_stopped_at = [&](double usage) { return days_until(usage, forced) + (0.95 - usage) / 0.12; };
  constexpr double kTolerance = 0.01;

  CHECK(is_about(days_until(0.95, forced), 5));
  CHECK(is_about(days_until(0.95, {.forced_when_full = false}), days_if_stopped_at(0.9), kTolerance));
  CHECK(is_about(days_until(0.95, {}), days_if_stopped_at(0.9), kTolerance));
  CHECK(is_about(days_until(0.95, {.suspension_usage_ratio = 0.83}), days_if_stopped_at(0.83), kTolerance));
  CHECK(days_until(0.95, {}) < days_until(0.95, forced) - 1);

  // Without deleted data, a compaction makes no difference.
  topics.pop_back();
  CHECK(days_until(0.95, {}) == days_until(0.95, forced));
}

// The topic has 60 GB on each disk, which is 63% full.
TEST_CASE("a disk is not called safe if most of its data is a backlog without a finding") {
  TestCluster cluster;
  cluster.usage = 0.63;
  cluster.topics = {{.consumed_share = 1, .has_only_broker_stats = true}};
  cluster.topics[0].edit_cursor = [](model::CursorView& cursor) { cursor.mark_delete.reset(); };
  const Evaluated evaluation = cluster.scan();
  REQUIRE(evaluation.storage.stored[model::Cause::kActiveBacklog] == 60 * kGb);
  CHECK(days_left(evaluation) == kNever);
  CHECK(evaluation.disks.at(0).caveat == results::Caveat::kUnknownGrowth);
  CHECK_FALSE(detector::disks_are_safe_for_now(evaluation));
}

TEST_CASE("disk_growth_flat_traffic needs growth that fills the disks within 180 days") {
  const auto has_finding_with_days_left = [](double days) {
    TestCluster cluster;
    cluster.usage = 0.22;
    cluster.topics[0].gb_per_day = (95 - 22) / days;
    return !findings_of(cluster.scan(), "disk_growth_flat_traffic").empty();
  };
  CHECK(has_finding_with_days_left(170));
  CHECK_FALSE(has_finding_with_days_left(190));
  CHECK_FALSE(has_finding_with_days_left(500));
}

}  // namespace forecast_test
