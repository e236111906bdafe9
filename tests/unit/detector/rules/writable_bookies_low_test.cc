#include <algorithm>
#include <cmath>
#include <functional>

#include "detector/bookie/measure_disks.h"
#include "detector/forecast/disk_history.h"
#include "unit/builders/cluster_builder.h"

namespace writable_bookies_low_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

constexpr int kUnreachable = 100;
constexpr int kNeverSeen = 101;
constexpr int kStarting = 102;

model::BookieView bookie(int number, int state) {
  model::BookieView view;
  view.name = "bookie-" + std::to_string(number) + ":8000";
  view.reachable = state != kUnreachable && state != kNeverSeen;
  view.status_since_ms = kStart - (state == kStarting ? kMinute : kHour);
  view.down = state == kUnreachable;
  if (state == kUnreachable) view.status = kWritable;
  if (state == kStarting) view.status = kUnregistered;
  if (state <= kWritable) view.status = state;
  return view;
}

std::vector<model::Finding> findings_with(ClusterBuilder& cluster, const std::vector<int>& states,
                                          std::optional<std::int64_t> ensemble) {
  cluster.snapshot.bookies.clear();
  for (const auto state : states) {
    cluster.snapshot.bookies.push_back(bookie(static_cast<int>(cluster.snapshot.bookies.size()), state));
  }
  cluster.snapshot.cluster = "west";
  cluster.snapshot.defaults.ensemble = ensemble;
  return findings_of(cluster.poll(kStart), "writable_bookies_low");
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
      {"healthy cluster without a spare bookie", {kWritable, kWritable, kWritable}, 3, none},
      {"one read-only of three", {kWritable, kWritable, kReadOnly}, 3, critical},
      {"one read-only of four", {kWritable, kWritable, kWritable, kReadOnly}, 3, warning},
      {"one unregistered of four", {kWritable, kWritable, kWritable, kUnregistered}, 3, none},
      {"one that starts, of four", {kWritable, kWritable, kWritable, kStarting}, 3, none},
      {"one read-only of five", {kWritable, kWritable, kWritable, kWritable, kReadOnly}, 3, none},
      {"one unregistered of three", {kWritable, kWritable, kUnregistered}, 3, critical},
      {"one that starts, of three", {kWritable, kWritable, kStarting}, 3, critical},
      {"one is down, of four", {kWritable, kWritable, kWritable, kUnreachable}, 3, warning},
      {"two are silent, of three, and no write has failed", {kWritable, kUnreachable, kUnreachable}, 2, warning},
      {"metrics of no bookie can be read", {kNeverSeen, kNeverSeen, kNeverSeen}, 3, none},
      {"the configuration names one bookie of many", {kWritable}, 3, none},
      {"the configuration names one bookie of many, and that is full", {kReadOnly}, 3, none},
      {"unknown ensemble size", {kReadOnly, kReadOnly, kWritable}, {}, none},
      {"all are full, one is enough", {kReadOnly, kReadOnly, kReadOnly}, 1, critical},
      {"no bookies are known", {}, 2, none},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    ClusterBuilder cluster;
    const auto found = findings_with(cluster, row.states, row.ensemble);
    REQUIRE(found.size() == (row.severity ? 1 : 0));
    if (!row.severity) continue;
    CHECK(found[0].severity == *row.severity);
    CHECK(found[0].level == model::Level::kCluster);
    CHECK(found[0].subject == "west");
  }
}

TEST_CASE("writable_bookies_low uses the largest namespace ensemble") {
  ClusterBuilder cluster;
  cluster.ns.ensemble = 4;
  const auto found = findings_with(cluster, {kWritable, kWritable, kWritable, kReadOnly}, /*ensemble=*/2);
  REQUIRE(found.size() == 1);
  CHECK(detail_of<std::int64_t>(found[0], "ensemble_size") == 4);
  CHECK(detail_of<std::int64_t>(found[0], "writable") == 3);
}

TEST_CASE("writable_bookies_low uses the default ensemble if a namespace needs more bookies than exist") {
  ClusterBuilder cluster;
  cluster.ns.ensemble = 5;
  const auto found = findings_with(cluster, {kWritable, kReadOnly, kReadOnly}, /*ensemble=*/2);
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kCritical);
  CHECK(detail_of<std::int64_t>(found[0], "ensemble_size") == 2);
  CHECK(detail_of<std::string>(found[0], "ensemble_too_large") == cluster.topic.ns);
}

TEST_CASE("a ledger creation failure is critical regardless of bookie status") {
  ClusterBuilder cluster;
  cluster.topic.last_ledger_failed = true;
  const auto found = findings_with(cluster, {}, {});
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kCritical);
  CHECK(detail_of<std::int64_t>(found[0], "topics_without_ledger") == 1);
  CHECK(found[0].cause == model::FindingCause::kLedgerCreation);  // Only a finding without a cause mutes the disk page.
  cluster.topic.loaded = model::Loaded::kNo;
  CHECK(findings_with(cluster, {}, {}).empty());
}

namespace {

// Three bookies and an ensemble size of 3. The first bookie has grown from 50% to 85% in 14 days.
struct FillingBookie : ClusterBuilder {
  FillingBookie() {
    const int hours = 14 * 24;
    for (int hour = 0; hour < hours; ++hour) {
      auto view = bookie(0, kWritable);
      view.dir_usage_ratio["_data"] = 0.5 + 0.025 * hour / 24;
      model::Snapshot seen;
      seen.at_ms = kStart - (hours - hour) * kHour;
      seen.bookies = {view};
      results::Evaluation earlier;
      earlier.measured_disks = detector::measure_disks(seen, history.series(), earlier);
      detector::observe_disks(seen, earlier, thresholds, history.series());
    }
    snapshot.defaults.ensemble = 3;
  }

  testing::Evaluated poll_with_usage(double usage, TimeMs now) {
    snapshot.bookies = {bookie(0, kWritable), bookie(1, kWritable), bookie(2, kWritable)};
    snapshot.bookies[0].dir_usage_ratio["_data"] = usage;
    return poll(now);
  }
};

}  // namespace

TEST_CASE("a disk forecast causes no finding about lost bookies, with or without a network") {
  FillingBookie cluster;
  const auto evaluation = cluster.poll_with_usage(0.85, kStart);
  REQUIRE(findings_of(evaluation, "disk_full_forecast").size() == 1);
  CHECK(findings_of(evaluation, "writable_bookies_low").empty());

  for (auto& view : cluster.snapshot.bookies) view.reachable = false;
  for (int minute = 1; minute <= 5; ++minute) {
    const auto without_network = cluster.poll_without_data(kStart + minute * kMinute);
    CHECK(findings_of(without_network, "disk_full_forecast").size() == 1);
    CHECK(findings_of(without_network, "writable_bookies_low").empty());
  }
}

TEST_CASE("a spare bookie that is unregistered for a minute has one finding, which ends when it registers") {
  FillingBookie cluster;
  cluster.snapshot.defaults.ensemble = 2;
  cluster.poll_with_usage(0.85, kStart);
  cluster.snapshot.bookies[1].status = kUnregistered;
  const auto during = cluster.poll(kStart + kMinute);
  CHECK(findings_of(during, "bookie_unregistered").at(0).summary.ends_with("if one more bookie is lost."));
  CHECK(findings_of(during, "writable_bookies_low").empty());

  const auto after = cluster.poll_with_usage(0.85, kStart + 2 * kMinute);
  CHECK(findings_of(after, "bookie_unregistered").empty());
  CHECK(findings_of(after, "writable_bookies_low").empty());
}

}  // namespace writable_bookies_low_test
