// Tests the projection of topics that have only broker stats.
#include "detector/forecast/forecast_text.h"
#include "unit/detector/forecast/test_cluster.h"

namespace forecast_test {
namespace {

// Returns a partition of the topic "orders". All such partitions share a namespace.
TestTopic small_topic(int index, double gb_per_day, double stored_days, RetentionLimits limits) {
  return {.name = "orders-partition-" + std::to_string(index),
          .gb_per_day = gb_per_day,
          .stored_days = stored_days,
          .backlog_days = {},
          .set_policies = retention(limits),
          .has_only_broker_stats = true};
}

}  // namespace

// The disks have 9 GB left. One topic publishes 30 GB per day, and the other 1 GB.
TEST_CASE("each small topic grows until it reaches its own retention size") {
  TestCluster cluster;
  const auto days_left_with_busy_topic_at = [&](double gb) {
    cluster.topics = {small_topic(0, 30, gb / 30, {.gb = 60}), small_topic(1, 1, 20, {.gb = 60})};
    return days_left(cluster.scan());
  };
  SECTION("the busy topic has reached it") { CHECK(is_about(days_left_with_busy_topic_at(60), 9)); }
  SECTION("the busy topic has 5 GB left") { CHECK(is_about(days_left_with_busy_topic_at(55), 4)); }
  SECTION("the busy topic has 20 GB left") { CHECK(is_about(days_left_with_busy_topic_at(40), 9.0 / 31)); }
}

// The topic stores 81 GB, which is 27 days at its momentary rate. Retention is 40 days.
TEST_CASE("a momentary rate shows that retention is still filling only if the broker has deleted nothing") {
  TestCluster cluster;
  cluster.topics = {small_topic(0, 3, 27, {.days = 40})};
  SECTION("all published bytes are stored") { CHECK(is_about(days_left(cluster.scan()), 3)); }
  SECTION("the broker has deleted data, so either this is a busy hour or the retention was raised") {
    cluster.topics[0].bytes_in = 200 * kGb;
    const Evaluated evaluation = cluster.scan();
    CHECK(days_left(evaluation) == kNever);
    CHECK_FALSE(detector::disks_are_safe_for_now(evaluation));
  }
  SECTION("the broker has deleted data, and the rate matches the retention time") {
    cluster.topics = {small_topic(0, 3, 27, {.days = 27})};
    cluster.topics[0].bytes_in = 200 * kGb;
    CHECK(detector::disks_are_safe_for_now(cluster.scan()));
  }
  SECTION("the topic was loaded recently") {
    cluster.topics[0].bytes_in = kGb;
    const Evaluated evaluation = cluster.scan();
    CHECK(days_left(evaluation) == kNever);
    CHECK(evaluation.growth.omission == results::Caveat::kUnknownGrowth);
    CHECK(evaluation.growth.omitted_share > 0.99);
  }
}

}  // namespace forecast_test
