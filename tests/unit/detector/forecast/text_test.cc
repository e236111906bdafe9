// The sentences and caveats of a forecast.
#include "detector/forecast/forecast_text.h"
#include "unit/detector/forecast/test_cluster.h"

namespace forecast_test {

TEST_CASE("if other files use most of a disk, the text keeps the doubt and drops the reassurance") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}, .set_policies = retention({.days = 1})}};
  const auto evaluation = cluster.scan();
  CHECK(detector::outlook_text(cluster.snapshot, evaluation, evaluation.disks.at(0)) ==
        "It is unknown when it will be full. The growth rate is unknown for 97% of the stored data.");
}

TEST_CASE("if a topic's growth is unknown, a distant disk-full date is omitted and a near one gets a caveat") {
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 0.1}, {.name = "archive", .stored_days = 60, .backlog_days = 60}};
  cluster.topics[1].edit_ledger = [](model::Ledger& ledger) { ledger.offloaded = ledger.id < 240; };
  const auto distant = cluster.scan();
  CHECK(days_left(distant) == kNever);
  CHECK(distant.disks.at(0).caveat == results::Caveat::kUnknownGrowth);

  cluster.topics[0].gb_per_day = 1;
  const auto near = cluster.scan(0.001);
  CHECK(is_about(days_left(near), 9));
  CHECK(says(near, "disk_full_forecast", "may fill sooner"));
}

// In the default TestCluster, the unconsumed backlog of 'crm-sync' adds 3 GB per day to each 100 GB disk.
TEST_CASE("disk_growth_flat_traffic names the responsible subscription at once, and resolves after its removal") {
  TestCluster cluster;
  const auto first = cluster.scan();
  CHECK(severity_of(first, "disk_growth_flat_traffic") == Severity::kWarning);
  CHECK(says(first, "disk_growth_flat_traffic", "3.0% per day because of the backlog of 'crm-sync' in acme/orders."));
  CHECK(first.cursors.at(0).growth_bytes_per_day == 3 * kGb);

  // Remove the subscription, and scan again 0.001 days later.
  cluster.topics[0].backlog_days.reset();
  const auto after = cluster.scan(0.001);
  CHECK(findings_of(after, "disk_growth_flat_traffic").empty());
  CHECK(days_left(after) == kNever);
}

TEST_CASE("the forecast for a disk above its 95% limit says that the bookie is read-only now") {
  TestCluster cluster;
  cluster.usage = 0.96;
  CHECK(says(cluster.scan(), "disk_full_forecast", "At the current traffic, read-only now."));
}

// The backlog of 'crm-sync' is too young to be sure of. The unlimited retention of 'archive' fills the disks anyway.
TEST_CASE("a forecast states its condition only if that changes the time left") {
  const auto outlook = [](double backlog_gb_per_day, double retained_gb_per_day) {
    TestCluster cluster;
    cluster.topics = {{.gb_per_day = backlog_gb_per_day, .stored_days = 6, .backlog_days = 6},
                      {.name = "archive",
                       .gb_per_day = retained_gb_per_day,
                       .backlog_days = {},
                       .set_policies = unlimited_retention()}};
    const Evaluated evaluation = cluster.scan();
    return detector::outlook_text(cluster.snapshot, evaluation, evaluation.disks.at(0));
  };
  CHECK(outlook(0.1, 3.5) == "At the current traffic, read-only in about 2.5 days.");
  CHECK(outlook(3, 3) ==
        "If 'crm-sync' does not return, read-only in about 36 hours. Otherwise, it still fills in about 3 days.");
}

TEST_CASE("a disk is called safe only if nearly all growth is known, or it is less than half full") {
  TestCluster cluster;
  // The topic keeps 60 GB on each disk of 100 GB.
  cluster.topics = {{.backlog_days = {}, .set_policies = retention({.days = 20})}};
  const auto is_safe_at = [&](double usage) {
    cluster.usage = usage;
    const Evaluated evaluation = cluster.scan();
    const bool is_safe = detector::disks_are_safe_for_now(evaluation);
    if (!is_safe) CHECK(evaluation.disks.at(0).caveat != results::Caveat::kNone);
    return is_safe;
  };
  SECTION("5% is other data") { CHECK(is_safe_at(0.63)); }
  SECTION("20% is other data") { CHECK_FALSE(is_safe_at(0.75)); }
  SECTION("most is other data, on an empty disk") {
    cluster.topics[0].gb_per_day = 0.1;
    CHECK(is_safe_at(0.45));
  }
  SECTION("8% is other data, which is as much as the free space") {
    cluster.topics[0].gb_per_day = 4;
    CHECK_FALSE(is_safe_at(0.87));
  }
  SECTION("retention stops the growth three points below the limit") {
    cluster.topics[0] = {.gb_per_day = 4, .backlog_days = {}, .set_policies = retention({.gb = 90})};
    CHECK_FALSE(is_safe_at(0.81));
  }
}

// The topic is six hours old. At its traffic, the disks would fill in three days.
TEST_CASE("traffic that is too new to extrapolate keeps the doubt") {
  TestCluster cluster;
  cluster.usage = 0.5;
  cluster.topics = {{.gb_per_day = 15, .stored_days = 0.25, .backlog_days = {}, .set_policies = unlimited_retention()},
                    {.name = "events", .gb_per_day = 2.3, .backlog_days = {}, .set_policies = retention({.days = 20})}};
  cluster.topic.metadata_created_ms = kStart - 6 * kHour;
  const Evaluated evaluation = cluster.scan();
  CHECK(days_left(evaluation) == kNever);
  CHECK(evaluation.disks.at(0).caveat == results::Caveat::kShortHistory);
  CHECK_FALSE(detector::disks_are_safe_for_now(evaluation));
}

TEST_CASE("an earlier date is added with its assumption") {
  TestCluster cluster;
  const Evaluated evaluation = cluster.scan();
  results::DiskForecast disk = evaluation.disks.at(0);
  disk.assumption = results::Assumption::kRiseContinues;
  disk.full_ms = kStart + 6 * kDay;
  disk.caveat = results::Caveat::kEarlierDate;
  CHECK(detector::outlook_text(cluster.snapshot, evaluation, disk)
            .ends_with("6 days. At the current traffic, it fills in about 3 days."));
}

TEST_CASE("no date beyond the horizon is given") {
  CHECK(is_about(days_left_with({.gb_per_day = 0.36}), 25));
  CHECK(days_left_with({.gb_per_day = 0.25}) == kNever);
}

TEST_CASE("time_left_text rounds to minutes, hours, half days or days") {
  using namespace std::chrono_literals;
  CHECK(detector::time_left_text(-1h) == "now");
  CHECK(detector::time_left_text(45min) == "in about 45 minutes");
  CHECK(detector::time_left_text(43h) == "in about 43 hours");
  CHECK(detector::time_left_text(58h) == "in about 2.5 days");
  CHECK(detector::time_left_text(95h) == "in about 4 days");
  CHECK(detector::time_left_text(250h) == "in about 10 days");
}

}  // namespace forecast_test
