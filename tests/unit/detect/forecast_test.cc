#include "detect/forecast/forecast.h"

#include <algorithm>
#include <cmath>
#include <functional>

#include "detect/forecast/forecast_text.h"
#include "detect/forecast/rates.h"
#include "unit/detect/rules/full_bookie.h"

namespace forecast_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Severity;

namespace {

constexpr double kNever = results::kUnlimited;
constexpr std::int64_t kDaySeconds = 86400;

// A topic with a ledger for every four hours. Days count from kStart.
struct TestTopic {
  std::string name = "orders";
  double gb_per_day = 3;
  double stored_days = 20;
  std::optional<double> backlog_days = 20;    // of the subscription 'crm-sync'
  std::optional<double> consumed_share = {};  // if set, its consumer is connected and handles this share
  std::function<double(double day)> traffic = [](double) { return 1; };  // a factor for `gb_per_day`
  std::function<void(model::NamespaceView&)> set_policies = [](auto&) {};
  std::function<void(model::Ledger&)> edit_ledger = [](auto&) {};
  bool has_only_broker_stats = false;
  bool has_rate = true;                       // false if the producers connect too briefly for the broker's rate
  std::optional<std::int64_t> bytes_in = {};  // the broker's counter, if it is not the stored size
  TimeMs inspection_age_ms = 0;
  std::optional<std::int64_t> backlog_bytes = {};  // in the broker stats, if it has changed since the inspection
};

// By default, two bookies of 100 GB are 86% full. An old leak adds 3 GB per day to each, so three days are left.
struct TestCluster : ClusterBuilder {
  std::vector<TestTopic> topics{{}};
  double usage = 0.86;
  double imbalance = 0;  // the first disk has this much more usage, and the second this much less

  TestCluster() {
    snapshot.cluster = "west";
    snapshot.defaults.write_quorum = 2;
    snapshot.defaults.ttl_seconds = 0;
    for (const auto* name : {"bookie-1:8000", "bookie-2:8000"}) {
      auto& view = snapshot.bookies.emplace_back(bookie(1));
      view.name = name;
      view.capacity_bytes = 100 * kGb;
    }
  }

  Evaluated scan(double day = 0) {
    const auto now = kStart + std::llround(day * kDay);
    snapshot.topics.clear();
    for (const auto& one : topics) add_topic(one, now);
    for (auto& view : snapshot.bookies) view.dir_usage_ratio["_data"] = usage - imbalance;
    snapshot.bookies.front().dir_usage_ratio["_data"] = usage + imbalance;
    return poll_without_data(now);
  }

  // Polls every hour from day 0, and returns the last result. `change` gets the day before each poll.
  Evaluated watch(double days, const std::function<void(double)>& change) {
    snapshot.interval = std::chrono::hours{1};
    for (int hour = 0;; ++hour) {
      change(hour / 24.0);
      auto evaluation = scan(hour / 24.0);
      if (hour >= days * 24) return evaluation;
    }
  }

 private:
  static std::vector<model::Ledger> ledgers_of(const TestTopic& spec, TimeMs now) {
    std::vector<model::Ledger> ledgers;
    for (auto age = std::llround(spec.stored_days * 6) - 1; age >= 0; --age) {
      const auto closed_ms = now - age * 4 * kHour;
      const auto gb = spec.gb_per_day / 6 * spec.traffic(static_cast<double>(closed_ms - kStart - 1) / kDay);
      spec.edit_ledger(ledgers.emplace_back(std::ssize(ledgers), 100, std::llround(gb * kGb), closed_ms, false));
    }
    ledgers.push_back({std::ssize(ledgers), 0, 0, {}, false});
    return ledgers;
  }

  void add_topic(const TestTopic& spec, TimeMs now) {
    constexpr std::int64_t kMessageBytes = 1000;
    topic.ns = "acme/" + std::string(model::without_partition(spec.name));
    topic.name = "persistent://" + topic.ns + "/" + spec.name;
    auto& policies = snapshot.namespaces[topic.ns] = ns;
    policies.name = topic.ns;
    spec.set_policies(policies);
    topic.ledgers = model::Ledgers(ledgers_of(spec, now - spec.inspection_age_ms));
    topic.last_confirmed = model::Position{topic.ledgers.list().back().id - 1, 99};
    topic.total_bytes = topic.ledgers.sums().bytes;
    topic.bytes_in = spec.bytes_in ? spec.bytes_in : topic.total_bytes;
    topic.messages_in = *topic.bytes_in / kMessageBytes;
    topic.rate_in = spec.has_rate ? spec.gb_per_day * kGb / kMessageBytes / kDaySeconds : 0;
    topic.cursors.clear();
    const auto first_unread = std::llround((spec.stored_days - spec.backlog_days.value_or(0)) * 6);
    topic.backlog_bytes = topic.ledgers.sums_from(first_unread).bytes;
    if (spec.backlog_days) {
      auto& cursor = add_cursor({.name = "crm-sync", .mark_delete = {first_unread, -1}});
      cursor.backlog_entries = topic.ledgers.sums_from(first_unread).entries;
      cursor.consumers = spec.consumed_share ? 1 : 0;
      cursor.rate_out = topic.rate_in * spec.consumed_share.value_or(0);
    }
    broker_stats_only = spec.has_only_broker_stats;
    if (broker_stats_only) topic.ledgers = {}, topic.stats_at_ms = topic.internal_at_ms = 0;
    const auto view = fetch(now);
    view->stats_at_ms -= spec.inspection_age_ms;
    view->internal_at_ms -= spec.inspection_age_ms;
    for (auto& cursor : view->cursors) cursor.position_at_ms -= spec.inspection_age_ms;
    if (spec.backlog_bytes) view->backlog_bytes = spec.backlog_bytes;
    snapshot.topics.push_back(view);
  }
};

auto retention(std::int64_t days, std::int64_t gb = -1) {
  return [=](model::NamespaceView& ns) {
    ns.retention = model::Retention{days < 0 ? -1 : days * 1440, gb < 0 ? -1 : gb * kGb >> 20};
  };
}

auto ttl(std::int64_t days) {
  return [=](model::NamespaceView& ns) { ns.ttl_seconds = days * kDaySeconds; };
}

auto quota(std::int64_t gb) {
  return [=](model::NamespaceView& ns) { ns.quota = model::BacklogQuota{gb * kGb, true, {}, false, true, false}; };
}

double days_left(const results::DiskForecast& disk, TimeMs now) {
  return disk.full_ms ? static_cast<double>(*disk.full_ms - now) / kDay : kNever;
}

double days_left(const Evaluated& evaluation) {
  return days_left(*detect::most_urgent_disk(evaluation), evaluation.at_ms);
}

bool is_about(double days, double expected, double tolerance = 0.1) {
  UNSCOPED_INFO(days << " instead of " << expected);
  return days == expected || std::abs(days / expected - 1) < tolerance;
}

Severity severity_of(const Evaluated& evaluation, const std::string& rule = "disk_full_forecast") {
  const auto found = findings_of(evaluation, rule);
  return found.empty() ? Severity::kInfo : found.front().severity;
}

bool says(const Evaluated& evaluation, const std::string& rule, std::string_view text) {
  const auto summary = findings_of(evaluation, rule).at(0).summary;
  UNSCOPED_INFO(summary);
  return summary.find(text) != std::string::npos;
}

}  // namespace

TEST_CASE("the first scan dates the disk from a topic's ledgers, cursors and policies") {
  struct Row {
    const char* name;
    TestTopic topic;
    double days_left;
  };
  const auto on_weekdays = [](double day) { return std::fmod(-day, 7) <= 2 ? 0 : 1.4; };
  const auto with_backfill = [](double day) { return day >= -1.5 && day < -1.25 ? 60 : 1; };
  const auto rows = std::vector<Row>{
      {"an old leak", {}, 3},
      {"a leak of two days", {.stored_days = 2, .backlog_days = 2}, 3},
      {"working days ahead", {.traffic = on_weekdays}, 3 / 1.4},
      {"a weekend ahead", {.traffic = [&](double day) { return on_weekdays(day - 3); }}, 2 + 3 / 1.4},
      {"a backfill", {.traffic = with_backfill}, 3},
      {"a backfill on a quiet topic, followed by a trickle",
       {.traffic = [](double day) { return day < -1      ? 0.001
                                           : day < -0.75 ? 60
                                                         : 0.01; }},
       kNever},
      {"a weekly batch", {.traffic = [](double day) { return std::fmod(-day, 7) > 6 ? 7 : 0; }}, 3.0 / 7},
      {"a batch every five days", {.traffic = [](double day) { return std::fmod(-day, 5) <= 1 ? 7 : 0; }}, 4 + 3.0 / 7},
      {"traffic that surged yesterday", {.traffic = [](double day) { return day >= -1 ? 8 : 1; }}, 3.0 / 8},
      {"traffic that surged five days ago", {.traffic = [](double day) { return day >= -5 ? 8 : 1; }}, 3.0 / 8},
      {"an import of two days", {.traffic = [](double day) { return day >= -3 && day < -1 ? 100 : 1; }}, 3},
      {"a producer that left a trickle", {.traffic = [](double day) { return day < -4 ? 1 : 0.02; }}, kNever},
      {"a producer that stopped", {.traffic = [](double day) { return day < -4 ? 1 : 0; }}, kNever},
      {"a load that has just ended",
       {.stored_days = 0.5,
        .backlog_days = {},
        .traffic = [](double day) { return day < -0.3 ? 100 : 0; },
        .set_policies = retention(-1)},
       kNever},
      {"a consumer at a third of the rate", {.consumed_share = 1.0 / 3}, 4.5},
      {"a consumer that catches up", {.consumed_share = 3}, kNever},
      {"one copy", {.set_policies = [](auto& ns) { ns.write_quorum = 1; }}, 6},
      {"a TTL that begins too late", {.set_policies = ttl(24)}, 3},
      {"a TTL that begins in time", {.set_policies = ttl(22)}, kNever},
      {"a TTL that is not enforced", {.set_policies = ttl(7)}, 3},
      {"a quota that begins in time", {.set_policies = quota(65)}, kNever},
      {"a quota that leaves almost no space", {.gb_per_day = 3.01, .set_policies = quota(69)}, 3},
      {"a quota that is not enforced", {.set_policies = quota(10)}, 3},
      {"a leak that outgrows retention in two days", {.backlog_days = 18, .set_policies = retention(20)}, 5},
      {"settled retention", {.backlog_days = {}, .set_policies = retention(20)}, kNever},
      {"retention that is still filling", {.backlog_days = {}, .set_policies = retention(30)}, 3},
      {"retention that settles in time", {.backlog_days = {}, .set_policies = retention(22)}, kNever},
      {"retention that is not enforced", {.backlog_days = {}, .set_policies = retention(7)}, 3},
      {"a backfill that has just expired",
       {.stored_days = 3.5,
        .backlog_days = {},
        .traffic = [](double day) { return day < -3.1 ? 60 : 1; },
        .set_policies = retention(3)},
       kNever},
      {"unlimited retention", {.backlog_days = {}, .set_policies = retention(-1)}, 3},
      {"a size limit that is reached", {.backlog_days = {}, .set_policies = retention(-1, 60)}, kNever},
      {"a size limit above the disk size", {.backlog_days = {}, .set_policies = retention(-1, 500)}, 3},
      {"unlimited retention without a ledger list",
       {.backlog_days = {}, .set_policies = retention(-1), .has_only_broker_stats = true},
       3},
      {"settled retention at the busiest hour, without a ledger list",
       {.gb_per_day = 5,
        .backlog_days = {},
        .traffic = [](double) { return 0.6; },
        .set_policies = retention(20),
        .has_only_broker_stats = true},
       kNever},
      {"offloading that stopped long ago", {.edit_ledger = [](auto& one) { one.offloaded = one.id == 0; }}, 3},
      {"no close times", {.edit_ledger = [](auto& one) { one.closed_ms.reset(); }}, 3},
      {"an impossible close time", {.edit_ledger = [](auto& one) { *one.closed_ms *= one.id == 70 ? 2 : 1; }}, 3},
  };
  for (const auto& row : rows) {
    INFO(row.name);
    TestCluster cluster;
    cluster.topics = {row.topic};
    CHECK(is_about(days_left(cluster.scan()), row.days_left));
  }
}

TEST_CASE("the date does not depend on small topics, partitions or the unit of size") {
  const auto with_retained_topic = [] {
    TestCluster cluster;
    cluster.usage = 0.7;
    cluster.topics.push_back({.name = "audit", .stored_days = 3, .backlog_days = {}, .set_policies = retention(5)});
    return cluster;
  };
  const auto expected = days_left(with_retained_topic().scan());
  REQUIRE(is_about(expected, (25.0 - 6) / 3));
  auto cluster = with_retained_topic();
  SECTION("a topic of 1 MB is added") {
    const auto policy = GENERATE(0, 1, 14, -1);
    cluster.topics.push_back(
        {.name = "tiny", .gb_per_day = 0.001, .stored_days = 1, .backlog_days = 1, .set_policies = retention(policy)});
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

TEST_CASE("working days after a weekend are not a surge, and stand in for the rest of the week") {
  const auto wednesday = 6 - static_cast<double>(kStart % (7 * kDay)) / kDay;  // The epoch began on a Thursday.
  TestCluster cluster;
  cluster.topics = {{.stored_days = 4,
                     .backlog_days = {},
                     .traffic = [=](double day) { return day < wednesday - 2 ? 0.5 : 2; },
                     .set_policies = retention(-1)}};
  cluster.usage = 0.95 - 0.03 * (5 * 2 + 2 * 0.5);
  CHECK(is_about(days_left(cluster.scan(wednesday)), 7));
}

TEST_CASE("a backfill frees its space on the day when it expires") {
  const auto age = GENERATE(2, 9);
  TestCluster cluster;
  cluster.topics.push_back({.name = "audit",
                            .stored_days = 10,
                            .backlog_days = {},
                            .traffic = [=](double day) { return day >= -age && day < 0.5 - age ? 11 : 1; },
                            .set_policies = retention(10)});
  CHECK(is_about(days_left(cluster.scan()), age == 9 ? 3 + 5 : 3));
}

TEST_CASE("a backlog that a TTL keeps young is not expected to be consumed") {
  TestCluster cluster;
  cluster.topics.push_back(
      {.name = "audit", .gb_per_day = 1, .stored_days = 7, .backlog_days = 7, .set_policies = ttl(7)});
  cluster.usage = 0.8;
  CHECK(is_about(days_left(cluster.scan()), 5));
}

TEST_CASE("the daemon remembers the traffic of a large topic whose ledgers are deleted") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1.0 / 6, .backlog_days = {}, .set_policies = retention(-1), .has_rate = false}};
  const auto evaluation = cluster.watch(1.5, [&](double day) {
    cluster.topics[0].bytes_in = std::llround(3 * std::fmod(day, 0.8) * kGb);  // A topic load resets the counter.
  });
  CHECK(is_about(days_left(evaluation), 3));
}

TEST_CASE("a large topic keeps its projection between two inspections") {
  TestCluster cluster;
  cluster.topics = {{.backlog_days = {}, .set_policies = retention(-1, 500)}};
  const auto evaluation = cluster.watch(0.5, [&](double day) {
    cluster.topics[0].bytes_in = std::llround((60 + 3 * day) * kGb);
    cluster.topics[0].inspection_age_ms = std::llround(std::max(0.0, day - 0.25) * kDay);
  });
  CHECK(is_about(days_left(evaluation), 3));
}

TEST_CASE("a backlog that was consumed after the last inspection is not projected") {
  TestCluster cluster;
  cluster.topics = {{.inspection_age_ms = kHour, .backlog_bytes = kGb}};
  CHECK(is_about(cluster.scan().growth.projected_bytes, 2 * kGb));
}

TEST_CASE("a peak brings the date forward only if it recurs") {
  TestCluster cluster;
  cluster.topics[0].gb_per_day = 1;
  const auto days_left_with = [&](const auto& is_high) {
    return days_left(cluster.watch(8, [&](double day) {
      cluster.topics[0].backlog_days = cluster.topics[0].stored_days = 20 + day;
      cluster.usage = 0.67 + 0.01 * day + (is_high(day) ? 0.15 : 0);
    }));
  };
  SECTION("every third day") {
    CHECK(is_about(days_left_with([](double day) { return std::fmod(day, 3) < 0.5; }), 5));
  }
  SECTION("one backfill") {
    CHECK(is_about(days_left_with([](double day) { return day > 3.5 && day < 4.5; }), 20));
  }
  SECTION("a cleanup") {
    CHECK(is_about(days_left_with([](double day) { return day < 5.5; }), 20));
  }
}

TEST_CASE("a job that may return does not hide a far earlier date") {
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 2}, {.name = "audit", .stored_days = 6, .backlog_days = 6}};
  CHECK(is_about(days_left(cluster.scan()), 9.0 / 5));
}

TEST_CASE("a possible nightly job pages later than a stalled consumer while the disk has space") {
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 60, .stored_days = 5.0 / 6, .backlog_days = 5.0 / 6}};
  cluster.usage = 0.7;
  SECTION("ten hours are left") { CHECK(severity_of(cluster.scan()) == Severity::kWarning); }
  SECTION("five hours are left") {
    cluster.usage = 0.82;
    CHECK(severity_of(cluster.scan()) == Severity::kCritical);
  }
  SECTION("a consumer is connected") {
    cluster.topics[0].consumed_share = 0.01;
    CHECK(severity_of(cluster.scan()) == Severity::kCritical);
  }
}

TEST_CASE("a job's consumed backlog is not counted twice while it awaits compaction") {
  TestCluster cluster;
  const auto evaluation = cluster.watch(5.5, [&](double day) {
    const auto idle_days = std::fmod(day, 1);
    cluster.topics = {{.gb_per_day = 40, .stored_days = 2 + day, .backlog_days = idle_days}};
    if (idle_days == 0) cluster.topics[0].consumed_share = 1;
    cluster.usage = 0.4 + 0.4 * std::max(idle_days, 1 - 3 * idle_days);
  });
  CHECK(days_left(evaluation) == kNever);
}

TEST_CASE("a disk that holds mostly other files still has an outlook for its topics") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}, .set_policies = retention(1)}};
  const auto evaluation = cluster.scan();
  CHECK(detect::outlook_text(cluster.snapshot, evaluation, evaluation.disks.at(0)).ends_with("within 30 days."));
  CHECK(detect::caveats_text(evaluation, evaluation.disks.at(0)).ends_with("may fill sooner."));
}

TEST_CASE("a weekly job that is hours late gives a conditional date") {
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

TEST_CASE("each disk has its own date") {
  TestCluster cluster;
  cluster.snapshot.bookies[1].capacity_bytes = 50 * kGb;
  const auto evaluation = cluster.scan();
  CHECK(is_about(days_left(evaluation.disks.at(0), kStart), 3));
  CHECK(is_about(days_left(evaluation.disks.at(1), kStart), 1.5));
  CHECK(detect::most_urgent_disk(evaluation)->bookie == "bookie-2:8000");

  SECTION("a read-only bookie leaves its share to the others") {
    cluster.snapshot.bookies[1].status = 0;
    CHECK(is_about(days_left(cluster.scan(0.001)), 1.5));
  }
  SECTION("a restarting bookie does not") {
    cluster.snapshot.bookies[1].status = -1;
    cluster.snapshot.bookies[1].status_since_ms = kStart;
    CHECK(is_about(days_left(cluster.scan(0.001)), 3));
  }
}

TEST_CASE("a date that depends on a young backlog states its condition and needs less notice") {
  struct Row {
    double backlog_days;
    double days_left;
    Severity severity;
  };
  const auto row = GENERATE(Row{6, 7, Severity::kInfo}, Row{6, 4, Severity::kWarning},
                            Row{1.5, 6, Severity::kWarning},  // full before the backlog is eight days old
                            Row{7, 2.5, Severity::kWarning}, Row{7, 1.2, Severity::kCritical},
                            Row{3, 2.5, Severity::kCritical}, Row{0.5, 4, Severity::kInfo},  // may be a nightly job
                            Row{0.5, 0.8, Severity::kWarning}, Row{1, 0.4, Severity::kCritical});
  INFO(row.backlog_days << " days old, " << row.days_left << " days left");
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 10, .stored_days = row.backlog_days, .backlog_days = row.backlog_days}};
  cluster.usage = 0.95 - row.days_left / 10;
  const auto evaluation = cluster.scan();
  CHECK(is_about(days_left(evaluation), row.days_left));
  CHECK(severity_of(evaluation) == row.severity);
  CHECK(says(evaluation, "disk_full_forecast", "If 'crm-sync' does not return, read-only in about"));
  CHECK(findings_of(evaluation, "disk_growth_flat_traffic").empty());
}

TEST_CASE("a severity rises at three and ten days, and falls only well beyond them") {
  TestCluster cluster;
  double day = 0;
  const auto severity_with = [&](double days) {
    cluster.usage = 0.95 - 0.03 * days;
    return severity_of(cluster.scan(day += 0.001));
  };
  CHECK(severity_with(11) == Severity::kInfo);
  CHECK(severity_with(9.5) == Severity::kWarning);
  CHECK(severity_with(11) == Severity::kWarning);
  CHECK(severity_with(3.2) == Severity::kWarning);
  CHECK(severity_with(2.9) == Severity::kCritical);
  CHECK(severity_with(4) == Severity::kCritical);
  CHECK(severity_with(5) == Severity::kWarning);
  CHECK(severity_with(16) == Severity::kInfo);
}

TEST_CASE("an unknown rate gives a caveat and no reassuring date") {
  TestCluster cluster;
  cluster.topics = {{.gb_per_day = 0.1}, {.name = "archive", .stored_days = 60, .backlog_days = 60}};
  cluster.topics[1].edit_ledger = [](model::Ledger& ledger) { ledger.offloaded = ledger.id < 240; };
  const auto distant = cluster.scan();
  CHECK(days_left(distant) == kNever);
  CHECK(distant.growth.caveat.find("is unknown") != std::string::npos);

  cluster.topics[0].gb_per_day = 1;
  const auto near = cluster.scan(0.001);
  CHECK(is_about(days_left(near), 9));
  CHECK(says(near, "disk_full_forecast", "may fill sooner"));
}

TEST_CASE("without a disk size, the forecast assumes that the disk holds only topic data") {
  TestCluster cluster;
  for (auto& view : cluster.snapshot.bookies) view.capacity_bytes.reset();
  const auto evaluation = cluster.scan();
  CHECK(is_about(days_left(evaluation), 9.0 / 86 * 20));
  CHECK(says(evaluation, "disk_full_forecast", "disk size is unknown"));
}

TEST_CASE("the forecast without a backlog frees each disk by its share of the data") {
  TestCluster cluster;
  cluster.topics.push_back({.name = "audit", .gb_per_day = 1, .backlog_days = {}, .set_policies = retention(-1)});
  cluster.snapshot.bookies[0].live_bytes = 100 * kGb;
  cluster.snapshot.bookies[1].live_bytes = 60 * kGb;
  const auto evaluation = cluster.scan();
  const auto disks = detect::forecast_without(evaluation, {[](const auto& one) { return one.cursor == "crm-sync"; }});
  // Both copies of 60 GB are freed, and 1 GB per day remains.
  CHECK(is_about(disks.at(0).usage, 0.86 - 1.2 * 100 / 160, 0.01));
  CHECK(is_about(disks.at(1).usage, 0.86 - 1.2 * 60 / 160, 0.01));
  CHECK(is_about(days_left(disks.at(0), kStart), 84));
  CHECK(is_about(days_left(disks.at(1), kStart), 54));
  CHECK(disks.at(0).severity == Severity::kInfo);
}

TEST_CASE("flat-traffic growth names the leak on the first scan, and ends with it") {
  TestCluster cluster;
  const auto first = cluster.scan();
  CHECK(severity_of(first, "disk_growth_flat_traffic") == Severity::kWarning);
  CHECK(says(first, "disk_growth_flat_traffic", "3.0% per day because of the backlog of 'crm-sync' in acme/orders"));
  CHECK(first.cursors.at(0).growth_bytes_per_day == 3 * kGb);

  cluster.topics[0].backlog_days.reset();
  const auto after = cluster.scan(0.001);
  CHECK(findings_of(after, "disk_growth_flat_traffic").empty());
  CHECK(findings_of(after, "disk_full_forecast").empty());
}

TEST_CASE("measured growth that no topic explains is one more inflow") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}, .set_policies = retention(1)}};
  SECTION("it is dated after two days, and reported as lasting after a week") {
    const auto grow = [&](double day) { cluster.usage = 0.5 + 0.03 * day; };
    const auto days = GENERATE(2.25, 7.25);
    const auto evaluation = cluster.watch(days, grow);
    CHECK(is_about(days_left(evaluation), 15 - days));
    CHECK(cause(findings_of(evaluation, "disk_growth_flat_traffic")) == (days > 7 ? "unexplained" : ""));
  }
  SECTION("an enlarged disk is not taken for a cleanup") {
    const auto evaluation = cluster.watch(4, [&](double day) {
      const auto gb = day < 2.5 ? 100 : 150;
      for (auto& view : cluster.snapshot.bookies) view.capacity_bytes = gb * kGb;
      cluster.usage = (50 + 10 * day) / gb;
    });
    CHECK(is_about(days_left(evaluation), (0.95 * 150 - 90) / 10));
  }
  SECTION("a single step is not growth") {
    CHECK(days_left(cluster.watch(4, [&](double day) { cluster.usage = day < 3.5 ? 0.5 : 0.8; })) == kNever);
  }
  SECTION("deleted data between daily compactions is not growth") {
    const auto days = GENERATE(2.25, 2.75, 3.5);
    CHECK(days_left(cluster.watch(days, [&](double day) { cluster.usage = 0.7 + std::fmod(day, 1) / 10; })) > 30);
  }
  SECTION("growth that is slower than the daily fluctuation shows in a longer history") {
    const auto grow = [&](double day) { cluster.usage = 0.7 + 0.01 * day + 0.03 * std::sin(day * 17); };
    const auto evaluation = cluster.watch(12, grow);
    CHECK(is_about(evaluation.disks[0].unexplained_per_day.value(), 0.01, 0.5));
  }
  SECTION("ledgers that the broker does not trim are not explained by their topic") {
    const auto days = GENERATE(0, 1);
    cluster.topics[0] = {.backlog_days = {}, .set_policies = retention(days, -days), .has_only_broker_stats = days > 0};
    const auto evaluation = cluster.watch(4, [&](double day) {
      cluster.topics[0].stored_days = 15 + day;
      cluster.usage = 0.5 + 0.03 * day;
    });
    CHECK(is_about(days_left(evaluation), 11));
  }
  SECTION("a steep rise is dated after one day") {
    const auto grow = [&](double day) { cluster.usage = 0.4 + 0.3 * std::max(0.0, day - 3); };
    CHECK(is_about(days_left(cluster.watch(4.1, grow)), 0.22 / 0.3));
  }
  SECTION("topics that shrink while the disk stays the same leave no growth to explain") {
    cluster.usage = 0.7;
    const auto evaluation = cluster.watch(4, [&](double day) {
      cluster.topics[0] = {.stored_days = 16 - 3 * day, .backlog_days = {}, .set_policies = retention(16)};
    });
    CHECK(evaluation.disks[0].unexplained_per_day == 0);
  }
  SECTION("growth that has ended is not continued") {
    CHECK(days_left(cluster.watch(12, [&](double day) { cluster.usage = 0.3 + 0.06 * std::min(day, 8.5); })) == kNever);
  }
  SECTION("what one disk gains from the others counts only if it is too much for chance") {
    cluster.usage = 0.5;
    const auto per_day = GENERATE(0.03, 0.06);
    const auto evaluation = cluster.watch(4, [&](double day) { cluster.imbalance = per_day * day; });
    CHECK(is_about(days_left(evaluation), per_day > 0.05 ? 0.21 / 0.06 : kNever));
  }
  SECTION("a bookie's overhead on growing topics is not a finding of its own") {
    cluster.topics[0] = {.backlog_days = {}, .set_policies = retention(-1)};
    const auto evaluation = cluster.watch(7.25, [&](double day) {
      cluster.topics[0].stored_days = 5 + day;
      cluster.usage = 0.2 + 0.035 * day;
    });
    CHECK(cause(findings_of(evaluation, "disk_growth_flat_traffic")) == "retention");
  }
  SECTION("a new bookie that catches up with the others does not grow without a reason") {
    cluster.topics[0] = {.backlog_days = {}, .set_policies = retention(20)};
    CHECK(days_left(cluster.watch(3, [&](double day) { cluster.usage = 0.15 * day; })) == kNever);
  }
}

TEST_CASE("without ledger lists or a broker rate, retained data grows as its size has") {
  TestCluster cluster;
  cluster.topics = {
      {.backlog_days = {}, .set_policies = retention(-1), .has_only_broker_stats = true, .has_rate = false}};
  const auto evaluation = cluster.watch(1.5, [&](double day) { cluster.topics[0].stored_days = 20 + day; });
  CHECK(is_about(days_left(evaluation), 3));
}

TEST_CASE("a rise of hours is critical only if little space is free") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
  const auto start = GENERATE(0.55, 0.72);
  const auto evaluation = cluster.watch(5.0 / 24, [&](double day) { cluster.usage = start + 0.03 * 24 * day; });
  CHECK(severity_of(evaluation) == (start > 0.7 ? Severity::kCritical : Severity::kInfo));
  CHECK(is_about(days_left(evaluation), start > 0.7 ? 8.0 / 3 / 24 : kNever));
}

TEST_CASE("a fast rise to the peak of every night is not critical") {
  TestCluster cluster;
  cluster.topics = {{.stored_days = 1, .backlog_days = {}}};
  const auto rise = [&](double day) { cluster.usage = 0.68 + std::max(0.0, std::fmod(day + 0.001, 1) - 0.75); };
  CHECK(severity_of(cluster.watch(3 + 23.0 / 24 - 0.001, rise)) != Severity::kCritical);
}

TEST_CASE("a disk above its limit has a date without a condition") {
  TestCluster cluster;
  cluster.usage = 0.96;
  CHECK(says(cluster.scan(), "disk_full_forecast", "At the current traffic, read-only now."));
}

TEST_CASE("the time left is rounded to a unit that keeps it within a tenth or so") {
  using namespace std::chrono_literals;
  CHECK(detect::time_left_text(-1h) == "now");
  CHECK(detect::time_left_text(45min) == "in about 45 minutes");
  CHECK(detect::time_left_text(43h) == "in about 43 hours");
  CHECK(detect::time_left_text(58h) == "in about 2.5 days");
  CHECK(detect::time_left_text(95h) == "in about 4 days");
  CHECK(detect::time_left_text(250h) == "in about 10 days");
}

}  // namespace forecast_test
