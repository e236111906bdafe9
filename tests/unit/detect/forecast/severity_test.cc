// When a date is a warning, and when it pages.
#include "unit/detect/forecast/test_cluster.h"

namespace forecast_test {

TEST_CASE("a possible nightly job pages later than a stalled consumer while the disk has space") {
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 60, .stored_days = 5.0 / 6, .backlog_days = 5.0 / 6}};
  cluster.usage = 0.7;
  SECTION("ten hours are left") { CHECK(severity_of(cluster.scan()) == Severity::kWarning); }
  SECTION("five hours are left") {
    cluster.usage = 0.82;
    CHECK(severity_of(cluster.scan()) == Severity::kCritical);
  }
  SECTION("a consumer is connected") {
    cluster.topics[0].consumed_share = 0.01;
    CHECK(severity_of(cluster.scan()) == Severity::kCritical);
  }
}

TEST_CASE("a date that depends on a young backlog states its condition and needs less notice") {
  struct Row {
    double backlog_days;
    double days_left;
    Severity severity;
  };
  const auto row =
      GENERATE(Row{.backlog_days = 6, .days_left = 7, .severity = Severity::kInfo},
               Row{.backlog_days = 6, .days_left = 4, .severity = Severity::kWarning},
               Row{.backlog_days = 1.5,
                   .days_left = 6,
                   .severity = Severity::kWarning},  // full before the backlog is eight days old
               Row{.backlog_days = 7, .days_left = 2.5, .severity = Severity::kWarning},
               Row{.backlog_days = 7, .days_left = 0.9, .severity = Severity::kCritical},
               Row{.backlog_days = 3, .days_left = 2.5, .severity = Severity::kCritical},
               Row{.backlog_days = 0.5, .days_left = 4, .severity = Severity::kInfo},  // may be a nightly job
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

TEST_CASE("a severity rises at three and ten days, and falls only well beyond them") {
  TestCluster cluster;
  double day = 0;
  const auto severity_with = [&](double days) {
    cluster.usage = 0.95 - 0.03 * days;
    return severity_of(cluster.scan(day += 0.001));
  };
  CHECK(severity_with(11) == Severity::kInfo);
  CHECK(severity_with(9.5) == Severity::kWarning);
  CHECK(severity_with(11) == Severity::kWarning);
  CHECK(severity_with(3.2) == Severity::kWarning);
  CHECK(severity_with(2.9) == Severity::kCritical);
  CHECK(severity_with(4) == Severity::kCritical);
  CHECK(severity_with(5) == Severity::kWarning);
  CHECK(severity_with(16) == Severity::kInfo);
}

TEST_CASE("a rise of hours is critical only if little space is free") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
  const auto start = GENERATE(0.55, 0.72);
  const auto evaluation = cluster.watch(5.0 / 24, [&](double day) { cluster.usage = start + 0.03 * 24 * day; });
  CHECK(severity_of(evaluation) == (start > 0.7 ? Severity::kCritical : Severity::kInfo));
  CHECK(is_about(days_left(evaluation), start > 0.7 ? 8.0 / 3 / 24 : kNever));
}

TEST_CASE("a fast rise to the peak of every night is not critical") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
  const auto rise = [&](double day) { cluster.usage = 0.68 + std::max(0.0, std::fmod(day + 0.001, 1) - 0.75); };
  CHECK(severity_of(cluster.watch(3 + 23.0 / 24 - 0.001, rise)) != Severity::kCritical);
}

TEST_CASE("a page waits for a possible weekly job while the disk has space") {
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 12, .stored_days = 6.5, .backlog_days = 6.5}};
  cluster.usage = 0.81;
  SECTION("28 hours are left") { CHECK(severity_of(cluster.scan()) == Severity::kWarning); }
  SECTION("14 hours are left") {
    cluster.topics[0].gb_per_day = 24;
    CHECK(severity_of(cluster.scan()) == Severity::kCritical);
  }
  SECTION("the job has not run after a week") {
    cluster.topics[0].backlog_days = cluster.topics[0].stored_days = 7.5;
    CHECK(severity_of(cluster.scan()) == Severity::kCritical);
  }
  SECTION("a page begins ten points below the limit, and does not flap there") {
    cluster.usage = 0.86;
    CHECK(severity_of(cluster.scan()) == Severity::kCritical);
    cluster.usage = 0.83;
    CHECK(severity_of(cluster.scan(0.001)) == Severity::kCritical);
  }
}

TEST_CASE("a page does not wait for a possible job if retained data alone fills the disk") {
  TestCluster cluster;
  cluster.usage = 0.5;
  const TestTopic job{.name = "clicks", .gb_per_day = 6, .stored_days = 2, .backlog_days = 0.5};
  // It grows by another 50 GB in 2.5 days, so over ten days it grows more slowly than the job's backlog.
  const TestTopic archive{.name = "orders",
                          .gb_per_day = 20,
                          .stored_days = 1.5,
                          .backlog_days = {},
                          .set_policies = retention({.days = 4})};
  cluster.topics = {job, archive};
  CHECK(severity_of(cluster.scan()) == Severity::kCritical);
}

TEST_CASE("the first peak of a possible job pages days ahead only if it is far above the limit") {
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 10, .stored_days = 4, .backlog_days = 4}};
  SECTION("a weekly peak of 100%") {
    cluster.usage = 0.7;
    CHECK(severity_of(cluster.scan()) == Severity::kWarning);
  }
  SECTION("a weekly peak of 108%") {
    cluster.usage = 0.78;
    CHECK(severity_of(cluster.scan()) == Severity::kCritical);
  }
  SECTION("a nightly peak of 100%") {
    cluster.topics = {{.gb_per_day = 60, .stored_days = 2, .backlog_days = 1.0 / 6}};
    cluster.usage = 0.5;
    CHECK(severity_of(cluster.scan()) == Severity::kWarning);
  }
  SECTION("a slower, old leak fills the disk anyway") {
    cluster.topics.push_back({.name = "audit", .gb_per_day = 5});
    cluster.usage = 0.65;
    CHECK(severity_of(cluster.scan()) == Severity::kCritical);
  }
}

}  // namespace forecast_test
