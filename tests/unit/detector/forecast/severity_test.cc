// Tests the severity of disk_full_forecast. The bookies become read-only at 95% disk usage.
#include "unit/detector/forecast/test_cluster.h"

namespace forecast_test {

// Makes the bookies unreachable after the poll of day 0. They keep their last usage.
static void block_metrics_port(TestCluster& cluster) {
  for (auto& view : cluster.snapshot.bookies) {
    view.reachable = false;
    view.read_ms = kStart;
  }
}

TEST_CASE("bookies are sorted by their state, and then by the severity, date and room of their disks") {
  constexpr int kReadOnly = 0;
  constexpr int kWritable = 1;
  model::Snapshot snapshot;
  results::Evaluation evaluation;
  const auto add = [&](const char* name, int status, double usage, Severity severity, OptionalTime full_ms = {}) {
    model::BookieView& view = snapshot.bookies.emplace_back();
    results::DiskForecast& disk = evaluation.disks.emplace_back();
    view.name = disk.bookie = name;
    view.reachable = true;
    view.status = status;
    disk.limit = 0.95;
    disk.usage = usage;
    disk.severity = severity;
    disk.full_ms = full_ms;
  };
  snapshot.bookies.emplace_back().name = "unread";
  add("empty", kWritable, /*usage=*/0.1, Severity::kInfo);
  add("half-full", kWritable, /*usage=*/0.5, Severity::kInfo);
  add("growing", kWritable, /*usage=*/0.2, Severity::kInfo, /*full_ms=*/kStart + 2);
  add("drained", kReadOnly, /*usage=*/0.3, Severity::kInfo);
  add("warns", kWritable, /*usage=*/0.8, Severity::kWarning, /*full_ms=*/kStart + 1);
  add("pages", kWritable, /*usage=*/0.92, Severity::kCritical);
  add("full", kReadOnly, /*usage=*/0.96, Severity::kInfo);

  std::vector<std::string> names;
  for (const model::BookieView* view : detector::bookies_by_urgency(snapshot, evaluation)) names.push_back(view->name);
  CHECK(names ==
        std::vector<std::string>{"full", "pages", "warns", "drained", "growing", "half-full", "empty", "unread"});
}

TEST_CASE("a disk keeps its date and its page while its bookie is unreachable") {
  TestCluster cluster;
  cluster.usage = 0.89;
  const double days_at_last_read = days_left(cluster.scan());
  REQUIRE(is_about(days_at_last_read, 2));
  block_metrics_port(cluster);
  for (const double day : {5.0 / 1440, 1.0 / 24, 1.0, 3.0}) {
    const auto evaluation = cluster.scan(day);
    CHECK(severity_of(evaluation) == Severity::kCritical);
    CHECK(is_about(days_left(evaluation), std::max(0.0, days_at_last_read - day), /*tolerance=*/0.02));
    CHECK(says(evaluation, "disk_full_forecast", "3.0% per day"));
    CHECK(says(evaluation, "disk_full_forecast", "The usage was last read"));
  }
}

TEST_CASE("an unreachable bookie pages in time if it had a warning, and never if it had ample space") {
  TestCluster cluster;
  SECTION("nine days were left") {
    cluster.usage = 0.68;
    REQUIRE(severity_of(cluster.scan()) == Severity::kWarning);
    block_metrics_port(cluster);
    CHECK(severity_of(cluster.scan(5.5)) == Severity::kWarning);
    CHECK(severity_of(cluster.scan(6.5)) == Severity::kCritical);
  }
  SECTION("25 days were left") {
    cluster.usage = 0.2;
    cluster.scan();
    block_metrics_port(cluster);
    CHECK(severity_of(cluster.scan(100)) == Severity::kInfo);
  }
}

TEST_CASE("the disk of a stopped bookie does not go on filling") {
  TestCluster cluster;
  cluster.usage = 0.68;
  cluster.scan();
  model::BookieView& stopped = cluster.snapshot.bookies.front();
  stopped.reachable = false;
  stopped.refuses_connection = true;
  stopped.read_ms = kStart;
  const Evaluated evaluation = cluster.scan(6.5);
  REQUIRE(evaluation.disks.size() == 2);
  for (const results::DiskForecast& disk : evaluation.disks) CHECK(disk.severity != Severity::kCritical);
}

// A backlog of less than eight days may belong to a periodic job, so the summary also says "If ... does not return".
TEST_CASE("the severity of a forecast caused by a young backlog depends on its age and the days left") {
  struct Row {
    double backlog_days;
    double days_left;
    Severity severity;
  };
  const auto row =
      GENERATE(Row{.backlog_days = 6, .days_left = 7, .severity = Severity::kInfo},
               Row{.backlog_days = 6, .days_left = 4, .severity = Severity::kWarning},
               Row{.backlog_days = 7, .days_left = 2.5, .severity = Severity::kWarning},
               Row{.backlog_days = 7, .days_left = 0.9, .severity = Severity::kCritical},
               Row{.backlog_days = 3, .days_left = 1.9, .severity = Severity::kCritical},
               Row{.backlog_days = 0.5, .days_left = 2.3, .severity = Severity::kInfo},  // may be a nightly job
               Row{.backlog_days = 0.5, .days_left = 0.8, .severity = Severity::kWarning},
               Row{.backlog_days = 1, .days_left = 0.4, .severity = Severity::kCritical});
  INFO(row.backlog_days << " days old, " << row.days_left << " days left");
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 10, .stored_days = row.backlog_days, .backlog_days = row.backlog_days}};
  cluster.usage = 0.95 - row.days_left / 10;
  const auto evaluation = cluster.scan();
  CHECK(is_about(days_left(evaluation), row.days_left));
  CHECK(severity_of(evaluation) == row.severity);
  CHECK(says(evaluation, "disk_full_forecast", "If 'crm-sync' does not return, read-only in about"));
  CHECK(findings_of(evaluation, "disk_growth_flat_traffic").empty());
}

TEST_CASE("a page needs under three days left, and a usage within 20 points of the limit") {
  struct Row {
    double usage;
    double days_left;
    Severity severity;
  };
  const Row row = GENERATE(Row{0.62, 11, Severity::kInfo}, Row{0.62, 9.5, Severity::kWarning},
                           Row{0.85, 3.2, Severity::kWarning}, Row{0.85, 2.9, Severity::kCritical},
                           Row{0.76, 2, Severity::kCritical}, Row{0.74, 2, Severity::kWarning});
  INFO(row.usage << " used, " << row.days_left << " days left");
  TestCluster cluster;
  cluster.usage = row.usage;
  cluster.topics[0].gb_per_day = 100 * (0.95 - row.usage) / row.days_left;
  CHECK(severity_of(cluster.scan()) == row.severity);
}

// The topics say that the disks, which end at 88%, gain 3% per day.
TEST_CASE("a projection pages only if the last day's rise agrees") {
  TestCluster cluster;
  const auto severity_with_rise = [&](double per_day) {
    cluster.watch(4, [&](double day) {
      cluster.topics[0].gb_per_day = day < 4 ? 0.1 : 3;
      cluster.usage = 0.88 + per_day * (day - 4);
    });
    return severity_of(cluster.scan(4.01));
  };
  SECTION("it agrees") { CHECK(severity_with_rise(0.03) == Severity::kCritical); }
  SECTION("it leaves a week") { CHECK(severity_with_rise(0.01) == Severity::kWarning); }
}

TEST_CASE("a disk within five points of its limit pages without any growth") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
  const double usage = GENERATE(0.895, 0.905);
  const Evaluated evaluation = cluster.watch(3, [&](double) { cluster.usage = usage; });
  CHECK(severity_of(evaluation) == (usage > 0.9 ? Severity::kCritical : Severity::kInfo));
}

// At this traffic, the disks would fill in 25 hours.
TEST_CASE("a backlog is extrapolated for five times its age") {
  TestCluster cluster;
  cluster.usage = 0.7;
  const double days = GENERATE(1.0 / 6, 1.0 / 3);
  cluster.topics = {{.gb_per_day = 24, .stored_days = days, .backlog_days = days}};
  CHECK(is_about(days_left(cluster.scan()), days < 0.2 ? kNever : 25.0 / 24));
}

TEST_CASE("a new topic's traffic is extrapolated for five times its age") {
  TestCluster cluster;
  cluster.usage = 0.7;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}, .set_policies = unlimited_retention()}};
  const int age_days = GENERATE(1, 2);
  cluster.topic.metadata_created_ms = kStart - age_days * kDay;
  CHECK(is_about(days_left(cluster.scan()), age_days == 1 ? kNever : 25.0 / 3));
}

// The backlog is 6.5 days old, so a weekly job would consume it within 12 hours.
TEST_CASE("a forecast stays a warning while a weekly job may still consume the backlog in time") {
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 10, .stored_days = 6.5, .backlog_days = 6.5}};
  cluster.usage = 0.75;
  SECTION("two days are left") { CHECK(severity_of(cluster.scan()) == Severity::kWarning); }
  SECTION("one day is left") {
    cluster.usage = 0.85;
    CHECK(severity_of(cluster.scan()) == Severity::kCritical);
  }
  SECTION("the job has not run after a week") {
    cluster.topics[0].backlog_days = cluster.topics[0].stored_days = 7.5;
    CHECK(severity_of(cluster.scan()) == Severity::kCritical);
  }
}

}  // namespace forecast_test
