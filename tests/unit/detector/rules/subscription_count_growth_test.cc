#include <cmath>
#include <functional>

#include "unit/builders/cluster_builder.h"
#include "unit/builders/selectors.h"

namespace subscription_count_growth_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

TimeMs days_ago(double days) { return kStart - std::llround(days * kDay); }

struct LeakingClients : ClusterBuilder {
  // Adds a subscription with a backlog and no consumer. Both times are in days before kStart.
  void add_inactive_subscription(const std::string& name, double created_days_ago, double used) {
    auto& cursor = add_cursor({.name = name, .mark_delete = {101, 19}});
    cursor.backlog_entries = 100;
    cursor.created_ms = days_ago(created_days_ago);
    cursor.flow_ms = days_ago(used);
  }

  // Each rollout, given in days before kStart, replaces the pods of the previous one.
  void roll_out_days_ago(const std::vector<double>& days, int pods = 2, const std::string& prefix = "worker-") {
    for (std::size_t i = 1; i < days.size(); ++i) {
      for (int pod = 0; pod < pods; ++pod)
        add_inactive_subscription(prefix + std::to_string(topic.cursors.size()), days[i - 1], days[i] - 0.01);
    }
  }

  // Adds the subscriptions of a pod that started `starts` times within `days`, and used each for a few seconds.
  void crash_repeatedly(int starts, double days, double ended_days_ago = 0.001) {
    constexpr double kLifetimeDays = 0.0001;
    for (int start = 0; start < starts; ++start) {
      const double used = ended_days_ago + days * start / starts;
      add_inactive_subscription("worker-" + std::to_string(topic.cursors.size()), used + kLifetimeDays, used);
    }
  }

  // Adds five subscriptions whose names share no pattern. They were created `days_apart` days apart.
  void add_unrelated(double days_apart, double last_used_days_ago) {
    double used = last_used_days_ago;
    for (const auto* name : {"otter", "heron", "badger", "lynx", "marten"}) {
      add_inactive_subscription(name, used + days_apart, used);
      used += days_apart;
    }
  }

  std::vector<model::Finding> findings(TimeMs now = kStart) {
    return findings_of(poll(now), "subscription_count_growth");
  }
};

const std::vector<double> kWeekly{45, 38, 31, 24, 17, 10, 3};

}  // namespace

TEST_CASE("subscription_count_growth distinguishes leaks from normal changes in a first scan") {
  struct Row {
    const char* name;
    std::function<void(LeakingClients&)> make;
    std::vector<std::string> groups = {};
  };
  const auto jobs = [](LeakingClients& cluster, double days_between_last_runs) {
    for (int i = 0; i < 7; ++i)
      cluster.add_inactive_subscription("export-" + std::to_string(i), 50 - 6 * i, 0.1 + days_between_last_runs * i);
  };
  const std::vector<Row> rows{
      {"weekly rollouts", [](auto& b) { b.roll_out_days_ago(kWeekly); }, {"worker-*"}},
      {"the third rollout", [](auto& b) { b.roll_out_days_ago({14, 5, 3, 0.1}); }, {"worker-*"}},
      {"a crash loop of two days",
       [](auto& b) { b.roll_out_days_ago({2, 1.5, 1, 0.5, 0.1}, /*pods=*/20); },
       {"worker-*"}},
      {"two clients",
       [](auto& b) { b.roll_out_days_ago(kWeekly), b.roll_out_days_ago(kWeekly, /*pods=*/1, "api-"); },
       {"api-*", "worker-*"}},
      {"a leak beside jobs", [&](auto& b) { b.roll_out_days_ago(kWeekly), jobs(b, 1); }, {"worker-*"}},
      {"names without a pattern", [](auto& b) { b.add_unrelated(/*days_apart=*/1, /*last_used_days_ago=*/4); }, {""}},
      {"expiration is far away",
       [](auto& b) { b.roll_out_days_ago(kWeekly), b.ns.expiration_minutes = 365 * 1440; },
       {"worker-*"}},
      {"expiration keeps the count constant",
       [](auto& b) { b.roll_out_days_ago(kWeekly), b.ns.expiration_minutes = 40 * 1440; }},
      {"the leftovers outlive their expiration",
       [](auto& b) { b.roll_out_days_ago(kWeekly), b.ns.expiration_minutes = 3 * 1440; },
       {"worker-*"}},
      {"expiration works, but the leftovers start with an old backlog",
       [](auto& b) {
         b.crash_repeatedly(/*starts=*/80, /*days=*/0.9);
         b.ns.expiration_minutes = 1440;
         std::vector<model::Ledger> ledgers = b.topic.ledgers.list();
         ledgers[0].closed_ms = days_ago(6);
         b.topic.ledgers = model::Ledgers{ledgers};
       }},
      {"two large rollouts", [](auto& b) { b.roll_out_days_ago({20, 10, 1}, /*pods=*/10); }},
      {"four subscriptions", [](auto& b) { b.roll_out_days_ago({20, 15, 10, 5, 1}, /*pods=*/1); }},
      {"a test of two days", [](auto& b) { b.roll_out_days_ago({7, 6.5, 6, 5.5, 5}); }},
      {"a leak that was fixed", [](auto& b) { b.roll_out_days_ago({45, 41, 37, 33, 29, 25}); }},
      {"nightly jobs", [&](auto& b) { jobs(b, 0.1); }},
      {"weekly jobs on different days", [&](auto& b) { jobs(b, 1); }},
      {"unrelated names from a whole year",
       [](auto& b) { b.add_unrelated(/*days_apart=*/70, /*last_used_days_ago=*/4); }},
      {"silenced",
       [](auto& b) {
         b.roll_out_days_ago(kWeekly),
             b.thresholds.silences = {{.selector = by_subscription(".*worker.*"), .silence = {.reason = "known"}}};
       }},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    LeakingClients cluster;
    row.make(cluster);
    std::vector<std::string> groups;
    for (const auto& finding : cluster.findings()) groups.push_back(finding.group);
    CHECK(groups == row.groups);
  }
}

TEST_CASE("subscription_count_growth reports hundreds of new subscriptions however quickly they came") {
  const double days = GENERATE(2.0, 0.4, 0.01, 0.0);
  CAPTURE(days);
  LeakingClients cluster;
  cluster.crash_repeatedly(/*starts=*/200, days);
  const auto found = cluster.findings();
  REQUIRE(found.size() == 1);
  CHECK(found[0].group == "worker-*");
  CHECK(found[0].severity == model::Severity::kWarning);
  CHECK(detail_of<std::int64_t>(found[0], "count") == 200);
}

TEST_CASE("subscription_count_growth does not count the subscriptions that a large deployment used side by side") {
  LeakingClients cluster;
  cluster.roll_out_days_ago({2, 1}, /*pods=*/300);
  CHECK(cluster.findings().empty());

  SECTION("a second rollout") { cluster.roll_out_days_ago({1, 0.1}, /*pods=*/300); }
  SECTION("a crash loop") { cluster.crash_repeatedly(/*starts=*/100, /*days=*/0.01); }
  CHECK(cluster.findings(kStart + kMinute).size() == 1);
}

TEST_CASE("subscription_count_growth does not count new subscriptions while they have consumers") {
  LeakingClients cluster;
  cluster.crash_repeatedly(/*starts=*/200, /*days=*/0.01);
  for (auto& cursor : cluster.topic.cursors) cursor.consumers = 1;
  CHECK(cluster.findings().empty());
  for (auto& cursor : cluster.topic.cursors) cursor.consumers = 0;
  CHECK(cluster.findings(kStart + kMinute).size() == 1);
}

TEST_CASE("subscription_count_growth does not take one consumer of many topics for a leak") {
  const bool names_differ = GENERATE(false, true);
  LeakingClients cluster;
  cluster.crash_repeatedly(/*starts=*/1, /*days=*/0);
  const auto make_separate_topic = [&](int index, model::TopicView& view) {
    view.name = cluster.topic.name + std::to_string(index);
    if (names_differ) view.cursors[0].name = "worker-" + std::to_string(index);
  };
  const auto evaluation = cluster.poll_partitions(kStart, /*count=*/200, make_separate_topic);
  CHECK(findings_of(evaluation, "subscription_count_growth").empty() == !names_differ);
}

TEST_CASE("subscription_count_growth fires at the fiftieth start of a crash loop, and resolves three weeks later") {
  LeakingClients cluster;
  for (int minute = 1; minute <= 50; ++minute) {
    CAPTURE(minute);
    const double days_after_start = (minute - 0.5) / 1440;
    cluster.crash_repeatedly(/*starts=*/1, /*days=*/0, /*ended_days_ago=*/-days_after_start);
    CHECK(cluster.findings(kStart + minute * kMinute).empty() == (minute < 50));
  }
  CHECK(cluster.findings(kStart + 20 * kDay).size() == 1);
  CHECK(cluster.findings(kStart + 22 * kDay).empty());
}

TEST_CASE("subscription_count_growth names the namespace, the pattern and the owner, and counts partitions once") {
  LeakingClients cluster;
  cluster.thresholds.owners = {{.selector = by_subscription(".*worker.*"), .owner = "team-shop"}};
  cluster.roll_out_days_ago(kWeekly);
  const auto found = findings_of(cluster.poll_partitions(kStart, 3), "subscription_count_growth");
  REQUIRE(found.size() == 1);
  CHECK(found[0].ns == cluster.topic.ns);
  CHECK(found[0].subject == cluster.topic.ns + " [worker-*]");
  CHECK(found[0].owner == "team-shop");
  CHECK(detail_of<std::int64_t>(found[0], "count") == 12);
}

TEST_CASE("subscription_count_growth keeps firing between rollouts, and resolves when the subscriptions are removed") {
  LeakingClients cluster;
  cluster.roll_out_days_ago({14, 5, 3, 0.1});
  for (int day = 0; day <= 14; ++day) CHECK(cluster.findings(kStart + day * kDay).size() == 1);
  cluster.topic.cursors.clear();
  CHECK(cluster.findings(kStart + 14 * kDay + kMinute).empty());
}

TEST_CASE("subscription_count_growth says that leftovers accumulate only while the client has generated names") {
  const auto pod = [](std::size_t index) { return "web-7d9f8c6b5d-x" + std::to_string(2222 + 1111 * (2 + index)); };
  LeakingClients cluster;
  for (std::size_t i = 1; i < kWeekly.size(); ++i)
    cluster.add_inactive_subscription(pod(i - 1), kWeekly[i - 1], kWeekly[i] - 0.01);
  const std::string facts = "6 subscriptions named web-* were left behind; the newest was created 10d ago. ";

  SECTION("the client is fixed") {
    cluster.add_cursor({.name = "web", .mark_delete = kCaughtUp, .consumers = 3});
    const auto found = cluster.findings();
    REQUIRE(found.size() == 1);
    CHECK(found[0].summary == facts + "No subscription with such a name has a consumer now.");
    CHECK(detail_of<std::int64_t>(found[0], "newest_created_ms") == days_ago(10));
    CHECK(detail_of<std::int64_t>(found[0], "connected") == 0);
    std::erase_if(cluster.topic.cursors, [](const auto& cursor) { return cursor.consumers == 0; });
    CHECK(cluster.findings(kStart + kMinute).empty());
  }
  SECTION("the client is not fixed") {
    cluster.add_cursor({.name = "web-7d9f8c6b5d-zzzzz", .mark_delete = kCaughtUp, .consumers = 1});
    auto found = cluster.findings();
    REQUIRE(found.size() == 1);
    CHECK(found[0].summary == facts + "1 connected consumer still has such a name, so leftovers keep accumulating.");

    std::erase_if(cluster.topic.cursors, [](const auto& cursor) { return cursor.consumers == 0; });
    found = cluster.findings(kStart + kMinute);
    REQUIRE(found.size() == 1);
    CHECK(found[0].severity == model::Severity::kInfo);
    CHECK(found[0].group == "web-*");
    CHECK(detail_of<std::int64_t>(found[0], "connected") == 1);
  }
}

TEST_CASE("subscription_count_growth counts a leftover that is newer than the topic's metadata") {
  LeakingClients cluster;
  cluster.roll_out_days_ago(kWeekly);
  cluster.topic.internal_info_at_ms = kStart;
  cluster.poll(kStart);
  cluster.add_cursor({.name = "worker-99", .mark_delete = {101, 19}}).backlog_entries = 100;
  const auto found = cluster.findings(kStart + kMinute);
  REQUIRE(found.size() == 1);
  CHECK(detail_of<std::int64_t>(found[0], "count") == 13);
  CHECK(detail_of<std::int64_t>(found[0], "newest_created_ms") == kStart + kMinute);
}

TEST_CASE("subscription_count_growth reports a scalable topic that is too large to track") {
  LeakingClients cluster;
  cluster.topic.scalable = true;
  cluster.topic.untracked_subscriptions = 5000;
  const auto found = cluster.findings();
  REQUIRE(found.size() == 1);
  CHECK(found[0].cause == model::FindingCause::kUntracked);
}

// Four subscriptions are too few for a finding, so the result depends on whether worker-99 counts as the fifth.
TEST_CASE("subscription_count_growth does not count a job within its usual pause") {
  const bool comes_back = GENERATE(false, true);
  LeakingClients cluster;
  cluster.roll_out_days_ago({20, 15, 10, 5, 1}, /*pods=*/1);
  cluster.add_inactive_subscription("worker-99", /*created_days_ago=*/0.5, /*used=*/0.5);
  cluster.poll(kStart);
  for (int day = 1; day <= 3; ++day) {
    cluster.topic.cursors.back().consumers = comes_back ? 1 : 0;
    cluster.poll(kStart + day * kDay);
    cluster.topic.cursors.back().consumers = 0;
    cluster.poll(kStart + day * kDay + kMinute);
  }
  CHECK(cluster.findings(kStart + 3 * kDay + 12 * kHour).empty() == comes_back);
}

}  // namespace subscription_count_growth_test
