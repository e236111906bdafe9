#include <cmath>
#include <functional>

#include "detect/rules/topic/quotas.h"
#include "unit/detect/rules/topic_bench.h"

namespace quota_forecast_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

using OfDay = std::function<double(double day)>;

constexpr std::int64_t kGiB = 1LL << 30;

struct QuotaBench {
  TopicBench bench;
  TimeMs now = 0;
  bool answers = true;  // its broker

  QuotaBench() {
    bench.ns.quota = model::BacklogQuota{100 * kGiB, false, std::nullopt, false, true, false};
    bench.topic.loaded = model::Loaded::kYes;
    bench.add("orders", {101, 19});
  }

  void look(double day, double gib) {
    bench.topic.total_bytes = 200 * kGiB;
    bench.topic.backlog_bytes = std::llround(gib * static_cast<double>(kGiB));
    now = kStart + static_cast<TimeMs>(day * kDay);
    bench.snapshot.at_ms = now;
    if (answers) bench.topic.broker_stats_at_ms = now;
    bench.snapshot.topics = {std::make_shared<model::TopicView>(bench.topic)};
    bench.snapshot.namespaces[bench.topic.ns] = bench.ns;
    detect::observe_quotas(bench.snapshot, bench.limits, bench.history.series());
  }

  std::vector<model::Finding> after(double days, const OfDay& backlog) {
    for (double day = 0; day < days; day += 1.0 / 24) look(day, backlog(day));
    return findings_of(bench.poll(now + 1), "quota_forecast");
  }
};

double days_until(const model::Finding& finding, const char* key, TimeMs now) {
  return static_cast<double>(fact<std::int64_t>(finding, key).value_or(0) - now) / static_cast<double>(kDay);
}

}  // namespace

TEST_CASE("a quota that will hold or fail producers, and those that will not") {
  struct Row {
    const char* name;
    double days;
    OfDay backlog;  // GiB of 100
    bool found;
    std::function<void(QuotaBench&)> make = [](auto&) {};
  };
  const std::vector<Row> rows{
      {"full in six days", 8, [](double day) { return 20 + 7 * day; }, true},
      {"under waves of the day", 8, [](double day) { return 20 + 7 * day + 5 * std::sin(day * 6.28); }, true},
      {"four days of it after two quiet weeks", 18, [](double day) { return 6 + 16 * std::max(0.0, day - 14); }, true},
      {"a day of it after two quiet weeks", 15, [](double day) { return 6 + 60 * std::max(0.0, day - 14); }, true},
      {"reached", 0.2, [](double) { return 101; }, true},
      {"further away than was watched", 8, [](double day) { return 20 + 4 * day; }, false},
      {"two days of it", 2, [](double day) { return 40 + 20 * day; }, false},
      {"a queue as it should be", 8, [](double day) { return 60 + 20 * std::sin(day * 6.28); }, false},
      {"a job of each week", 15, [](double day) { return 80 * std::fmod(day, 7) / 7; }, false},
      {"a burst that is worked off", 8, [](double day) { return day < 4 ? 10 : 90 - 15 * (day - 4); }, false},
      {"came to rest", 12, [](double day) { return std::min(70.0, 20 + 12 * day); }, false},
      {"next to nothing", 8, [](double day) { return day / 4; }, false},
      {"it evicts", 8, [](double day) { return 20 + 7 * day; }, false,
       [](auto& b) { b.bench.ns.quota->evicts_by_size = true; }},
      {"no quota", 8, [](double day) { return 20 + 7 * day; }, false, [](auto& b) { b.bench.ns.quota->bytes.reset(); }},
      {"policies were not read", 8, [](double day) { return 20 + 7 * day; }, false,
       [](auto& b) { b.bench.ns.policies_known = false; }},
      {"left to brokers that do not tell", 8, [](double day) { return 20 + 7 * day; }, false,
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

TEST_CASE("the range of a forecast, and where the quota is from") {
  QuotaBench bench;
  bench.bench.snapshot.defaults.quota = bench.bench.ns.quota;
  bench.bench.ns.quota.reset();
  const auto found = bench.after(8, [](double day) { return 20 + 7 * day + 2 * std::sin(day * 6.28); });
  REQUIRE(found.size() == 1);
  CHECK(fact<std::string>(found[0], "limit_source") == "broker");
  CHECK(fact<std::int64_t>(found[0], "limit_bytes") == 100 * kGiB);
  CHECK(std::abs(days_until(found[0], "reached_ms", bench.now) - 24.0 / 7) < 0.7);
  CHECK(days_until(found[0], "reached_earliest_ms", bench.now) < days_until(found[0], "reached_ms", bench.now));
  CHECK(days_until(found[0], "reached_ms", bench.now) < days_until(found[0], "reached_latest_ms", bench.now));
}

TEST_CASE("while nobody tells of the topic nothing is forgotten") {
  QuotaBench bench;
  for (double day = 0; day < 8; day += 1.0 / 24) bench.look(day, 20 + 7 * day);
  bench.bench.topic.loaded = model::Loaded::kUnknown;
  for (double day = 8; day < 8.5; day += 1.0 / 24) bench.look(day, 1);
  CHECK(findings_of(bench.bench.poll(bench.now + 1), "quota_forecast").size() == 1);
}

// One broker that was away, or a topic too large to be read, had ended all forecasts.
TEST_CASE("a broker that is away is no matter of another one's topics") {
  QuotaBench bench;
  bench.bench.snapshot.brokers = {
      {.name = "broker-9:8080", .partial = true, .problem = {}, .degraded_since_ms = kStart}};
  CHECK(bench.after(0.5, [](double) { return 130; }).size() == 1);
}

TEST_CASE("a broker that was away for a week hides no slope") {
  QuotaBench quota;
  const auto grown = [](double day) { return 20 + 3.5 * day; };
  quota.answers = false;
  for (double day = 0; day < 8; day += 1.0 / 24) quota.look(day, 20);
  quota.answers = true;
  for (double day = 8; day < 16; day += 1.0 / 24) quota.look(day, grown(day));
  CHECK(findings_of(quota.bench.poll(quota.now + 1), "quota_forecast").size() == 1);
}

TEST_CASE("under a TTL a backlog grows until it is as old") {
  struct Row {
    const char* name;
    std::int64_t ttl_days;
    double age_days;  // of the oldest message that waits, at the end of eight days of growth to 76 %
    bool found;
  };
  const std::vector<Row> rows{
      {"no TTL", 0, 8, true},
      {"it reaches the quota before the first message expires", 14, 8, true},
      {"as much as comes within the TTL fits in", 10, 8, false},
      {"it expires", 8, 8, false},
      {"whoever lags has but a day behind him", 10, 1, true},
      {"the TTL does not act", 5, 8, true},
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

TEST_CASE("an exception silences it") {
  QuotaBench bench;
  bench.bench.limits.silences = {{bench.bench.topic.name, {"a queue that is let fill", {}}}};
  const auto found = bench.after(8, [](double day) { return 20 + 7 * day; });
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kInfo);
}

namespace {

constexpr std::int64_t kQuotaDays = 7;

// One whose oldest message was written on day 0, in a ledger that was closed then, and who stands from day 1 on.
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

TEST_CASE("a quota by age is reached while a subscription stands") {
  struct Row {
    const char* name;
    double day;
    int left;  // days until it is reached, rounded; -1: no finding
    std::function<void(AgeBench&)> make = [](auto&) {};
  };
  const std::vector<Row> rows{
      {"it stood for three days, and four are left", 3.9, -1},
      {"it stood for as long as is left", 4.1, 3},
      {"reached", 7.1, 0},
      {"the broker told of an older message", 3.8, 3,
       [](auto& b) {
         b.bench.ns.ttl_seconds = 30 * 86400;  // else nobody asks
         b.bench.topic.cursors[0].earliest_publish_ms = kStart - kDay / 2;
       }},
      {"a TTL takes it before", 5.1, -1, [](auto& b) { b.bench.ns.ttl_seconds = 5 * 86400; }},
      {"a TTL takes it after", 5.1, 2, [](auto& b) { b.bench.ns.ttl_seconds = 10 * 86400; }},
      {"a TTL that does not act", 5.1, 2, [](auto& b) { b.bench.ns.ttl_seconds = 3 * 86400; }},
      {"reached under a TTL", 7.1, 0, [](auto& b) { b.bench.ns.ttl_seconds = 5 * 86400; }},
      {"it evicts", 7.1, -1, [](auto& b) { b.bench.ns.quota->evicts_by_age = true; }},
      {"no quota by age", 7.1, -1, [](auto& b) { b.bench.ns.quota->seconds.reset(); }},
      {"what waits is in the open ledger, and nothing tells how old it is", 7.1, -1,
       [](auto& b) { b.bench.topic.cursors[0].mark_delete = model::Position{103, 0}; }},
      {"nothing waits", 7.1, -1,
       [](auto& b) {
         b.bench.topic.cursors[0].mark_delete = model::Position{103, 9};
         b.bench.topic.cursors[0].backlog_entries = 0;
       }},
      {"a poll that does not tell whether it is loaded", 7.1, 0,
       [](auto& b) { b.bench.topic.loaded = model::Loaded::kUnknown; }},
      {"not loaded: nobody checks", 7.1, -1, [](auto& b) { b.bench.topic.loaded = model::Loaded::kNo; }},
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

TEST_CASE("who moves is no forecast") {
  AgeBench moving;
  moving.bench.poll(kStart + 4 * kDay);
  moving.bench.topic.cursors[0].mark_delete = model::Position{101, 20};
  CHECK(findings_of(moving.bench.poll(kStart + 5 * kDay), "quota_forecast").empty());
}

TEST_CASE("who comes each week is waited for") {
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
