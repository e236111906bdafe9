#include "unit/builders/cluster_builder.h"

namespace admin_api_stall_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// Successive polls, one minute apart, in which the broker responds alike.
struct Period {
  int polls = 0;
  std::optional<std::int64_t> p90_ms;  // empty if no request was answered
  std::int64_t timeouts = 0;           // per poll
};

struct OneBroker : ClusterBuilder {
  TimeMs now = kStart;
  std::optional<std::int64_t> median_ms;

  // Returns the findings of the period's last poll.
  std::vector<model::Finding> findings_after(const Period& period) {
    model::BrokerView broker;
    broker.name = "broker-0:8080";
    broker.reachable = period.timeouts == 0;
    broker.latency_p90_ms = period.p90_ms;
    broker.poll_latency_ms = median_ms;
    broker.request_timeouts = period.timeouts;
    snapshot.brokers = {broker};
    std::vector<model::Finding> found;
    for (int i = 0; i < period.polls; ++i, now += kMinute) found = findings_of(poll(now), "admin_api_stall");
    return found;
  }
};

}  // namespace

TEST_CASE("admin_api_stall fires after three polls at triple the normal latency") {
  OneBroker cluster;
  CHECK(cluster.findings_after({.polls = 24 * 60, .p90_ms = 400}).empty());
  CHECK(cluster.findings_after({.polls = 2, .p90_ms = 1200}).empty());
  const auto found = cluster.findings_after({.polls = 1, .p90_ms = 1200});
  REQUIRE(found.size() == 1);
  const auto& finding = found.front();
  CHECK(finding.level == model::Level::kBroker);
  CHECK(finding.severity == model::Severity::kWarning);
  CHECK(finding.subject == "broker-0:8080");
  CHECK(finding.since_ms == cluster.now - 3 * kMinute);
  CHECK(finding.summary == "Admin API p90 latency is 1s; it is normally 400ms.");
  CHECK(detail_of<std::int64_t>(finding, "p90_ms") == 1200);
  CHECK(detail_of<std::int64_t>(finding, "usual_p90_ms") == 400);
  CHECK(detail_of<std::int64_t>(finding, "polls") == 3);
  CHECK(cluster.findings_after({.polls = 1}).size() == 1);  // a poll without requests keeps the finding
  CHECK(cluster.findings_after({.polls = 1, .p90_ms = 400}).empty());
  CHECK(cluster.findings_after({.polls = 2, .p90_ms = 5000}).empty());
  CHECK(cluster.findings_after({.polls = 1, .p90_ms = 5000}).size() == 1);
}

TEST_CASE("admin_api_stall ignores a p90 latency that is normal or has no baseline") {
  struct Row {
    const char* why;
    int usual_polls;
    std::optional<std::int64_t> usual_ms;
    std::optional<std::int64_t> current_ms;
  };
  const std::vector<Row> rows{
      {.why = "not three times as long", .usual_polls = 1440, .usual_ms = 400, .current_ms = 1199},
      {.why = "ten times as long, and still fast", .usual_polls = 1440, .usual_ms = 50, .current_ms = 999},
      {.why = "always slow", .usual_polls = 1440, .usual_ms = 4000, .current_ms = 4500},
      {.why = "history too short", .usual_polls = 700, .usual_ms = 100, .current_ms = 5000},
      {.why = "no latency samples", .usual_polls = 1440, .usual_ms = {}, .current_ms = {}},
      {.why = "no baseline samples", .usual_polls = 1440, .usual_ms = {}, .current_ms = 5000},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    OneBroker cluster;
    CHECK(cluster.findings_after({.polls = row.usual_polls, .p90_ms = row.usual_ms}).empty());
    CHECK(cluster.findings_after({.polls = 10, .p90_ms = row.current_ms}).empty());
  }
}

TEST_CASE("without a latency baseline, admin_api_stall fires after three polls with a median of ten seconds") {
  OneBroker cluster;
  cluster.median_ms = 4999;
  CHECK(cluster.findings_after({.polls = 5, .p90_ms = 20'000}).empty());
  cluster.median_ms = 10'000;
  CHECK(cluster.findings_after({.polls = 2, .p90_ms = 10}).empty());  // fast requests of earlier polls keep the p90 low
  CHECK(cluster.findings_after({.polls = 1, .p90_ms = 10}).size() == 1);
  cluster.median_ms.reset();
  CHECK(cluster.findings_after({.polls = 1, .p90_ms = 10}).size() == 1);
  cluster.median_ms = 10;
  CHECK(cluster.findings_after({.polls = 1, .p90_ms = 10'000}).empty());
}

TEST_CASE("admin_api_stall reports the metadata store from the second poll of an outage") {
  OneBroker cluster;
  auto& symptom = cluster.snapshot.metadata_store_symptom;
  for (int outage = 0; outage < 2; ++outage) {
    symptom = "the brokers respond, but cannot read it";
    CHECK(cluster.findings_after({.polls = 1, .p90_ms = 10}).empty());
    CHECK(cluster.findings_after({.polls = 1, .p90_ms = 10}).at(0).cause == model::FindingCause::kMetadataStore);
    symptom.clear();
    CHECK(cluster.findings_after({.polls = 1, .p90_ms = 10}).empty());
  }
}

TEST_CASE("admin_api_stall reports timeouts without a baseline") {
  OneBroker cluster;
  CHECK(cluster.findings_after({.polls = 2, .timeouts = 2}).empty());
  const auto found = cluster.findings_after({.polls = 1, .timeouts = 2});
  REQUIRE(found.size() == 1);
  CHECK(found.front().summary == "2 admin API requests timed out in the last poll.");
  CHECK(cluster.findings_after({.polls = 1, .p90_ms = 30}).empty());
  CHECK(cluster.findings_after({.polls = 1, .p90_ms = 30, .timeouts = 1}).empty());
  CHECK(cluster.findings_after({.polls = 1, .p90_ms = 30}).empty());
}

TEST_CASE("admin_api_stall resolves when a timed-out broker responds again") {
  OneBroker cluster;
  CHECK(cluster.findings_after({.polls = 3, .timeouts = 1}).size() == 1);
  CHECK(cluster.findings_after({.polls = 1}).empty());
  CHECK(cluster.findings_after({.polls = 2, .timeouts = 1}).empty());
  CHECK(cluster.findings_after({.polls = 1, .timeouts = 1}).size() == 1);
}

TEST_CASE("an 11-hour stall does not become the latency baseline") {
  OneBroker cluster;
  CHECK(cluster.findings_after({.polls = 24 * 60, .p90_ms = 200}).empty());
  CHECK(cluster.findings_after({.polls = 11 * 60, .p90_ms = 3000}).size() == 1);
}

TEST_CASE("the latency baseline survives monitoring gaps") {
  struct Row {
    const char* why;
    Duration away;
    int polls_before_the_stall;
  };
  const std::vector<Row> rows{
      {"an hour", Duration{kHour}, 0},
      {"all but the first minutes of the last day", Duration{23 * kHour + 50 * kMinute}, 0},
      {"more than a day", Duration{37 * kHour}, 0},
      {"more than a day, and then fast for some polls", Duration{37 * kHour}, 30},
      {"a week", Duration{7 * 24 * kHour}, 1},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    OneBroker cluster;
    CHECK(cluster.findings_after({.polls = 24 * 60, .p90_ms = 200}).empty());
    cluster.now += row.away.count();
    CHECK(cluster.findings_after({.polls = row.polls_before_the_stall, .p90_ms = 200}).empty());
    CHECK(cluster.findings_after({.polls = 2, .p90_ms = 3000}).empty());
    CHECK(cluster.findings_after({.polls = 60, .p90_ms = 3000}).size() == 1);
  }
}

TEST_CASE("permanently high latency becomes the new baseline") {
  for (const auto away : {Duration{0}, Duration{37 * kHour}}) {
    OneBroker cluster;
    CHECK(cluster.findings_after({.polls = 24 * 60, .p90_ms = 200}).empty());
    cluster.now += away.count();
    CHECK(cluster.findings_after({.polls = 11 * 60, .p90_ms = 3000}).size() == 1);
    CHECK(cluster.findings_after({.polls = 3 * 60, .p90_ms = 3000}).empty());
  }
}

}  // namespace admin_api_stall_test
