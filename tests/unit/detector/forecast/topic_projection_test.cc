// How cursors and policies determine the future size of a topic.
#include "unit/detector/forecast/test_cluster.h"

namespace forecast_test {

// By default, the backlog is 20 days old, has 60 GB and grows by 3 GB per day, which fills the disks in three days.
TEST_CASE("the forecast lets a backlog grow until an enforced TTL or backlog quota stops it") {
  SECTION("an old leak") { CHECK(is_about(days_left_with({}), 3)); }
  SECTION("a leak of two days") { CHECK(is_about(days_left_with({.stored_days = 2, .backlog_days = 2}), 3)); }
  SECTION("a consumer at a third of the rate") { CHECK(is_about(days_left_with({.consumed_share = 1.0 / 3}), 4.5)); }
  SECTION("a consumer that catches up") { CHECK(is_about(days_left_with({.consumed_share = 3}), kNever)); }
  SECTION("one copy") {
    CHECK(is_about(days_left_with({.set_policies = [](auto& ns) { ns.write_quorum = 1; }}), 6));
  }
  SECTION("a TTL that begins too late") { CHECK(is_about(days_left_with({.set_policies = ttl_days(24)}), 3)); }
  SECTION("a TTL that begins in time") { CHECK(is_about(days_left_with({.set_policies = ttl_days(22)}), kNever)); }
  SECTION("a quota that begins just in time") {
    TestCluster cluster;
    cluster.topics[0].set_policies = quota_gb(68);
    CHECK(says(cluster.scan(), "disk_full_forecast", "If it grows by a third more than projected, read-only in about"));
  }
  SECTION("a TTL that is not enforced") { CHECK(is_about(days_left_with({.set_policies = ttl_days(7)}), 3)); }
  SECTION("a quota that begins in time") { CHECK(is_about(days_left_with({.set_policies = quota_gb(65)}), kNever)); }
  SECTION("a quota that is not enforced") { CHECK(is_about(days_left_with({.set_policies = quota_gb(10)}), 3)); }
  SECTION("a leak that outgrows retention in two days") {
    CHECK(is_about(days_left_with({.backlog_days = 18, .set_policies = retention({.days = 20})}), 5));
  }
  SECTION("delayed messages") {
    const bool are_delivered = GENERATE(false, true);
    TestCluster cluster;
    cluster.topics[0].consumed_share = are_delivered ? 1 : 0;
    cluster.topics[0].edit_cursor = [=](model::CursorView& cursor) {
      cursor.delayed_entries = cursor.backlog_entries;
      cursor.messages_out = are_delivered ? 1000 : 0;
      cursor.mark_delete_advanced_ms = are_delivered ? kStart - kHour : 0;
    };
    const Evaluated evaluation = cluster.scan();
    REQUIRE(evaluation.cursors.at(0).state == model::State::kDelayed);
    CHECK(is_about(days_left(evaluation), are_delivered ? kNever : 3));
  }
  SECTION("offloading that stopped long ago") {
    CHECK(is_about(days_left_with({.edit_ledger = [](auto& one) { one.offloaded = one.id == 0; }}), 3));
  }
}

// By default, the topic stores 20 days of data (60 GB) and grows by 3 GB per day, which fills the disks in three days.
TEST_CASE("the forecast lets acknowledged data grow until an enforced retention limit stops it") {
  SECTION("the retention time is already reached") {
    CHECK(is_about(days_left_with({.backlog_days = {}, .set_policies = retention({.days = 20})}), kNever));
  }
  SECTION("retention that is still filling") {
    CHECK(is_about(days_left_with({.backlog_days = {}, .set_policies = retention({.days = 30})}), 3));
  }
  SECTION("the retention time is reached before the disk is full") {
    CHECK(is_about(days_left_with({.backlog_days = {}, .set_policies = retention({.days = 22})}), kNever));
  }
  SECTION("retention that is not enforced") {
    CHECK(is_about(days_left_with({.backlog_days = {}, .set_policies = retention({.days = 7})}), 3));
  }
  SECTION("a backfill that has just expired") {
    const TestTopic topic{.stored_days = 3.5,
                          .backlog_days = {},
                          .traffic = [](double day) { return day < -3.1 ? 60 : 1; },
                          .set_policies = retention({.days = 3})};
    CHECK(is_about(days_left_with(topic), kNever));
  }
  SECTION("unlimited retention") {
    CHECK(is_about(days_left_with({.backlog_days = {}, .set_policies = unlimited_retention()}), 3));
  }
  SECTION("a size limit that is reached") {
    CHECK(is_about(days_left_with({.backlog_days = {}, .set_policies = retention({.gb = 60})}), kNever));
  }
  SECTION("a size limit above the disk size") {
    CHECK(is_about(days_left_with({.backlog_days = {}, .set_policies = retention({.gb = 500})}), 3));
  }
  SECTION("unlimited retention without a ledger list") {
    const TestTopic topic{.backlog_days = {}, .set_policies = unlimited_retention(), .has_only_broker_stats = true};
    CHECK(is_about(days_left_with(topic), 3));
  }
}

// The burst was `age` days ago and added 15 GB, which equals five days of growth. Retention is ten days.
TEST_CASE("a past traffic burst delays the disk-full date if retention deletes it before that date") {
  const auto age = GENERATE(2, 9);
  TestCluster cluster;
  cluster.topics.push_back({.name = "audit",
                            .stored_days = 10,
                            .backlog_days = {},
                            .traffic = [=](double day) { return day >= -age && day < 0.5 - age ? 11 : 1; },
                            .set_policies = retention({.days = 10})});
  CHECK(is_about(days_left(cluster.scan()), age == 9 ? 3 + 5 : 3));
}

// "audit" keeps its size, so the default topic fills the remaining 15 GB in five days.
TEST_CASE("a backlog that a TTL keeps at seven days is not expected to be consumed by a weekly job") {
  TestCluster cluster;
  cluster.topics.push_back(
      {.name = "audit", .gb_per_day = 1, .stored_days = 7, .backlog_days = 7, .set_policies = ttl_days(7)});
  cluster.usage = 0.8;
  CHECK(is_about(days_left(cluster.scan()), 5));
}

TEST_CASE("a large topic's growth is still forecast six hours after its last inspection") {
  TestCluster cluster;
  cluster.topics = {{.backlog_days = {}, .set_policies = retention({.gb = 500})}};
  const auto evaluation = cluster.watch(0.5, [&](double day) {
    cluster.topics[0].bytes_in = std::llround((60 + 3 * day) * kGb);
    cluster.topics[0].inspection_age_ms = std::llround(std::max(0.0, day - 0.25) * kDay);
  });
  CHECK(is_about(days_left(evaluation), 3));
}

// The inspection an hour ago saw 60 GB. Now 1 GB is left, which the bookies store in two copies.
TEST_CASE("the forecast uses the smaller backlog in the broker stats if the last inspection is older") {
  TestCluster cluster;
  cluster.topics = {{.inspection_age_ms = kHour, .backlog_bytes = kGb}};
  CHECK(is_about(cluster.scan().growth.projected_bytes, 2 * kGb));
}

TEST_CASE("the forecast expects no data to be kept for a reader that was last seen before its topic unloaded") {
  const auto projected_bytes = [](model::CursorKind kind) {
    TestCluster cluster;
    cluster.topic.loaded = model::Loaded::kNo;
    auto& topic = cluster.topics[0];
    topic.edit_ledger = [](auto& ledger) {
      if (ledger.closed_ms == kStart) ledger.bytes.reset();
    };
    topic.edit_cursor = [=](auto& cursor) { cursor.kind = kind; };
    return cluster.scan().growth.projected_bytes;
  };
  CHECK(projected_bytes(model::CursorKind::kSubscription) > 100 * kGb);
  CHECK(projected_bytes(model::CursorKind::kReader) == 0);
}

// The job runs on days 0 and 7. The last poll is six hours before or after its next run is due.
TEST_CASE("a weekly job's backlog causes a disk-full forecast only once the job is late") {
  const auto days_late = GENERATE(-0.25, 0.25);
  TestCluster cluster;
  const auto evaluation = cluster.watch(14 + days_late, [&](double day) {
    const auto idle_days = day < 7 ? day : day - 7;
    cluster.topics = {{.stored_days = 1 + day, .backlog_days = idle_days}};
    if (idle_days == 0) cluster.topics[0].consumed_share = 1;
    cluster.usage = 0.6 + 0.03 * idle_days;
  });
  CHECK(is_about(days_left(evaluation), days_late > 0 ? 4.4 : kNever));
  if (days_late > 0) CHECK(says(evaluation, "disk_full_forecast", "If 'crm-sync' does not return"));
}

// The job last ran 6.5 days ago. A week of traffic is 21 GB, so the backlog's size alone would make the job look
// overdue.
TEST_CASE("a forecast is not critical if a backlog of unknown age may belong to a weekly job that is not yet late") {
  TestCluster cluster;
  const auto evaluation = cluster.watch(6.5, [&](double day) {
    cluster.topics = {{.stored_days = 1 + day, .backlog_days = day}};
    if (day == 0) cluster.topics[0].consumed_share = 1;
    if (day < 6.5) return;
    cluster.topics[0].edit_cursor = [](auto& cursor) { cursor.mark_delete.reset(); };
    cluster.topics[0].backlog_bytes = 22 * kGb;
  });
  CHECK(severity_of(evaluation) == Severity::kWarning);
}

}  // namespace forecast_test
