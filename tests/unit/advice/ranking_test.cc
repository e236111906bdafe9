// The order of the next steps, and which of them a shortened list shows.
#include <algorithm>
#include <vector>

#include "support/catch.h"
#include "unit/advice/advised_scan.h"

namespace advice_test {

TEST_CASE("a small leak comes before retained data only while the disks have room") {
  SECTION("full in 75 days") {
    FilledCluster cluster(0.2, {archive(2), small_leak()});
    CHECK(AdvisedScan(cluster).causes() == Causes{"no_consumer", "retention"});
  }
  SECTION("full in 28 days") {
    FilledCluster cluster(0.4, {archive(2), small_leak()});
    CHECK(AdvisedScan(cluster).causes() == Causes{"retention", "capacity", "no_consumer"});
  }
}

TEST_CASE("a removal that would not help a filling disk is not essential") {
  FilledCluster cluster(0.91, {archive(2), small_leak()});
  const AdvisedScan scan(cluster);
  CHECK(scan.essential_causes() == Causes{"retention", "capacity"});
  CHECK(scan.only_step("no_consumer").benefit == Benefit::kSmall);
}

TEST_CASE("a removal that frees enough space comes before larger retained data") {
  FilledCluster cluster(0.88, {archive(1.1), held_by(stopped("export", 20), "orders", 0.9)});
  const AdvisedScan scan(cluster);
  CHECK(scan.causes() == Causes{"no_consumer", "retention"});
  CHECK(scan.step(0).held_bytes < scan.step(1).held_bytes);
  // The retained data still fills the disks within 30 days.
  CHECK_FALSE(scan.step(0).leaves_no_risk);
  CHECK(scan.essential_causes() == scan.causes());
}

TEST_CASE("the step for an idle subscription is not essential if the abandoned ones free enough") {
  FilledCluster cluster(0.88,
                        {held_by(stopped("export", 20), "orders", 1.8), held_by(stopped("weekly", 4), "books", 1)});
  // With this setting, the disks' date does not depend on the idle backlog.
  for (model::BookieView& view : cluster.snapshot.bookies) view.compaction.forced_when_full = false;
  const AdvisedScan scan(cluster);
  REQUIRE_FALSE(scan.evaluation.disks.at(0).is_conditional);
  CHECK(scan.causes() == Causes{"no_consumer", "idle"});
  CHECK(scan.essential_causes() == Causes{"no_consumer"});
}

TEST_CASE("the step for an idle subscription stays essential if the disks' date depends on its backlog") {
  FilledCluster cluster(0.88,
                        {held_by(stopped("export", 20), "orders", 1.8), held_by(stopped("weekly", 4), "books", 1.5)});
  const AdvisedScan scan(cluster);
  REQUIRE(scan.evaluation.disks.at(0).is_conditional);
  CHECK(scan.essential_causes() == Causes{"no_consumer", "idle"});
}

TEST_CASE("a disk warning adds the step for more space if only a repair could end the risk") {
  FilledCluster cluster(0.88, {archive(2)});
  cluster.topic.last_offload_failed = true;
  const AdvisedScan scan(cluster);
  CHECK(scan.essential_causes() == Causes{"offload", "capacity"});
  CHECK(scan.step(0).benefit == Benefit::kEndsRisk);
  CHECK_FALSE(scan.step(0).outcome);
}

TEST_CASE("a cause below five percent has no bar of its own among the main bars") {
  const double gb_per_day = GENERATE(0.3, 1.0);  // 2% and 7% of the data
  TestTopic retained = archive(gb_per_day);
  retained.stored_days = 3;
  FilledCluster cluster(0.8, {held_by(stopped("export", 20), "orders", 1.85), retained});
  const AdvisedScan scan(cluster);
  const auto has_retention = [](const std::vector<advice::UsageBar>& bars) {
    return std::ranges::count(bars, Category::kRetention, &advice::UsageBar::category) == 1;
  };
  CHECK(has_retention(sum_by_category(scan.result.usage)));
  CHECK(has_retention(main_usage_bars(scan.result.usage)) == (gb_per_day == 1.0));
}

}  // namespace advice_test
