// Tests the disk findings of an instance that monitors only some topics: shard 0, one with a namespace list, or
// one at its memory limit.
#include "detector/forecast/forecast_text.h"
#include "unit/detector/forecast/test_cluster.h"

namespace forecast_test {
namespace {

// Returns a cluster whose only monitored topic has a constant size. Runs the calling test for each kind of instance.
TestCluster partly_monitored_cluster() {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}, .set_policies = retention({.days = 1})}};
  const std::string kind = GENERATE("shard", "namespace list", "untracked topics", "untracked subscriptions");
  if (kind == "shard") cluster.snapshot.shard.count = 2;
  if (kind == "namespace list") cluster.snapshot.filtered = true;
  if (kind == "untracked topics") cluster.snapshot.untracked.topics = 1;
  if (kind == "untracked subscriptions") cluster.snapshot.untracked.subscriptions = 1;
  return cluster;
}

// Gives both disks `days` of hourly samples from Prometheus, which rise by `per_day` up to the present usage.
void restore_disk_history(TestCluster& cluster, int days, double per_day) {
  history::Backfill backfill;
  history::TrendBackfill& trends = backfill.trends.emplace();
  for (const model::BookieView& view : cluster.snapshot.bookies) {
    for (int hours_ago = 24 * days; hours_ago > 0; --hours_ago) {
      const double usage = cluster.usage - per_day * hours_ago / 24;
      trends.disks[view.name]["_data"].push_back({kStart - hours_ago * kHour, std::llround(usage * 1e6)});
    }
  }
  cluster.history.set_backfill(std::move(backfill));
}

}  // namespace

TEST_CASE("growth in unmonitored topics gives a date after two days, and a flat-traffic warning after a week") {
  TestCluster cluster = partly_monitored_cluster();
  const double days = GENERATE(2.25, 7.25);
  const Evaluated evaluation = cluster.watch(days, [&](double day) { cluster.usage = 0.5 + 0.03 * day; });
  CHECK(is_about(days_left(evaluation), 15 - days));
  CHECK_FALSE(detail_of<double>(findings_of(evaluation, "disk_full_forecast").at(0), "unexplained_percent_per_day"));
  CHECK(cause(findings_of(evaluation, "disk_growth_flat_traffic")) == (days > 7 ? "unattributed" : ""));
  if (days > 7) CHECK(severity_of(evaluation, "disk_growth_flat_traffic") == Severity::kWarning);
}

TEST_CASE("a ledger disk of unknown size counts toward the flat-traffic warning") {
  TestCluster cluster = partly_monitored_cluster();
  cluster.snapshot.bookies.front().capacity_bytes.reset();
  const bool has_other_size = GENERATE(true, false);
  if (!has_other_size) cluster.snapshot.bookies.back().capacity_bytes.reset();
  // Only the first of the two ledger disks grows, by 3% per day.
  const Evaluated evaluation = cluster.watch(7.25, [&](double day) {
    cluster.imbalance = 0.015 * day;
    cluster.usage = 0.5 + cluster.imbalance;
    for (model::BookieView& view : cluster.snapshot.bookies) view.index_usage_ratio["index:_index"] = 0.1;
  });
  CHECK(is_about(evaluation.extra_growth.lasting_usage_per_day, 0.015));
  CHECK(cause(findings_of(evaluation, "disk_growth_flat_traffic")) == "unattributed");
}

TEST_CASE("with restored disk history, the first poll pages for growth in unmonitored topics") {
  TestCluster cluster = partly_monitored_cluster();
  cluster.usage = 0.86;
  restore_disk_history(cluster, /*days=*/8, /*per_day=*/0.04);
  const Evaluated evaluation = cluster.scan();
  CHECK(is_about(days_left(evaluation), (0.95 - 0.86) / 0.04));
  CHECK(severity_of(evaluation) == Severity::kCritical);
  CHECK(severity_of(evaluation, "disk_growth_flat_traffic") == Severity::kWarning);
}

TEST_CASE("growth in the monitored topics is not counted twice, and keeps its cause") {
  TestCluster cluster = partly_monitored_cluster();
  const bool is_leak = GENERATE(true, false);
  cluster.topics = {{.gb_per_day = 3}};
  if (!is_leak) cluster.topics = {{.gb_per_day = 3, .backlog_days = {}, .set_policies = unlimited_retention()}};
  cluster.usage = 0.7;
  restore_disk_history(cluster, /*days=*/8, /*per_day=*/0.033);
  const Evaluated evaluation = cluster.scan();
  CHECK(is_about(days_left(evaluation), (0.95 - 0.7) / 0.033));
  CHECK(cause(findings_of(evaluation, "disk_growth_flat_traffic")) == (is_leak ? "pinned" : "retention"));
}

TEST_CASE("without disk history, the monitored topics give a date only if it is a warning") {
  TestCluster cluster = partly_monitored_cluster();
  cluster.topics = {{.gb_per_day = 3}};
  SECTION("20 days") {
    cluster.usage = 0.35;
    const Evaluated evaluation = cluster.scan();
    const results::DiskForecast& disk = evaluation.disks.at(0);
    CHECK_FALSE(disk.full_ms);
    CHECK_FALSE(disk.is_known());
    CHECK(detector::outlook_text(cluster.snapshot, evaluation, disk) == "There is not enough history for a forecast.");
  }
  SECTION("5 days") {
    cluster.usage = 0.8;
    const Evaluated evaluation = cluster.scan();
    CHECK(is_about(days_left(evaluation), 5));
    CHECK(says(evaluation, "disk_full_forecast", "Without more disk history"));
  }
}

TEST_CASE("a disk near its limit pages, whether or not the growth of the unmonitored topics is known") {
  TestCluster cluster = partly_monitored_cluster();
  cluster.usage = 0.91;
  const bool has_history = GENERATE(false, true);
  if (has_history) restore_disk_history(cluster, /*days=*/3, /*per_day=*/0);
  const Evaluated evaluation = cluster.scan();
  CHECK(cause(findings_of(evaluation, "disk_full_forecast")) == "near_limit");
  CHECK(severity_of(evaluation) == Severity::kCritical);
  CHECK(says(evaluation, "disk_full_forecast", has_history ? "not forecast to fill" : "not enough history"));
}

TEST_CASE("a poll that reaches no broker does not say that a disk will not fill") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}, .set_policies = retention({.days = 1})}};
  restore_disk_history(cluster, /*days=*/3, /*per_day=*/0);
  const Evaluated evaluation = cluster.scan();
  const auto outlook = [&] { return detector::outlook_text(cluster.snapshot, evaluation, evaluation.disks.at(0)); };
  cluster.snapshot.reached_ms = cluster.snapshot.at_ms;
  CHECK(outlook() == "At the current traffic, it is not forecast to fill within 30 days.");
  cluster.snapshot.reached_ms = cluster.snapshot.at_ms - kHour;
  CHECK(outlook() == "It is unknown when it will be full.");
}

}  // namespace forecast_test
