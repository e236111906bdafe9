#include <cmath>
#include <functional>

#include "unit/detect/rules/topic_bench.h"

namespace subscription_count_growth_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

TimeMs days_ago(double days) { return kStart - std::llround(days * kDay); }

struct CountBench : TopicBench {
  // Adds a subscription with a backlog and no consumer. Both times are in days before kStart.
  void leave(const std::string& name, double created, double used) {
    auto& cursor = add(name, {101, 19});
    cursor.backlog_entries = 100;
    cursor.created_ms = days_ago(created);
    cursor.flow_ms = days_ago(used);
  }

  // Each rollout, given in days before kStart, replaces the pods of the previous one.
  void roll_out(const std::vector<double>& days, int pods = 2, const std::string& prefix = "worker-") {
    for (std::size_t i = 1; i < days.size(); ++i) {
      for (int pod = 0; pod < pods; ++pod)
        leave(prefix + std::to_string(topic.cursors.size()), days[i - 1], days[i] - 0.01);
    }
  }

  // Adds five subscriptions whose names share no pattern. They were created `interval` days apart.
  void leave_unrelated(double interval, double last_used) {
    double used = last_used;
    for (const auto* name : {"otter", "heron", "badger", "lynx", "marten"}) {
      leave(name, used + interval, used);
      used += interval;
    }
  }

  std::vector<model::Finding> found(TimeMs now = kStart) { return findings_of(poll(now), "subscription_count_growth"); }
};

const std::vector<double> kWeekly{45, 38, 31, 24, 17, 10, 3};

}  // namespace

TEST_CASE("subscription_count_growth distinguishes leaks from normal changes in a first scan") {
  struct Row {
    const char* name;
    std::function<void(CountBench&)> make;
    std::vector<std::string> groups = {};
  };
  const auto jobs = [](CountBench& bench, double days_between_last_runs) {
    for (int i = 0; i < 7; ++i)
      bench.leave("export-" + std::to_string(i), 50 - 6 * i, 0.1 + days_between_last_runs * i);
  };
  const std::vector<Row> rows{
      {"weekly rollouts", [](auto& b) { b.roll_out(kWeekly); }, {"worker-*"}},
      {"the third rollout", [](auto& b) { b.roll_out({14, 5, 3, 0.1}); }, {"worker-*"}},
      {"a crash loop of two days", [](auto& b) { b.roll_out({2, 1.5, 1, 0.5, 0.1}, 20); }, {"worker-*"}},
      {"two clients", [](auto& b) { b.roll_out(kWeekly), b.roll_out(kWeekly, 1, "api-"); }, {"api-*", "worker-*"}},
      {"a leak beside jobs", [&](auto& b) { b.roll_out(kWeekly), jobs(b, 1); }, {"worker-*"}},
      {"names without a pattern", [](auto& b) { b.leave_unrelated(1, 4); }, {""}},
      {"expiration is far away",
       [](auto& b) { b.roll_out(kWeekly), b.ns.expiration_minutes = 365 * 1440; },
       {"worker-*"}},
      {"expiration keeps the count constant",
       [](auto& b) { b.roll_out(kWeekly), b.ns.expiration_minutes = 40 * 1440; }},
      {"two large rollouts", [](auto& b) { b.roll_out({20, 10, 1}, 10); }},
      {"four subscriptions", [](auto& b) { b.roll_out({20, 15, 10, 5, 1}, 1); }},
      {"a test of two days", [](auto& b) { b.roll_out({7, 6.5, 6, 5.5, 5}); }},
      {"a leak that was fixed", [](auto& b) { b.roll_out({45, 41, 37, 33, 29, 25}); }},
      {"nightly jobs", [&](auto& b) { jobs(b, 0.1); }},
      {"weekly jobs on different days", [&](auto& b) { jobs(b, 1); }},
      {"unrelated names from a whole year", [](auto& b) { b.leave_unrelated(70, 4); }},
      {"silenced", [](auto& b) { b.roll_out(kWeekly), b.thresholds.silences = {{"worker", {"known", {}}}}; }},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    CountBench bench;
    row.make(bench);
    std::vector<std::string> groups;
    for (const auto& finding : bench.found()) groups.push_back(finding.group);
    CHECK(groups == row.groups);
  }
}

TEST_CASE("subscription_count_growth names the namespace, the pattern and the owner, and counts partitions once") {
  CountBench bench;
  bench.thresholds.owners = {{"worker", "team-shop"}};
  bench.roll_out(kWeekly);
  const auto found = findings_of(bench.poll_partitions(kStart, 3), "subscription_count_growth");
  REQUIRE(found.size() == 1);
  CHECK(found[0].ns == bench.topic.ns);
  CHECK(found[0].subject == bench.topic.ns + " [worker-*]");
  CHECK(found[0].owner == "team-shop");
  CHECK(fact<std::int64_t>(found[0], "count") == 12);
}

TEST_CASE("subscription_count_growth lasts between two rollouts, and ends with a cleanup") {
  CountBench bench;
  bench.roll_out({14, 5, 3, 0.1});
  for (int day = 0; day <= 14; ++day) CHECK(bench.found(kStart + day * kDay).size() == 1);
  bench.topic.cursors.clear();
  CHECK(bench.found(kStart + 14 * kDay + kMinute).empty());
}

TEST_CASE("subscription_count_growth does not count a job within its usual pause") {
  const bool comes_back = GENERATE(false, true);
  CountBench bench;
  bench.roll_out({20, 15, 10, 5, 1}, 1);
  bench.leave("worker-99", 0.5, 0.5);
  bench.poll(kStart);
  for (int day = 1; day <= 3; ++day) {
    bench.topic.cursors.back().consumers = comes_back ? 1 : 0;
    bench.poll(kStart + day * kDay);
    bench.topic.cursors.back().consumers = 0;
    bench.poll(kStart + day * kDay + kMinute);
  }
  CHECK(bench.found(kStart + 3 * kDay + 12 * kHour).empty() == comes_back);
}

}  // namespace subscription_count_growth_test
