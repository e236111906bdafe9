// Tests the disk's trend over hours. No topic explains the growth, and the disks are full at 95%.
#include "detector/forecast/forecast_text.h"
#include "unit/detector/forecast/test_cluster.h"

namespace forecast_test {
namespace {

TestCluster cluster_without_growth() {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
  return cluster;
}

}  // namespace

// After a quiet day, usage grows by 3% per hour for seven hours.
TEST_CASE("a surge has a date with twelve hours left, and pages with six") {
  struct Row {
    double hours_left;
    bool has_date;
    Severity severity;
  };
  const Row row =
      GENERATE(Row{13, false, Severity::kInfo}, Row{11, true, Severity::kInfo}, Row{5.5, true, Severity::kCritical});
  TestCluster cluster = cluster_without_growth();
  const double start = 0.95 - 0.03 * (row.hours_left + 7);
  const auto evaluation =
      cluster.watch(30.5 / 24, [&](double day) { cluster.usage = start + 0.03 * 24 * std::max(0.0, day - 1); });
  CHECK(severity_of(evaluation) == row.severity);
  CHECK(is_about(days_left(evaluation), row.has_date ? row.hours_left / 24 : kNever));
}

// On the fourth day, usage has grown by 2% per hour since midnight. At 7:00, the disks have 16% of room.
TEST_CASE("a surge at night speeds up with the traffic of the coming day") {
  const double daytime_factor = GENERATE(1.0, 2.0);
  TestCluster cluster = cluster_without_growth();
  const Evaluated evaluation = cluster.watch(78.5 / 24, [&](double day) {
    const auto hour = std::llround(24 * day) % 24;
    cluster.topics[0].gb_per_day = hour >= 7 && hour < 19 ? 3 * daytime_factor : 3;
    cluster.usage = 0.65 + 0.02 * 24 * std::max(0.0, day - 3);
  });
  CHECK(severity_of(evaluation) == (daytime_factor > 1 ? Severity::kCritical : Severity::kInfo));
}

// A leak would fill the disks in about a day. In the last seven hours, they gained 3% per hour.
TEST_CASE("a page gives the earliest date that pages") {
  TestCluster cluster;
  cluster.topics[0].gb_per_day = 12;
  const Evaluated evaluation =
      cluster.watch(30.5 / 24, [&](double day) { cluster.usage = 0.62 + 0.03 * 24 * std::max(0.0, day - 1); });
  CHECK(severity_of(evaluation) == Severity::kCritical);
  CHECK(is_about(days_left(evaluation), 4.0 / 24));
}

// Each disk gains 3 GB per hour. At 89 GB, it is enlarged from 100 GB to 150 GB.
TEST_CASE("the page for a surge outlasts an enlargement, and ends a day after its cause") {
  TestCluster cluster = cluster_without_growth();
  const auto severity_after = [&](int hours, int surge_hours) {
    return severity_of(cluster.watch((hours - 0.5) / 24, [&](double day) {
      const double hour = 24 * day;
      const std::int64_t size_gb = hour < 13.5 ? 100 : 150;
      for (model::BookieView& view : cluster.snapshot.bookies) view.capacity_bytes = size_gb * kGb;
      cluster.usage = (50 + 3 * std::min<double>(hour, surge_hours)) / static_cast<double>(size_gb);
    }));
  };
  SECTION("it goes on") { CHECK(severity_after(17, 17) == Severity::kCritical); }
  SECTION("it ended seven hours ago") { CHECK(severity_after(22, 15) == Severity::kCritical); }
  SECTION("it ended a day ago") { CHECK(severity_after(39, 15) == Severity::kWarning); }
}

// After three days, the first disk is replaced by an empty one, which then gains 10% per hour.
TEST_CASE("a new disk pages only if it passes its peer, or the peer's data would fill it") {
  TestCluster cluster = cluster_without_growth();
  const auto severity_after = [&](double hours, double peer_usage) {
    return severity_of(cluster.watch(3 + (hours - 0.5) / 24, [&](double day) {
      const double usage = day < 3 ? peer_usage : 2.4 * (day - 3);
      cluster.usage = (usage + peer_usage) / 2;
      cluster.imbalance = (usage - peer_usage) / 2;
    }));
  };
  SECTION("it catches up") { CHECK(severity_after(6, 0.65) == Severity::kInfo); }
  SECTION("it gets slightly more than its peer") { CHECK(severity_after(7, 0.65) == Severity::kInfo); }
  SECTION("it passes its peer") { CHECK(severity_after(8, 0.65) == Severity::kCritical); }
  SECTION("its peer is twice as large") {
    cluster.snapshot.bookies.back().capacity_bytes = 200 * kGb;
    CHECK(severity_after(6, 0.65) == Severity::kCritical);
  }
}

TEST_CASE("a single jump in usage is not a surge") {
  TestCluster cluster = cluster_without_growth();
  const double jump_day = GENERATE(0.8, 0.9, 0.99);
  const auto evaluation =
      cluster.watch(1, [&](double day) { cluster.usage = day / 100 + (day < jump_day ? 0.6 : 0.86); });
  CHECK(days_left(evaluation) == kNever);
}

TEST_CASE("a surge after a cleanup pages, although the disk was as full on the last days") {
  TestCluster cluster = cluster_without_growth();
  const Evaluated evaluation = cluster.watch(83.5 / 24, [&](double day) {
    const double surge_hours = std::max(0.0, 24 * day - 78);
    cluster.usage = day < 3 ? 0.88 : 0.4 + 0.08 * surge_hours;
  });
  CHECK(severity_of(evaluation) == Severity::kCritical);
}

// The rise is 16% per hour, and two hours are left.
TEST_CASE("a short surge pages, unless the disk has risen like that to the same level in the last week") {
  TestCluster cluster = cluster_without_growth();
  const bool was_batch = GENERATE(false, true);
  const Evaluated evaluation = cluster.watch(4 + 2.5 / 24, [&](double day) {
    const bool was_full = day < 2.5 && (!was_batch || day > 2.2);
    cluster.usage = was_full ? 0.88 : 0.15 + 0.16 * 24 * std::max(0.0, day - 4);
  });
  CHECK(severity_of(evaluation) == (was_batch ? Severity::kInfo : Severity::kCritical));
}

// The disks have gained 2% per hour for seven hours.
TEST_CASE("a rise that is too short for a date keeps the doubt") {
  TestCluster cluster = cluster_without_growth();
  const Evaluated evaluation =
      cluster.watch(3 + 6.5 / 24, [&](double day) { cluster.usage = 0.33 + 0.02 * 24 * std::max(0.0, day - 3); });
  CHECK(findings_of(evaluation, "disk_full_forecast").empty());
  CHECK_FALSE(detector::disks_are_safe_for_now(evaluation));
  CHECK(detector::outlook_text(cluster.snapshot, evaluation, evaluation.disks.at(0)) ==
        "There is no fill date. If it keeps rising as in the last hours, it fills in about 24 hours.");
}

// Usage rises from 68% to about 90% in the last six hours of each day, and then drops again.
TEST_CASE("fast disk growth is not critical if usage reaches the same peak every night") {
  TestCluster cluster = cluster_without_growth();
  const auto rise = [&](double day) { cluster.usage = 0.68 + std::max(0.0, std::fmod(day + 0.001, 1) - 0.75); };
  const Evaluated evaluation = cluster.watch(3 + 23.0 / 24 - 0.001, rise);
  INFO(detector::outlook_text(cluster.snapshot, evaluation, evaluation.disks.at(0)));
  CHECK(severity_of(evaluation) != Severity::kCritical);
}

}  // namespace forecast_test
