#include <algorithm>
#include <cmath>
#include <functional>

#include "results/groups.h"
#include "unit/detect/rules/bookie_bench.h"

namespace reconstruction_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

constexpr TimeMs kRollover = 4 * kHour;
constexpr std::int64_t kDaySeconds = 86400;

// Two bookies of 100 GB are 86% full. A backlog has added 3 GB per day to each for 20 days, so three days are left.
struct AgedBench : TopicBench {
  double backlog_days = 20;
  double usage = 0.86;
  std::function<void(model::Ledger&)> edit_ledger = [](auto&) {};

  AgedBench() {
    snapshot.cluster = "west";
    snapshot.defaults.write_quorum = 2;
    snapshot.defaults.ttl_seconds = 0;
    for (const auto* name : {"bookie-1:8000", "bookie-2:8000"}) {
      auto& view = snapshot.bookies.emplace_back(bookie(1));
      view.name = name;
      view.capacity_bytes = 100 * kGb;
    }
    add("debug", {0, -1}).backlog_entries = 1000;
  }

  Evaluated scan(TimeMs now = kStart) {
    std::vector<model::Ledger> ledgers;
    for (auto closed = kStart - std::llround(backlog_days * kDay) + kRollover; closed <= now; closed += kRollover) {
      ledgers.push_back({std::ssize(ledgers), 100, kGb / 2, closed, false});
      edit_ledger(ledgers.back());
    }
    topic.last_confirmed = model::Position{ledgers.back().id, 99};
    ledgers.push_back({std::ssize(ledgers), 0, 0, {}, false});
    topic.ledgers = model::Ledgers(ledgers);
    topic.total_bytes = topic.backlog_bytes = topic.ledgers.sums().bytes;
    for (auto& view : snapshot.bookies) view.dir_usage_ratio["_data"] = usage;
    return poll(now);
  }
};

struct Variant {
  const char* name;
  std::function<void(AgedBench&)> change;
  double days_left = 3;
};

bool has_days_left(const Evaluated& evaluation, double days) {
  const auto full_ms = fact<std::int64_t>(findings_of(evaluation, "disk_full_forecast").at(0), "full_ms").value();
  const auto left = static_cast<double>(full_ms - evaluation.at_ms) / kDay;
  UNSCOPED_INFO("days left: " << left);
  return std::abs(left / days - 1) < 0.1;
}

bool says(const Evaluated& evaluation, const std::string& rule, std::string_view text) {
  return findings_of(evaluation, rule).at(0).summary.find(text) != std::string::npos;
}

bool lacks(const Evaluated& evaluation, std::string_view text) {
  return std::ranges::any_of(evaluation.storage.not_seen,
                             [&](const auto& line) { return line.find(text) != line.npos; });
}

bool has_disk_finding(const Evaluated& evaluation) {
  return std::ranges::any_of(evaluation.findings,
                             [](const auto& finding) { return finding.rule.starts_with("disk_"); });
}

}  // namespace

TEST_CASE("the first poll reports disk growth and a date as estimates, and a cleanup ends them") {
  AgedBench bench;
  const auto first = bench.scan();
  CHECK(has_days_left(first, 3));
  CHECK(says(first, "disk_full_forecast", "estimate from the ledgers"));
  CHECK(says(first, "disk_growth_flat_traffic", "traffic of other topics is unknown"));
  CHECK(says(first, "disk_growth_flat_traffic", "inactive or stuck cursors (100%"));
  const auto groups = results::ranked_groups(first, {});
  CHECK(groups.size() == 1);
  for (const auto& group : groups) CHECK(group.growth_bytes_per_day == 3 * kGb);

  bench.topic.cursors.clear();
  const auto after = bench.scan(kStart + kMinute);
  CHECK(!has_disk_finding(after));
}

TEST_CASE("ledgers date a full disk unless a limit stops the growth first") {
  const std::vector<Variant> variants{
      {"a leak of four days", [](auto& b) { b.backlog_days = 4; }},
      {"a distant TTL", [](auto& b) { b.ns.ttl_seconds = 30 * kDaySeconds; }},
      {"a TTL that begins a day too late", [](auto& b) { b.backlog_days = 26, b.ns.ttl_seconds = 30 * kDaySeconds; }},
      {"a quiet weekend", [](auto& b) { b.edit_ledger = [](auto& l) { *l.bytes /= l.id < 105 ? 1 : 1000; }; }, 4.7},
      {"a shorter retention", [](auto& b) { b.ns.retention = model::Retention{1440, -1}; }},
      {"one copy", [](auto& b) { b.ns.write_quorum = 1; }, 6},
      {"a smaller disk", [](auto& b) { b.snapshot.bookies[0].capacity_bytes = 70 * kGb; }, 2.1},
      {"traffic has doubled", [](auto& b) { b.edit_ledger = [](auto& l) { *l.bytes *= l.id < 96 ? 1 : 2; }; }, 1.5},
      {"an impossible close time",
       [](auto& b) { b.edit_ledger = [](auto& l) { *l.closed_ms *= l.id == 70 ? 2 : 1; }; }},
  };
  for (const auto& variant : variants) {
    INFO(variant.name);
    AgedBench bench;
    variant.change(bench);
    CHECK(has_days_left(bench.scan(), variant.days_left));
  }
}

TEST_CASE("surviving ledgers are not mistaken for growth") {
  const std::vector<Variant> variants{
      {"acknowledged data under retention",
       [](auto& b) { b.topic.cursors.clear(), b.ns.retention = model::Retention{20 * 1440, -1}; }},
      {"a backlog within the retention time", [](auto& b) { b.ns.retention = model::Retention{30 * 1440, -1}; }},
      {"a backlog within the retention size", [](auto& b) { b.ns.retention = model::Retention{-1, 80'000}; }},
      {"a namespace TTL", [](auto& b) { b.ns.ttl_seconds = 20 * kDaySeconds; }},
      {"a topic TTL", [](auto& b) { b.snapshot.topic_policies[b.topic.name].ttl_seconds = 20 * kDaySeconds; }},
      {"a TTL that begins before the disk is full",
       [](auto& b) { b.usage = 0.7, b.ns.ttl_seconds = 25 * kDaySeconds; }},
      {"eviction by size", [](auto& b) { b.ns.quota = model::BacklogQuota{66 * kGb, true, {}, false, true, false}; }},
      {"eviction by age",
       [](auto& b) { b.ns.quota = model::BacklogQuota{{}, false, 20 * kDaySeconds, true, false, true}; }},
      {"a nightly job", [](auto& b) { b.backlog_days = 1; }},
      {"a nightly job that stays behind", [](auto& b) { b.topic.cursors[0].flow_ms = kStart - 9 * kHour; }},
      {"a weekly job with enough space", [](auto& b) { b.backlog_days = 6.5, b.usage = 0.6; }},
      {"a slow consumer", [](auto& b) { b.topic.cursors[0].consumers = 1; }},
      {"no producers", [](auto& b) { b.topic.publishers = 0; }},
      {"a silent producer", [](auto& b) { b.edit_ledger = [](auto& l) { *l.closed_ms -= 4 * kDay; }; }},
      {"tiered storage", [](auto& b) { b.edit_ledger = [](auto& l) { l.offloaded = l.id < 60; }; }},
  };
  for (const auto& variant : variants) {
    INFO(variant.name);
    AgedBench bench;
    variant.change(bench);
    CHECK(!has_disk_finding(bench.scan()));
  }
}

TEST_CASE("a reconstruction says what it lacks") {
  AgedBench bench;
  SECTION("close times") {
    bench.edit_ledger = [](auto& ledger) { ledger.closed_ms.reset(); };
    const auto result = bench.scan();
    CHECK(result.disks.empty());
    CHECK(lacks(result, "close times are missing"));
  }
  SECTION("disk sizes") {
    for (auto& view : bench.snapshot.bookies) view.capacity_bytes.reset();
    const auto result = bench.scan();
    CHECK(lacks(result, "3.0 GB per day"));
    CHECK(says(result, "disk_full_forecast", "The disk size is unknown"));
  }
  SECTION("a producer") {
    bench.topic.publishers = 0;
    CHECK(lacks(bench.scan(), "has no producer"));
  }
  SECTION("cursor positions") {
    bench.topic.cursors[0].mark_delete.reset();
    CHECK(lacks(bench.scan(), "positions were not read"));
  }
  SECTION("the topics of a broker") {
    bench.snapshot.brokers.emplace_back().partial = true;
    CHECK(says(bench.scan(), "disk_full_forecast", "the growth may be faster"));
  }
  SECTION("the topics of other shards") {
    bench.snapshot.scope.shard = {0, 2};
    CHECK(says(bench.scan(), "disk_full_forecast", "the growth may be faster"));
  }
}

TEST_CASE("measured samples replace the reconstruction", "[slow]") {
  AgedBench bench;
  SECTION("they confirm it") {
    for (int i = 0; i < 24 * 15; ++i) {
      INFO(i);
      bench.usage = 0.45 + 0.03 * i / 24;
      const auto result = bench.scan(kStart + i * kHour);
      REQUIRE(std::abs(result.disks.at(0).per_day - 0.03) < 0.002);
      const auto growth = findings_of(result, "disk_growth_flat_traffic").at(0);
      REQUIRE(std::abs(fact<double>(growth, "pinned_percent").value() - 100) < 10);
      if (i > 24 * 14) CHECK(!growth.evidence.contains("history_source"));
    }
  }
  SECTION("they contradict it") {
    for (int i = 0; i < 8 * 3; ++i) bench.scan(kStart + i * 3 * kHour);
    CHECK(findings_of(bench.scan(kStart + 3 * kDay), "disk_full_forecast").empty());
  }
}

}  // namespace reconstruction_test
