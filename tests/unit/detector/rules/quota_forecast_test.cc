#include <cmath>
#include <functional>

#include "detector/rules/registry.h"
#include "unit/builders/cluster_builder.h"
#include "unit/builders/selectors.h"

namespace quota_forecast_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

using DailyValue = std::function<double(double day)>;

constexpr std::int64_t kGiB = 1LL << 30;

// A topic whose backlog quota of 100 GiB blocks producers.
struct TopicWithSizeQuota : ClusterBuilder {
  TimeMs now = 0;
  bool reachable = true;

  TopicWithSizeQuota() {
    ns.quota = model::BacklogQuota{.bytes = 100 * kGiB, .size_configured = true};
    topic.loaded = model::Loaded::kYes;
    add_cursor({.name = "orders", .mark_delete = {101, 19}});
  }

  void sample(double day, double gib) {
    topic.total_bytes = 200 * kGiB;
    topic.backlog_bytes = std::llround(gib * static_cast<double>(kGiB));
    now = kStart + static_cast<TimeMs>(day * kDay);
    snapshot.at_ms = now;
    if (reachable) topic.broker_stats_at_ms = now;
    snapshot.topics = {std::make_shared<model::TopicView>(topic)};
    snapshot.namespaces[topic.ns] = ns;
    detector::find_rule("quota_forecast")
        ->update_topic({snapshot, thresholds, history.series(), {}}, *snapshot.topics.front());
  }

  std::vector<model::Finding> findings_after_days(double days, const DailyValue& backlog) {
    for (double day = 0; day < days; day += 1.0 / 24) sample(day, backlog(day));
    return findings_of(poll(now + 1), "quota_forecast");
  }
};

double days_until(const model::Finding& finding, const char* key, TimeMs now) {
  return static_cast<double>(detail_of<std::int64_t>(finding, key).value_or(0) - now) / static_cast<double>(kDay);
}

}  // namespace

TEST_CASE("quota_forecast fires for size quotas that will block producers") {
  struct Row {
    const char* name;
    double days;
    DailyValue backlog;  // in GiB; the quota is 100 GiB
    bool found;
    std::function<void(TopicWithSizeQuota&)> change = [](auto&) {};
  };
  const std::vector<Row> rows{
      {.name = "full in six days", .days = 8, .backlog = [](double day) { return 20 + 7 * day; }, .found = true},
      {.name = "growth with a daily cycle",
       .days = 8,
       .backlog = [](double day) { return 20 + 7 * day + 5 * std::sin(day * 6.28); },
       .found = true},
      {.name = "four days of growth after two quiet weeks",
       .days = 18,
       .backlog = [](double day) { return 6 + 16 * std::max(0.0, day - 14); },
       .found = true},
      {.name = "one day of growth after two quiet weeks",
       .days = 15,
       .backlog = [](double day) { return 6 + 60 * std::max(0.0, day - 14); },
       .found = true},
      {.name = "reached", .days = 0.2, .backlog = [](double) { return 101; }, .found = true},
      {.name = "beyond the forecast horizon",
       .days = 8,
       .backlog = [](double day) { return 20 + 4 * day; },
       .found = false},
      {.name = "only two days of history",
       .days = 2,
       .backlog = [](double day) { return 40 + 20 * day; },
       .found = false},
      {.name = "daily cycle without growth",
       .days = 8,
       .backlog = [](double day) { return 60 + 20 * std::sin(day * 6.28); },
       .found = false},
      {.name = "a weekly job",
       .days = 15,
       .backlog = [](double day) { return 80 * std::fmod(day, 7) / 7; },
       .found = false},
      {.name = "a weekly job just before it runs",
       .days = 13.9,
       .backlog = [](double day) { return 80 * std::fmod(day, 7) / 7; },
       .found = false},
      {.name = "a single step", .days = 8, .backlog = [](double day) { return day < 7 ? 10 : 80; }, .found = false},
      {.name = "a burst that is worked off",
       .days = 8,
       .backlog = [](double day) { return day < 4 ? 10 : 90 - 15 * (day - 4); },
       .found = false},
      {.name = "growth has stopped",
       .days = 12,
       .backlog = [](double day) { return std::min(70.0, 20 + 12 * day); },
       .found = false},
      {.name = "negligible backlog", .days = 8, .backlog = [](double day) { return day / 4; }, .found = false},
      {.name = "it evicts",
       .days = 8,
       .backlog = [](double day) { return 20 + 7 * day; },
       .found = false,
       .change = [](auto& b) { b.ns.quota->evicts_by_size = true; }},
      {.name = "no quota",
       .days = 8,
       .backlog = [](double day) { return 20 + 7 * day; },
       .found = false,
       .change = [](auto& b) { b.ns.quota->bytes.reset(); }},
      {.name = "policies were not read",
       .days = 8,
       .backlog = [](double day) { return 20 + 7 * day; },
       .found = false,
       .change = [](auto& b) { b.ns.policies_known = false; }},
      {.name = "unknown broker default",
       .days = 8,
       .backlog = [](double day) { return 20 + 7 * day; },
       .found = false,
       .change = [](auto& b) { b.ns.quota.reset(); }},
      {.name = "not loaded",
       .days = 8,
       .backlog = [](double day) { return 20 + 7 * day; },
       .found = false,
       .change = [](auto& b) { b.topic.loaded = model::Loaded::kNo; }},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    TopicWithSizeQuota cluster;
    row.change(cluster);
    const auto found = cluster.findings_after_days(row.days, row.backlog);
    REQUIRE(found.size() == (row.found ? 1 : 0));
    if (!row.found) continue;
    CHECK(found[0].severity == model::Severity::kWarning);
    CHECK(found[0].level == model::Level::kTopic);
    CHECK(found[0].topic == cluster.topic.name);
  }
}

TEST_CASE("quota_forecast reports a date and the policy source") {
  TopicWithSizeQuota cluster;
  cluster.snapshot.defaults.quota = cluster.ns.quota;
  cluster.ns.quota.reset();
  const auto found = cluster.findings_after_days(8, [](double day) { return 20 + 7 * day + 2 * std::sin(day * 6.28); });
  REQUIRE(found.size() == 1);
  CHECK(detail_of<std::string>(found[0], "limit_source") == "broker");
  CHECK(detail_of<std::int64_t>(found[0], "limit_bytes") == 100 * kGiB);
  // After eight days, the backlog is about 24 GiB below the quota and grows by 7 GiB per day.
  CHECK(std::abs(days_until(found[0], "reached_ms", cluster.now) - 24.0 / 7) < 0.7);
}

TEST_CASE("quota_forecast persists while the topic's load state is unknown") {
  TopicWithSizeQuota cluster;
  for (double day = 0; day < 8; day += 1.0 / 24) cluster.sample(day, 20 + 7 * day);
  cluster.topic.loaded = model::Loaded::kUnknown;
  for (double day = 8; day < 8.5; day += 1.0 / 24) cluster.sample(day, /*gib=*/1);
  CHECK(findings_of(cluster.poll(cluster.now + 1), "quota_forecast").size() == 1);
}

TEST_CASE("an unavailable broker does not affect quota forecasts for other topics") {
  TopicWithSizeQuota cluster;
  cluster.snapshot.brokers = {{.name = "broker-9:8080", .partial = true, .problem = {}, .degraded_since_ms = kStart}};
  CHECK(cluster.findings_after_days(0.5, [](double) { return 130; }).size() == 1);
}

TEST_CASE("a week-long broker outage does not hide backlog growth") {
  TopicWithSizeQuota quota;
  const auto grown = [](double day) { return 20 + 3.5 * day; };
  quota.reachable = false;
  for (double day = 0; day < 8; day += 1.0 / 24) quota.sample(day, /*gib=*/20);
  quota.reachable = true;
  for (double day = 8; day < 16; day += 1.0 / 24) quota.sample(day, grown(day));
  CHECK(findings_of(quota.poll(quota.now + 1), "quota_forecast").size() == 1);
}

TEST_CASE("quota_forecast does not fire if an enforced TTL keeps the backlog below the quota") {
  struct Row {
    const char* name;
    std::int64_t ttl_days;
    double age_days;  // age of the oldest unacknowledged message on day 8
    bool found;
  };
  const std::vector<Row> rows{
      {.name = "no TTL", .ttl_days = 0, .age_days = 8, .found = true},
      {.name = "it reaches the quota before the first message expires", .ttl_days = 14, .age_days = 8, .found = true},
      {.name = "the TTL keeps the backlog below the quota", .ttl_days = 10, .age_days = 8, .found = false},
      {.name = "it expires", .ttl_days = 8, .age_days = 8, .found = false},
      {.name = "the backlog is only one day old", .ttl_days = 10, .age_days = 1, .found = true},
      {.name = "the TTL is not enforced", .ttl_days = 5, .age_days = 8, .found = true},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    TopicWithSizeQuota cluster;
    auto& topic = cluster.topic;
    cluster.ns.ttl_seconds = row.ttl_days * 86400;
    const auto closed = kStart + static_cast<TimeMs>((8 - row.age_days) * kDay);
    topic.ledgers = model::Ledgers{
        {{.id = 101, .entries = 100, .bytes = kGiB, .closed_ms = closed}, {.id = 102, .entries = 10, .bytes = kGiB}}};
    topic.last_confirmed = model::Position{102, 9};
    topic.cursors[0].backlog_entries = 90;
    CHECK(cluster.findings_after_days(8, [](double day) { return 20 + 7 * day; }).size() == (row.found ? 1 : 0));
  }
}

TEST_CASE("a silence applies to quota_forecast") {
  TopicWithSizeQuota cluster;
  cluster.thresholds.silences = {{.selector = by_topic(cluster.topic.name), .silence = {.reason = "expected to fill"}}};
  const auto found = cluster.findings_after_days(8, [](double day) { return 20 + 7 * day; });
  REQUIRE(found.size() == 1);
  CHECK(found[0].severity == model::Severity::kInfo);
}

namespace {

constexpr std::int64_t kQuotaDays = 7;

// A subscription that is stationary from day 1 and whose oldest message is from day 0.
struct TopicWithAgeQuota : ClusterBuilder {
  TopicWithAgeQuota() {
    ns.quota = model::BacklogQuota{.seconds = kQuotaDays * 86400, .age_configured = true};
    topic.loaded = model::Loaded::kYes;
    topic.ledgers = model::Ledgers{{{.id = 101, .entries = 100, .bytes = kGiB, .closed_ms = kStart},
                                    {.id = 102, .entries = 100, .bytes = kGiB, .closed_ms = kStart + kDay},
                                    {.id = 103, .entries = 10, .bytes = kGiB}}};
    topic.last_confirmed = model::Position{103, 9};
    auto& cursor = add_cursor({.name = "orders", .mark_delete = {101, 19}});
    cursor.backlog_entries = 190;
    cursor.consumers = 1;
  }
  std::vector<model::Finding> findings_on_day(double day) {
    poll(kStart + kDay);
    return findings_of(poll(kStart + static_cast<TimeMs>(day * kDay)), "quota_forecast");
  }
};

}  // namespace

TEST_CASE("quota_forecast fires for an age quota while a subscription is stationary") {
  struct Row {
    const char* name;
    double day;
    int days_left;  // expected days until the quota is reached; -1 for no finding
    std::function<void(TopicWithAgeQuota&)> change = [](auto&) {};
  };
  const std::vector<Row> rows{
      {.name = "stationary for less than the remaining time", .day = 3.9, .days_left = -1},
      {.name = "stationary for longer than the remaining time", .day = 4.1, .days_left = 3},
      {.name = "reached", .day = 7.1, .days_left = 0},
      {.name = "the broker reports an older message",
       .day = 3.8,
       .days_left = 3,
       .change =
           [](auto& b) {
             b.ns.ttl_seconds = 30 * 86400;  // publish times are tracked only if a TTL is set
             b.topic.cursors[0].earliest_publish_ms = kStart - kDay / 2;
           }},
      {.name = "the TTL is shorter than the quota",
       .day = 5.1,
       .days_left = -1,
       .change = [](auto& b) { b.ns.ttl_seconds = 5 * 86400; }},
      {.name = "the TTL is longer than the quota",
       .day = 5.1,
       .days_left = 2,
       .change = [](auto& b) { b.ns.ttl_seconds = 10 * 86400; }},
      {.name = "the TTL is not enforced",
       .day = 5.1,
       .days_left = 2,
       .change = [](auto& b) { b.ns.ttl_seconds = 3 * 86400; }},
      {.name = "reached under a TTL",
       .day = 7.1,
       .days_left = 0,
       .change = [](auto& b) { b.ns.ttl_seconds = 5 * 86400; }},
      {.name = "it evicts", .day = 7.1, .days_left = -1, .change = [](auto& b) { b.ns.quota->evicts_by_age = true; }},
      {.name = "no quota by age", .day = 7.1, .days_left = -1, .change = [](auto& b) { b.ns.quota->seconds.reset(); }},
      {.name = "the backlog is in the open ledger and its age is unknown",
       .day = 7.1,
       .days_left = -1,
       .change = [](auto& b) { b.topic.cursors[0].mark_delete = model::Position{103, 0}; }},
      {.name = "no backlog",
       .day = 7.1,
       .days_left = -1,
       .change =
           [](auto& b) {
             b.topic.cursors[0].mark_delete = model::Position{103, 9};
             b.topic.cursors[0].backlog_entries = 0;
           }},
      {.name = "the load state is unknown",
       .day = 7.1,
       .days_left = 0,
       .change = [](auto& b) { b.topic.loaded = model::Loaded::kUnknown; }},
      {.name = "the topic is unloaded",
       .day = 7.1,
       .days_left = -1,
       .change = [](auto& b) { b.topic.loaded = model::Loaded::kNo; }},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    TopicWithAgeQuota cluster;
    row.change(cluster);
    const auto found = cluster.findings_on_day(row.day);
    REQUIRE(found.size() == (row.days_left >= 0 ? 1 : 0));
    if (row.days_left < 0) continue;
    CHECK(found[0].severity == model::Severity::kWarning);
    CHECK(detail_of<std::string>(found[0], "subscription") == "orders");
    CHECK(detail_of<bool>(found[0], "reached") == (row.days_left == 0));
    if (row.days_left > 0) {
      CHECK(std::lround(days_until(found[0], "reached_ms", cluster.snapshot.at_ms)) == row.days_left);
    }
  }
}

TEST_CASE("an advancing cursor gets no age quota forecast") {
  TopicWithAgeQuota moving;
  moving.poll(kStart + 4 * kDay);
  moving.topic.cursors[0].mark_delete = model::Position{101, 20};
  CHECK(findings_of(moving.poll(kStart + 5 * kDay), "quota_forecast").empty());
}

TEST_CASE("a weekly consumer gets no age quota forecast during its usual pause") {
  for (const bool returns_weekly : {true, false}) {
    TopicWithAgeQuota cluster;
    const auto last = kStart + 21 * kDay;
    cluster.topic.ledgers = model::Ledgers{
        {{.id = 101, .entries = 100, .bytes = kGiB, .closed_ms = last}, {.id = 102, .entries = 10, .bytes = kGiB}}};
    cluster.topic.last_confirmed = model::Position{102, 9};
    cluster.topic.cursors[0].consumers = 0;
    for (int visit = returns_weekly ? 0 : 3; visit <= 3; ++visit) {
      cluster.topic.cursors[0].mark_delete = model::Position{101, 19 + visit};
      cluster.poll(kStart + 7 * visit * kDay);
    }
    CHECK(findings_of(cluster.poll(last + 4 * kDay), "quota_forecast").empty() == returns_weekly);
  }
}

}  // namespace quota_forecast_test
