#include "unit/detect/rules/topic_bench.h"

namespace admin_api_stall_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

struct BrokerBench {
  TopicBench bench;
  TimeMs now = kStart;
  std::optional<std::int64_t> median;

  // Evaluates one poll with the given p90 latency in milliseconds and number of timeouts.
  std::vector<model::Finding> poll(std::optional<std::int64_t> p90, std::int64_t timeouts = 0) {
    model::BrokerView broker;
    broker.name = "broker-0:8080";
    broker.reachable = timeouts == 0;
    broker.latency_p90_ms = p90;
    broker.poll_latency_ms = median;
    broker.request_timeouts = timeouts;
    bench.snapshot.brokers = {broker};
    auto found = findings_of(bench.poll(now), "admin_api_stall");
    now += kMinute;
    return found;
  }

  std::vector<model::Finding> polls(int count, std::optional<std::int64_t> p90, std::int64_t timeouts = 0) {
    std::vector<model::Finding> found;
    for (int i = 0; i < count; ++i) found = poll(p90, timeouts);
    return found;
  }
};

}  // namespace

TEST_CASE("admin_api_stall fires after three polls at triple the normal latency") {
  BrokerBench bench;
  CHECK(bench.polls(24 * 60, 400).empty());
  CHECK(bench.polls(2, 1200).empty());
  const auto found = bench.poll(1200);
  REQUIRE(found.size() == 1);
  const auto& finding = found.front();
  CHECK(finding.level == model::Level::kBroker);
  CHECK(finding.severity == model::Severity::kWarning);
  CHECK(finding.subject == "broker-0:8080");
  CHECK(finding.since_ms == bench.now - 3 * kMinute);
  CHECK(finding.summary == "Admin API p90 latency is 1s; it is normally 400ms.");
  CHECK(fact<std::int64_t>(finding, "p90_ms") == 1200);
  CHECK(fact<std::int64_t>(finding, "usual_p90_ms") == 400);
  CHECK(fact<std::int64_t>(finding, "polls") == 3);
  CHECK(bench.poll({}).size() == 1);  // a poll without requests keeps the finding
  CHECK(bench.poll(400).empty());
  CHECK(bench.polls(2, 5000).empty());
  CHECK(bench.poll(5000).size() == 1);
}

TEST_CASE("admin_api_stall ignores a p90 latency that is normal or has no baseline") {
  struct Row {
    const char* why;
    int usual_polls;
    std::optional<std::int64_t> usual;
    std::optional<std::int64_t> now;
  };
  const std::vector<Row> rows{
      {"not three times as long", 1440, 400, 1199},
      {"ten times as long, and still fast", 1440, 50, 999},
      {"always slow", 1440, 4000, 4500},
      {"history too short", 700, 100, 5000},
      {"no latency samples", 1440, {}, {}},
      {"no baseline samples", 1440, {}, 5000},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    BrokerBench bench;
    CHECK(bench.polls(row.usual_polls, row.usual).empty());
    CHECK(bench.polls(10, row.now).empty());
  }
}

TEST_CASE("admin_api_stall compares the median with a fixed limit until there is a baseline") {
  BrokerBench bench;
  bench.median = 4999;
  CHECK(bench.polls(5, 20'000).empty());
  bench.median = 10'000;
  CHECK(bench.polls(2, 10).empty());  // the first pass has left many fast samples
  CHECK(bench.poll(10).size() == 1);
  bench.median.reset();
  CHECK(bench.poll(10).size() == 1);
  bench.median = 10;
  CHECK(bench.poll(10'000).empty());
}

TEST_CASE("admin_api_stall reports the metadata store from the second poll of an outage") {
  BrokerBench bench;
  auto& symptom = bench.bench.snapshot.metadata_store_symptom;
  for (int outage = 0; outage < 2; ++outage) {
    symptom = "the brokers respond, but cannot read it";
    CHECK(bench.poll(10).empty());
    CHECK(bench.poll(10).at(0).cause == "metadata_store");
    symptom.clear();
    CHECK(bench.poll(10).empty());
  }
}

TEST_CASE("admin_api_stall reports timeouts without a baseline") {
  BrokerBench bench;
  CHECK(bench.polls(2, {}, 2).empty());
  const auto found = bench.poll({}, 2);
  REQUIRE(found.size() == 1);
  CHECK(found.front().summary == "2 admin API requests timed out in the last poll.");
  CHECK(bench.poll(30).empty());
  CHECK(bench.poll(30, 1).empty());
  CHECK(bench.poll(30).empty());
}

TEST_CASE("admin_api_stall resolves when a timed-out broker responds again") {
  BrokerBench bench;
  CHECK(bench.polls(3, {}, 1).size() == 1);
  CHECK(bench.poll({}).empty());
  CHECK(bench.polls(2, {}, 1).empty());
  CHECK(bench.poll({}, 1).size() == 1);
}

TEST_CASE("an 11-hour stall does not become the latency baseline") {
  BrokerBench bench;
  CHECK(bench.polls(24 * 60, 200).empty());
  CHECK(bench.polls(11 * 60, 3000).size() == 1);
}

TEST_CASE("the latency baseline survives monitoring gaps") {
  struct Row {
    const char* why;
    Duration away;
    int polls_before_the_stall;
  };
  const std::vector<Row> rows{
      {"an hour", Duration{60LL * kMinute}, 0},
      {"all but the first minutes of the last day", Duration{23 * 60LL * kMinute + 50 * kMinute}, 0},
      {"more than a day", Duration{37 * 60LL * kMinute}, 0},
      {"more than a day, and then fast for some polls", Duration{37 * 60LL * kMinute}, 30},
      {"a week", Duration{7 * 24 * 60LL * kMinute}, 1},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    BrokerBench bench;
    CHECK(bench.polls(24 * 60, 200).empty());
    bench.now += row.away.count();
    CHECK(bench.polls(row.polls_before_the_stall, 200).empty());
    CHECK(bench.polls(2, 3000).empty());
    CHECK(bench.polls(60, 3000).size() == 1);
  }
}

TEST_CASE("permanently high latency becomes the new baseline") {
  for (const auto away : {Duration{0}, Duration{37 * 60LL * kMinute}}) {
    BrokerBench bench;
    CHECK(bench.polls(24 * 60, 200).empty());
    bench.now += away.count();
    CHECK(bench.polls(11 * 60, 3000).size() == 1);
    CHECK(bench.polls(3 * 60, 3000).empty());
  }
}

}  // namespace admin_api_stall_test
