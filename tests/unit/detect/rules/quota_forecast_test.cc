#include <cmath>
#include <functional>

#include "detect/rules/registry.h"
#include "unit/detect/rules/topic_bench.h"

namespace quota_forecast_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

using DailyValue = std::function<double(double day)>;

constexpr std::int64_t kGiB = 1LL << 30;

struct QuotaBench {
  TopicBench bench;
  TimeMs now = 0;
  bool reachable = true;

  QuotaBench() {
    bench.ns.quota = model::BacklogQuota{100 * kGiB, false, std::nullopt, false, true, false};
    bench.topic.loaded = model::Loaded::kYes;
    bench.add("orders", {101, 19});
  }

  void sample(double day, double gib) {
    bench.topic.total_bytes = 200 * kGiB;
    bench.topic.backlog_bytes = std::llround(gib * static_cast<double>(kGiB));
    now = kStart + static_cast<TimeMs>(day * kDay);
    bench.snapshot.at_ms = now;
    if (reachable) bench.topic.broker_stats_at_ms = now;
    bench.snapshot.topics = {std::make_shared<model::TopicView>(bench.topic)};
    bench.snapshot.namespaces[bench.topic.ns] = bench.ns;
    detect::find_rule("quota_forecast")
        ->update_topic({bench.snapshot, bench.thresholds, bench.history.series(), {}}, *bench.snapshot.topics.front());
  }

  std::vector<model::Finding> after(double days, const DailyValue& backlog) {
    for (double day = 0; day < days; day += 1.0 / 24) sample(day, backlog(day));
    return findings_of(bench.poll(now + 1), "quota_forecast");
  }
};

double days_until(const model::Finding& finding, const char* key, TimeMs now) {
  return static_cast<double>(fact<std::int64_t>(finding, key).value_or(0) - now) / static_cast<double>(kDay);
}

}  // namespace

TEST_CASE("quota_forecast fires for size quotas that will block producers") {
  struct Row {
    const char* name;
    double days;
    DailyValue backlog;  // in GiB; the quota is 100 GiB
    bool found;
    std::function<void(QuotaBench&)> make = [](auto&) {};
  };
  const std::vector<Row> rows{
      {"full in six days", 8, [](double day) { return 20 + 7 * day; }, true},
      {"growth with a daily cycle", 8, [](double day) { return 20 + 7 * day + 5 * std::sin(day * 6.28); }, true},
      {"four days of growth after two quiet weeks", 18, [](double day) { return 6 + 16 * std::max(0.0, day - 14); },
       true},
      {"one day of growth after two quiet weeks", 15, [](double day) { return 6 + 60 * std::max(0.0, day - 14); },
       true},
      {"reached", 0.2, [](double) { return 101; }, true},
      {"beyond the forecast horizon", 8, [](double day) { return 20 + 4 * day; }, false},
      {"only two days of history", 2, [](double day) { return 40 + 20 * day; }, false},
      {"daily cycle without growth", 8, [](double day) { return 60 + 20 * std::sin(day * 6.28); }, false},
      {"a weekly job", 15, [](double day) { return 80 * std::fmod(day, 7) / 7; }, false},
      {"a weekly job just before it runs", 13.9, [](double day) { return 80 * std::fmod(day, 7) / 7; }, false},
      {"a single step", 8, [](double day) { return day < 7 ? 10 : 80; }, false},
      {"a burst that is worked off", 8, [](double day) { return day < 4 ? 10 : 90 - 15 * (day - 4); }, false},
      {"growth has stopped", 12, [](double day) { return std::min(70.0, 20 + 12 * day); }, false},
      {"negligible backlog", 8, [](double day) { return day / 4; }, false},
      {"it evicts", 8, [](double day) { return 20 + 7 * day; }, false,
       [](auto& b) { b.bench.ns.quota->evicts_by_size = true; }},
      {"no quota", 8, [](double day) { return 20 + 7 * day; }, false, [](auto& b) { b.bench.ns.quota->bytes.reset(); }},
      {"policies were not read", 8, [](double day) { return 20 + 7 * day; }, false,
       [](auto& b) { b.bench.ns.policies_known = false; }},
      {"unknown broker default", 8, [](double day) { return 20 + 7 * day; }, false,
       [](auto& b) { b.bench.ns.quota.reset(); }},
      {"not loaded", 8, [](double day) { return 20 + 7 * day; }, false,
       [](auto& b) { b.bench.topic.loaded = model::Loaded::kNo; }},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    QuotaBench bench;
    row.make(bench);
    const auto found = bench.after(row.days, row.backlog);
    REQUIRE(found.size() == (row.found ? 1 : 0));
    if (!row.found) continue;
    CHECK(found[0].severity == model::Severity::kWarning);
    CHECK(found[0].level == model::Level::kTopic);
    CHECK(found[0].topic == bench.bench.topic.name);
  }
}

TEST_CASE("quota_forecast reports a date and the policy source") {
  QuotaBench bench;
  bench.bench.snapshot.defaults.quota = bench.bench.ns.quota;
  bench.bench.ns.quota.reset();
  const auto found = bench.after(8, [](double day) { return 20 + 7 * day + 2 * std::sin(day * 6.28); });
  REQUIRE(found.size() == 1);
  CHECK(fact<std::string>(found[0], "limit_source") == "broker");
  CHECK(fact<std::int64_t>(found[0], "limit_bytes") == 100 * kGiB);
  CHECK(std::abs(days_until(found[0], "reached_ms", bench.now) - 24.0 / 7) < 0.7);
}

TEST_CASE("quota_forecast persists while the topic's load state is unknown") {
  QuotaBench bench;
  for (double day = 0; day < 8; day += 1.0 / 24) bench.sample(day, 20 + 7 * day);
  bench.bench.topic.loaded = model::Loaded::kUnknown;
  for (double day = 8; day < 8.5; day += 1.0 / 24) bench.sample(day, 1);
  CHECK(findings_of(bench.bench.poll(bench.now + 1), "quota_forecast").size() == 1);
}

TEST_CASE("an unavailable broker does not affect quota forecasts for other topics") {
  QuotaBench bench;
  bench.bench.snapshot.brokers = {
      {.name = "broker-9:8080", .partial = true, .problem = {}, .degraded_since_ms = kStart}};
  CHECK(bench.after(0.5, [](double) { return 130; }).size() == 1);
}

TEST_CASE("a week-long broker outage does not hide backlog growth") {
  QuotaBench quota;
  const auto grown = [](double day) { return 20 + 3.5 * day; };
  quota.reachable = false;
  for (double day = 0; day < 8; day += 1.0 / 24) quota.sample(day, 20);
  quota.reachable = true;
  for (double day = 8; day < 16; day += 1.0 / 24) quota.sample(day, grown(day));
  CHECK(findings_of(quota.bench.poll(quota.now + 1), "quota_forecast").size() == 1);
}

TEST_CASE("quota_forecast accounts for the TTL") {
  struct Row {
    const char* name;
    std::int64_t ttl_days;
    double age_days;  // age of the oldest unacknowledged message on day 8
    bool found;
  };
  const std::vector<Row> rows{
      {"no TTL", 0, 8, true},
      {"it reaches the quota before the first message expires", 14, 8, true},
      {"the TTL keeps the backlog below the quota", 10, 8, false},
      {"it expires", 8, 8, false},
      {"the backlog is only one day old", 10, 1, true},
      {"the TTL is not enforced", 5, 8, true},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    QuotaBench bench;
    auto& topic = bench.bench.topic;
    bench.bench.ns.ttl_seconds = row.ttl_days * 86400;
    const auto closed = kStart + static_cast<TimeMs>((8 - row.age_days) * kDay);
    topic.ledgers = model::Ledgers{{{101, 100, kGiB, closed, false}, {102, 10, kGiB, {}, false}}};
    topic.last_confirmed = model::Position{102, 9};
    topic.cursors[0].backlog_entries = 90;
    CHECK(bench.after(8, [](double day) { return 20 + 7 * day; }).size() == (row.found ? 1 : 0));
  }
}

TEST_CASE("a silence applies to quota_forecast") {
  QuotaBench bench;
  bench.bench.thresholds.silences = {{bench.bench.topic.name, {"expected to fill", {}}}};
  const auto found = bench.after(8, [](double day) { return 20 + 7 * day; });
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kInfo);
}

namespace {

constexpr std::int64_t kQuotaDays = 7;

// Fixture with a subscription that is stationary from day 1 and whose oldest message is from day 0.
struct AgeBench {
  TopicBench bench;
  AgeBench() {
    bench.ns.quota = model::BacklogQuota{std::nullopt, false, kQuotaDays * 86400, false, false, true};
    bench.topic.loaded = model::Loaded::kYes;
    bench.topic.ledgers = model::Ledgers{
        {{101, 100, kGiB, kStart, false}, {102, 100, kGiB, kStart + kDay, false}, {103, 10, kGiB, {}, false}}};
    bench.topic.last_confirmed = model::Position{103, 9};
    auto& cursor = bench.add("orders", {101, 19});
    cursor.backlog_entries = 190;
    cursor.consumers = 1;
  }
  std::vector<model::Finding> on(double day) {
    bench.poll(kStart + kDay);
    return findings_of(bench.poll(kStart + static_cast<TimeMs>(day * kDay)), "quota_forecast");
  }
};

}  // namespace

TEST_CASE("quota_forecast fires for an age quota while a subscription is stationary") {
  struct Row {
    const char* name;
    double day;
    int left;  // expected days until the quota is reached; -1 for no finding
    std::function<void(AgeBench&)> make = [](auto&) {};
  };
  const std::vector<Row> rows{
      {"stationary for less than the remaining time", 3.9, -1},
      {"stationary for longer than the remaining time", 4.1, 3},
      {"reached", 7.1, 0},
      {"the broker reports an older message", 3.8, 3,
       [](auto& b) {
         b.bench.ns.ttl_seconds = 30 * 86400;  // publish times are tracked only if a TTL is set
         b.bench.topic.cursors[0].earliest_publish_ms = kStart - kDay / 2;
       }},
      {"the TTL is shorter than the quota", 5.1, -1, [](auto& b) { b.bench.ns.ttl_seconds = 5 * 86400; }},
      {"the TTL is longer than the quota", 5.1, 2, [](auto& b) { b.bench.ns.ttl_seconds = 10 * 86400; }},
      {"the TTL is not enforced", 5.1, 2, [](auto& b) { b.bench.ns.ttl_seconds = 3 * 86400; }},
      {"reached under a TTL", 7.1, 0, [](auto& b) { b.bench.ns.ttl_seconds = 5 * 86400; }},
      {"it evicts", 7.1, -1, [](auto& b) { b.bench.ns.quota->evicts_by_age = true; }},
      {"no quota by age", 7.1, -1, [](auto& b) { b.bench.ns.quota->seconds.reset(); }},
      {"the backlog is in the open ledger and its age is unknown", 7.1, -1,
       [](auto& b) { b.bench.topic.cursors[0].mark_delete = model::Position{103, 0}; }},
      {"no backlog", 7.1, -1,
       [](auto& b) {
         b.bench.topic.cursors[0].mark_delete = model::Position{103, 9};
         b.bench.topic.cursors[0].backlog_entries = 0;
       }},
      {"the load state is unknown", 7.1, 0, [](auto& b) { b.bench.topic.loaded = model::Loaded::kUnknown; }},
      {"the topic is unloaded", 7.1, -1, [](auto& b) { b.bench.topic.loaded = model::Loaded::kNo; }},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    AgeBench bench;
    row.make(bench);
    const auto found = bench.on(row.day);
    REQUIRE(found.size() == (row.left >= 0 ? 1 : 0));
    if (row.left < 0) continue;
    CHECK(found[0].severity == model::Severity::kWarning);
    CHECK(fact<std::string>(found[0], "subscription") == "orders");
    CHECK(fact<bool>(found[0], "reached") == (row.left == 0));
    if (row.left > 0) {
      CHECK(std::lround(days_until(found[0], "reached_ms", bench.bench.snapshot.at_ms)) == row.left);
    }
  }
}

TEST_CASE("an advancing cursor gets no age quota forecast") {
  AgeBench moving;
  moving.bench.poll(kStart + 4 * kDay);
  moving.bench.topic.cursors[0].mark_delete = model::Position{101, 20};
  CHECK(findings_of(moving.bench.poll(kStart + 5 * kDay), "quota_forecast").empty());
}

TEST_CASE("a weekly consumer gets no age quota forecast during its usual pause") {
  for (const bool comes : {true, false}) {
    AgeBench weekly;
    auto& bench = weekly.bench;
    const auto last = kStart + 21 * kDay;
    bench.topic.ledgers = model::Ledgers{{{101, 100, kGiB, last, false}, {102, 10, kGiB, {}, false}}};
    bench.topic.last_confirmed = model::Position{102, 9};
    bench.topic.cursors[0].consumers = 0;
    for (int visit = comes ? 0 : 3; visit <= 3; ++visit) {
      bench.topic.cursors[0].mark_delete = model::Position{101, 19 + visit};
      bench.poll(kStart + 7 * visit * kDay);
    }
    CHECK(findings_of(bench.poll(last + 4 * kDay), "quota_forecast").empty() == comes);
  }
}

}  // namespace quota_forecast_test
