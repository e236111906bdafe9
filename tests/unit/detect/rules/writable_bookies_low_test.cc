#include <algorithm>
#include <cmath>
#include <functional>

#include "detect/forecast/disk_history.h"
#include "unit/detect/rules/topic_bench.h"

namespace writable_bookies_low_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

constexpr int kUnreachable = 100;
constexpr int kNeverSeen = 101;
constexpr int kStarts = 102;

model::BookieView bookie(int number, int state) {
  model::BookieView view;
  view.name = "bookie-" + std::to_string(number) + ":8000";
  view.reachable = state != kUnreachable && state != kNeverSeen;
  view.status_since_ms = kStart - (state == kStarts ? kMinute : kHour);
  view.down = state == kUnreachable;
  if (state == kUnreachable) view.status = 1;
  if (state == kStarts) view.status = -1;
  if (state <= 1) view.status = state;
  return view;
}

std::vector<model::Finding> evaluated(TopicBench& bench, const std::vector<int>& states,
                                      std::optional<std::int64_t> ensemble) {
  bench.snapshot.bookies.clear();
  for (const auto state : states) {
    bench.snapshot.bookies.push_back(bookie(static_cast<int>(bench.snapshot.bookies.size()), state));
  }
  bench.snapshot.cluster = "west";
  bench.snapshot.defaults.ensemble = ensemble;
  return findings_of(bench.poll(kStart), "writable_bookies_low");
}

}  // namespace

TEST_CASE("writable_bookies_low compares writable bookies with the ensemble size") {
  const auto none = std::optional<model::Severity>();
  const auto warning = std::optional(model::Severity::kWarning);
  const auto critical = std::optional(model::Severity::kCritical);
  struct Row {
    const char* why;
    std::vector<int> states;
    std::optional<std::int64_t> ensemble;
    std::optional<model::Severity> severity;
  };
  const std::vector<Row> rows{
      {"healthy cluster without a spare bookie", {1, 1, 1}, 3, none},
      {"one read-only of three", {1, 1, 0}, 3, critical},
      {"one read-only of four", {1, 1, 1, 0}, 3, warning},
      {"one unregistered of four", {1, 1, 1, -1}, 3, warning},
      {"one that starts, of four", {1, 1, 1, kStarts}, 3, warning},
      {"one read-only of five", {1, 1, 1, 1, 0}, 3, none},
      {"one unregistered of three", {1, 1, -1}, 3, critical},
      {"one that starts, of three", {1, 1, kStarts}, 3, critical},
      {"one is down, of four", {1, 1, 1, kUnreachable}, 3, warning},
      {"two are down, of three", {1, kUnreachable, kUnreachable}, 2, critical},
      {"metrics of no bookie can be read", {kNeverSeen, kNeverSeen, kNeverSeen}, 3, none},
      {"the configuration names one bookie of many", {1}, 3, none},
      {"the configuration names one bookie of many, and that is full", {0}, 3, none},
      {"unknown ensemble size", {0, 0, 1}, {}, none},
      {"all are full, one is enough", {0, 0, 0}, 1, critical},
      {"no bookies are known", {}, 2, none},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    TopicBench bench;
    const auto found = evaluated(bench, row.states, row.ensemble);
    REQUIRE(found.size() == (row.severity ? 1 : 0));
    if (!row.severity) continue;
    CHECK(found[0].severity == *row.severity);
    CHECK(found[0].level == model::Level::kCluster);
    CHECK(found[0].subject == "west");
  }
}

TEST_CASE("writable_bookies_low uses the largest namespace ensemble") {
  TopicBench bench;
  bench.ns.ensemble = 4;
  const auto found = evaluated(bench, {1, 1, 1, 0}, 2);
  REQUIRE(found.size() == 1);
  CHECK(fact<std::int64_t>(found[0], "ensemble_size") == 4);
  CHECK(fact<std::int64_t>(found[0], "writable") == 3);
}

TEST_CASE("an impossible ensemble size does not hide a bookie shortage") {
  TopicBench bench;
  bench.ns.ensemble = 5;
  const auto found = evaluated(bench, {1, 0, 0}, 2);
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kCritical);
  CHECK(fact<std::int64_t>(found[0], "ensemble_size") == 2);
  CHECK(fact<std::string>(found[0], "ensemble_too_large") == bench.topic.ns);
}

TEST_CASE("a ledger creation failure is critical regardless of bookie status") {
  TopicBench bench;
  bench.topic.last_ledger_failed = true;
  const auto found = evaluated(bench, {}, {});
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kCritical);
  CHECK(fact<std::int64_t>(found[0], "topics_without_ledger") == 1);
  bench.topic.loaded = model::Loaded::kNo;
  CHECK(evaluated(bench, {}, {}).empty());
}

namespace {

// Fixture with three bookies and an ensemble size of 3. The first bookie has grown from 50% to 85% in 14 days.
struct FillingBench : TopicBench {
  FillingBench() {
    const int hours = 14 * 24;
    for (int hour = 0; hour < hours; ++hour) {
      auto view = bookie(0, 1);
      view.dir_usage_ratio["_data"] = 0.5 + 0.025 * hour / 24;
      model::Snapshot seen;
      seen.at_ms = kStart - (hours - hour) * kHour;
      seen.bookies = {view};
      detect::observe_disks(seen, {}, thresholds, history.series());
    }
    snapshot.defaults.ensemble = 3;
  }
  FillingBench(const FillingBench&) = delete;
  FillingBench& operator=(const FillingBench&) = delete;

  testing::Evaluated with(double usage, TimeMs now) {
    snapshot.bookies = {bookie(0, 1), bookie(1, 1), bookie(2, 1)};
    snapshot.bookies[0].dir_usage_ratio["_data"] = usage;
    return poll(now);
  }
};

}  // namespace

TEST_CASE("writable_bookies_low warns if a required bookie is forecast to fill") {
  FillingBench bench;
  const auto evaluation = bench.with(0.85, kStart);
  REQUIRE(findings_of(evaluation, "disk_full_forecast").size() == 1);
  const auto found = findings_of(evaluation, "writable_bookies_low");
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kWarning);
  CHECK(fact<std::int64_t>(found[0], "filling") == 1);
}

}  // namespace writable_bookies_low_test
