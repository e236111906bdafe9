// Tests how the forecast turns the growth of the topics into the date on which each disk is full.
#include "detector/bookie/disks.h"

#include "unit/detector/forecast/test_cluster.h"

namespace forecast_test {

TEST_CASE("the disk-full date is unchanged by adding a tiny topic, partitioning topics or scaling all sizes") {
  const auto with_retained_topic = [] {
    TestCluster cluster;
    cluster.usage = 0.7;
    cluster.topics.push_back(
        {.name = "audit", .stored_days = 3, .backlog_days = {}, .set_policies = retention({.days = 5})});
    return cluster;
  };
  const auto expected = days_left(with_retained_topic().scan());
  // 25 GB are left below the limit. "audit" grows by 6 GB until its retention applies, and "orders" by 3 GB per day.
  REQUIRE(is_about(expected, (25.0 - 6) / 3));
  auto cluster = with_retained_topic();
  SECTION("a topic of 1 MB is added") {
    const auto policy = GENERATE(0, 1, 14, -1);
    cluster.topics.push_back({.name = "tiny",
                              .gb_per_day = 0.001,
                              .stored_days = 1,
                              .backlog_days = 1,
                              .set_policies = retention({.days = policy})});
  }
  SECTION("each topic is split into partitions") {
    for (auto topic : std::exchange(cluster.topics, {})) {
      const auto name = topic.name;
      topic.gb_per_day /= 8;
      for (int i = 0; i < 8; ++i) cluster.topics.emplace_back(topic).name = name + "-partition-" + std::to_string(i);
    }
  }
  SECTION("all sizes are multiplied by 1,000") {
    for (auto& topic : cluster.topics) topic.gb_per_day *= 1000;
    for (auto& view : cluster.snapshot.bookies) *view.capacity_bytes *= 1000;
  }
  CHECK(is_about(days_left(cluster.scan()), expected, 0.001));
}

// 9 GB are left below the limit. An old backlog adds 2 GB per day, and the six-day-old backlog adds 3 GB per day.
TEST_CASE("a backlog that a weekly job may still consume counts as growth if the disk then fills much sooner") {
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 2}, {.name = "audit", .stored_days = 6, .backlog_days = 6}};
  CHECK(is_about(days_left(cluster.scan()), 9.0 / 5));
}

TEST_CASE("each disk gets its own forecast, so a disk of half the size fills in half the time") {
  TestCluster cluster;
  cluster.snapshot.bookies[1].capacity_bytes = 50 * kGb;
  const auto evaluation = cluster.scan();
  CHECK(is_about(days_left(evaluation.disks.at(0), kStart), 3));
  CHECK(is_about(days_left(evaluation.disks.at(1), kStart), 1.5));
  CHECK(detector::most_urgent_disk(evaluation)->bookie == "bookie-2:8000");

  SECTION("the writes of a read-only bookie go to the other bookie") {
    cluster.snapshot.bookies[1].status = 0;
    CHECK(is_about(days_left(cluster.scan(0.001)), 1.5));
  }
  SECTION("a restarting bookie is expected to keep its share of the writes") {
    cluster.snapshot.bookies[1].status = -1;
    cluster.snapshot.bookies[1].read_ms = kStart;
    cluster.snapshot.bookies[1].status_since_ms = kStart;
    CHECK(is_about(days_left(cluster.scan(0.001)), 3));
  }
}

TEST_CASE("without a disk size, the forecast assumes that the disk holds only topic data") {
  TestCluster cluster;
  for (auto& view : cluster.snapshot.bookies) view.capacity_bytes.reset();
  const auto evaluation = cluster.scan();
  // Twenty days of traffic have filled 86% of the disk, and 9% are left below the limit.
  CHECK(is_about(days_left(evaluation), 9.0 / 86 * 20));
  CHECK(says(evaluation, "disk_full_forecast", "disk size is unknown"));
}

TEST_CASE("forecast_after_cleanup divides the freed storage among the disks in proportion to their live data") {
  TestCluster cluster;
  cluster.topics.push_back(
      {.name = "audit", .gb_per_day = 3, .backlog_days = {}, .set_policies = unlimited_retention()});
  cluster.snapshot.bookies[0].live_bytes = 100 * kGb;
  cluster.snapshot.bookies[1].live_bytes = 60 * kGb;
  const auto evaluation = cluster.scan();
  const auto disks =
      detector::forecast_after_cleanup(evaluation, {[](const auto& one) { return one.cursor == "crm-sync"; }});
  // Two copies of 60 GB are freed, which is 1.2 times the size of a disk. "audit" still grows by 3 GB per day.
  CHECK(is_about(disks.at(0).usage, 0.86 - 1.2 * 100 / 160, 0.01));
  CHECK(is_about(disks.at(1).usage, 0.86 - 1.2 * 60 / 160, 0.01));
  CHECK(is_about(days_left(disks.at(0), kStart), 84.0 / 3));
  CHECK(is_about(days_left(disks.at(1), kStart), 54.0 / 3));
  CHECK(disks.at(0).severity == Severity::kInfo);
}

TEST_CASE("the copies on an unregistered bookie are not freed on the other bookies") {
  // Three disks of 100 GB each held 60 GB of the topics' 180 GB, when the third bookie stopped.
  TestCluster cluster;
  std::vector<model::BookieView>& bookies = cluster.snapshot.bookies;
  for (model::BookieView& bookie : bookies) {
    bookie.live_bytes = 60 * kGb;
    bookie.dir_usage_ratio["_data"] = 0.6;
  }
  bookies.push_back({.name = "bookie-3:8000", .status = -1});
  detector::ClusterSize size{.topic_bytes = 180 * kGb, .listed_bookies = 3};

  SECTION("half of the live bytes are in orphan ledgers") { size.topic_bytes = 90 * kGb; }
  SECTION("the live bytes are unknown") {
    for (model::BookieView& bookie : bookies) bookie.live_bytes.reset();
  }
  SECTION("the disk sizes are estimated") {
    for (model::BookieView& bookie : bookies) bookie.capacity_bytes.reset();
  }
  SECTION("only some topics are monitored") { size.topic_bytes.reset(); }
  SECTION("the brokers' list of bookies is unknown") { size.listed_bookies = 0; }
  SECTION("the bookie is not monitored") { bookies.pop_back(); }

  const results::Disk disk = detector::list_bookie_disks(bookies, kStart, size).front();
  CHECK(is_about(disk.size_bytes, 100.0 * kGb, 0.001));
  CHECK(is_about(detector::usage_after_freeing(disk, 90.0 * kGb).value(), 0.3, 0.001));
}

TEST_CASE("a bookie that was not measured holds an average share, whatever the reason") {
  TestCluster cluster;
  std::vector<model::BookieView>& bookies = cluster.snapshot.bookies;
  for (model::BookieView& bookie : bookies) bookie.dir_usage_ratio["_data"] = 0.9;
  bookies[0].live_bytes = 30 * kGb;
  bookies[1].live_bytes = 90 * kGb;
  SECTION("it is unregistered") { bookies.push_back({.name = "bookie-3:8000", .status = -1}); }
  SECTION("it has never responded") { bookies.push_back({.name = "bookie-3:8000"}); }
  SECTION("it is not monitored") {}

  // The first disk of 100 GB holds a sixth of the data.
  const results::Disk disk = detector::list_bookie_disks(bookies, kStart, {.listed_bookies = 3}).front();
  CHECK(is_about(detector::usage_after_freeing(disk, 60.0 * kGb).value(), 0.8, 0.001));
}

TEST_CASE("a disk whose size is estimated too low does not page against its last day") {
  // The disks have five days left. Two replaced bookies are still listed, but hold no data.
  TestCluster cluster;
  std::vector<model::BookieView>& bookies = cluster.snapshot.bookies;
  for (model::BookieView& bookie : bookies) bookie.capacity_bytes.reset();
  const Evaluated evaluated = cluster.watch(2, [&](double day) {
    cluster.usage = 0.74 + 0.03 * day;
    cluster.topics.front().stored_days = cluster.usage / 0.03;
    cluster.topics.front().backlog_days = cluster.usage / 0.03;
    if (day < 2) return;
    bookies.push_back({.name = "bookie-3:8000", .status = -1});
    bookies.push_back({.name = "bookie-4:8000", .status = -1});
  });

  const results::DiskForecast& disk = evaluated.disks.front();
  REQUIRE(disk.estimates.front().days_left < 3);
  CHECK(disk.severity == Severity::kWarning);
}

}  // namespace forecast_test
