#include "poller/collect/admin_client.h"

#include <random>

#include "unit/poller/collect/simulated_cluster.h"

namespace admin_client_test {

using namespace std::chrono_literals;
using namespace tidemark;
using namespace tidemark::testing;

// Returns the largest number of retries by which the scan ever exceeded its retry budget. A result of zero or less
// means that it stayed within the budget.
double retries_beyond_budget(const SimulatedCluster& cluster) {
  using Budget = collect::RetryBudget;
  double spent = -Budget::kMaxSavedRetries;
  double worst = spent;
  for (const auto& attempt : cluster.attempts) {
    spent += attempt.is_retry ? 1 : -Budget::kShareOfRequests;
    worst = std::max(worst, spent - Budget::kExtraRetriesPerSecond * std::chrono::duration<double>(attempt.at).count());
  }
  return worst;
}

void add_random_faults(SimulatedCluster& cluster, unsigned seed) {
  std::mt19937 random(seed);
  const auto below = [&](int limit) { return static_cast<int>(random() % static_cast<unsigned>(limit)); };
  const int brokers = 1 + below(3);
  for (int group = 0; group < 40; ++group) {
    SimulatedTopic topic{.ns = "ns-" + std::to_string(below(5)), .broker = "broker-" + std::to_string(below(brokers))};
    if (below(3) == 0) topic.name = "g" + std::to_string(group) + "-partition-";
    int count = 1 + below(4);
    switch (below(16)) {
      case 0:
        topic.latency = kHangs;
        break;
      case 1:
        topic.status = below(2) == 0 ? 500 : 503;
        topic.latency = Duration{below(4000)};
        break;
      case 2:
        topic.latency = Duration{200 + below(8000)};
        break;
      case 3:
        topic.unavailable_responses = 1 + below(3);
        break;
      default:
        count = below(20);
        topic.latency = Duration{2 + below(100)};
    }
    cluster.add(count, topic);
    if (below(100) == 0) cluster.add(50, {.ns = "hung", .broker = topic.broker, .latency = kHangs});
  }
  if (below(3) == 0) cluster.max_per_second = 10 + below(100);
  if (below(2) == 0) {
    cluster.stalls.push_back({.start = Duration{500 + below(5000)},
                              .length = Duration{below(45'000)},
                              .status = below(2) == 0 ? 0 : 503,
                              .freezes_broker = below(2) == 0});
  }
}

TEST_CASE("every readable topic is read among hanging, failing and slow topics, rate limits and stalls") {
  for (unsigned seed = 1; seed <= 100; ++seed) {
    INFO("seed " << seed);
    SimulatedCluster cluster;
    add_random_faults(cluster, seed);
    CHECK(cluster.scan() < 10min);
    for (const auto& topic : cluster.topics) {
      if (topic.is_readable() && !topic.was_read)
        FAIL_CHECK(topic.name << " (" << topic.latency.count() << " ms) is unread after " << topic.attempts
                              << " attempts");
    }
    CHECK(retries_beyond_budget(cluster) <= 0);
    CHECK(cluster.most_in_flight <= collect::kMaxMetadataInFlight);
  }
}

// At 500 requests per second, 1000 topics take two seconds.
TEST_CASE("a healthy broker gets one request per topic, at the rate limit") {
  SimulatedCluster cluster;
  cluster.add(1000, {});
  const auto took = cluster.scan();
  CHECK(took > 1900ms);
  CHECK(took < 2100ms);
  CHECK(cluster.requests == 1000);
}

TEST_CASE("a scan is not throttled if a few fast topics are followed by uniformly slower ones") {
  SimulatedCluster all_slow;
  all_slow.add(170, {.latency = 150ms});
  SimulatedCluster fast_first;
  fast_first.add(20, {.latency = 1ms});
  fast_first.add(150, {.latency = 150ms});
  const auto baseline = all_slow.scan();
  CHECK(baseline < 4s);
  CHECK(fast_first.scan() <= baseline);
}

TEST_CASE("requests in flight drop to a minimum while the metadata store is overloaded, and recover afterwards") {
  const Duration delay{GENERATE(80, 200, 3000)};
  const int brokers = GENERATE(1, 4);
  SimulatedCluster cluster;
  for (int i = 0; i < brokers; ++i) cluster.add(2000 / brokers, {.broker = "broker-" + std::to_string(i)});
  const auto end = 1s + 400 * delay;
  cluster.overload = [&](Duration at, int) { return at > 1s && at < end ? delay : 0ms; };
  CHECK(cluster.scan() < end + 4 * delay + 5s);
  const auto in_last_quarter = [&](const auto& sent) { return sent.at > end - 100 * delay && sent.at < end; };
  const auto mean_in_flight = static_cast<double>(std::ranges::count_if(cluster.attempts, in_last_quarter)) / 100;
  // With several brokers, a second broker may get a request too, in case the first one hangs.
  CHECK(mean_in_flight <= (brokers == 1 ? 0.5 : 2));
}

TEST_CASE("few requests are sent between a sudden overload and its confirmation") {
  constexpr Duration kOverloadStart = 2s;
  constexpr Duration kTimePerRequest = 400ms;
  SimulatedCluster cluster;
  cluster.add(1000, {.latency = 30ms});
  // For 20 seconds, the broker answers one request after the other.
  Duration busy_until{0};
  cluster.overload = [&](Duration at, int) {
    if (at < kOverloadStart || at > kOverloadStart + 20s) return 0ms;
    busy_until = std::max(busy_until, at) + kTimePerRequest;
    return busy_until - at;
  };
  cluster.scan();
  REQUIRE(cluster.most_in_flight == collect::kMaxMetadataInFlight);
  // The requests that were already in flight keep the broker busy for over six seconds.
  const auto adds_to_overload = [&](const auto& sent) {
    return sent.at >= kOverloadStart + kTimePerRequest && sent.at < kOverloadStart + 6s;
  };
  CHECK(std::ranges::count_if(cluster.attempts, adds_to_overload) <= 2);
  CHECK(cluster.missed() == 0);
}

TEST_CASE("stats requests are sent one at a time after the broker slows down") {
  constexpr Duration kSlowdownStart = 100ms;
  constexpr Duration kDelay = 800ms;
  SimulatedCluster cluster;
  cluster.queue_kind = collect::QueueKind::kStats;
  cluster.add(100, {});
  cluster.overload = [&](Duration at, int) { return at > kSlowdownStart ? kDelay : 0ms; };
  cluster.scan();
  CHECK(cluster.missed() == 0);
  CHECK(cluster.most_in_flight == 2);

  const auto backoff_deadline = kSlowdownStart + 10 * kDelay;
  REQUIRE(cluster.attempts.back().at > backoff_deadline);
  for (std::size_t i = 1; i < cluster.attempts.size(); ++i) {
    const auto previous = cluster.attempts[i - 1].at;
    if (previous > backoff_deadline) CHECK(cluster.attempts[i].at - previous >= kDelay);
  }
}

TEST_CASE("the concurrency stays low if the requests themselves cause the latency") {
  SimulatedCluster cluster;
  cluster.add(1000, {});
  cluster.overload = [](Duration, int in_flight) { return in_flight * 10ms; };
  cluster.scan();
  CHECK(cluster.most_in_flight <= 10);
}

// At the full request rate, this scan would take six seconds.
TEST_CASE("a scan is throttled even if the latency rises only gradually") {
  SimulatedCluster cluster;
  cluster.add(3000, {});
  cluster.overload = [](Duration at, int) { return std::min(at / 100, 200ms); };
  CHECK(cluster.scan() > 5min);
}

TEST_CASE("the other topics of a namespace are read even if all partitions of one topic fail") {
  SimulatedCluster cluster;
  cluster.add(GENERATE(2, 500), {.name = "big-partition-", .latency = GENERATE(Duration{4s}, kHangs), .status = 500});
  cluster.add(50, {});
  CHECK(cluster.scan() < 90s);
  CHECK(cluster.missed() == 0);
}

TEST_CASE("a namespace that starts with many hanging topics is still read") {
  SimulatedCluster cluster;
  cluster.add(30, {.latency = kHangs});
  cluster.add(30, {});
  cluster.scan();
  CHECK(cluster.missed() == 0);
}

TEST_CASE("topics that need 25 of the 30 seconds of timeout are still read after a few topics have hung") {
  SimulatedCluster cluster;
  cluster.add(1, {});
  cluster.add(3, {.latency = kHangs});
  cluster.add(10, {.latency = 25s});
  cluster.scan();
  CHECK(cluster.missed() == 0);
}

TEST_CASE("a scan with 1000 hanging topics ends within two minutes and reads all healthy topics") {
  SimulatedCluster cluster;
  const int namespaces = GENERATE(1, 5, 200);
  cluster.add(1, {});
  for (int i = 0; i < namespaces; ++i)
    cluster.add(1000 / namespaces, {.ns = "hung" + std::to_string(i), .latency = kHangs});
  cluster.add(20, {});
  CHECK(cluster.scan() < 2min);
  CHECK(cluster.missed() == 0);
  CHECK(cluster.attempts.size() < 250);
}

TEST_CASE("a hung broker behind a proxy does not cost one timeout per topic") {
  SimulatedCluster cluster;
  for (int i = 0; i < 500; ++i) {
    cluster.add(2, {});
    cluster.add(1, {.latency = kHangs});
  }
  CHECK(cluster.scan() < 2min);
  CHECK(cluster.missed() == 0);
}

TEST_CASE("a scan reads every topic despite a 40-second broker outage") {
  SimulatedCluster cluster;
  cluster.add(1000, {});
  cluster.stalls.push_back(
      {.start = 1s, .length = 40s, .status = GENERATE(0, 429, 500, 503), .freezes_broker = GENERATE(false, true)});
  CHECK(cluster.scan() < 55s);
  CHECK(cluster.missed() == 0);
  CHECK(cluster.requests < 1150);
}

TEST_CASE("a scan that starts in an outage succeeds if it lasts 40 seconds, and gives up within 80 if it never ends") {
  const auto length = GENERATE(Duration{40s}, kHangs);
  SimulatedCluster cluster;
  for (const auto* ns : {"a", "b", "c"}) cluster.add(10, {.ns = ns});
  cluster.stalls.push_back({.start = 1ms, .length = length});
  CHECK(cluster.scan() < 80s);
  CHECK(cluster.missed() == (length == kHangs ? 30 : 0));
}

TEST_CASE("a scan gives up on a server that does not recover") {
  SimulatedCluster cluster;
  cluster.add(3000, {});
  cluster.stalls.push_back(
      {.start = 1s, .length = kHangs, .status = GENERATE(0, 429, 503), .freezes_broker = GENERATE(false, true)});
  CHECK(cluster.scan() < 4min);
  CHECK(cluster.requests < 1500);
}

TEST_CASE("after HTTP 429, a scan runs at more than half of the broker's rate limit with few rejections") {
  SimulatedCluster cluster;
  cluster.max_per_second = GENERATE(5, 20, 100);
  cluster.add(1000, {});
  CHECK(cluster.scan() < 2 * 1000s / cluster.max_per_second);
  CHECK(cluster.missed() == 0);
  CHECK(cluster.rejections < 100);
}

TEST_CASE("an exhausted retry budget delays the retries and drops none") {
  SimulatedCluster cluster;
  for (int i = 0; i < 16; ++i) cluster.add(30, {.broker = "broker-" + std::to_string(i), .unavailable_responses = 1});
  cluster.scan();
  CHECK(cluster.missed() == 0);
  CHECK(retries_beyond_budget(cluster) <= 0);
  CHECK(retries_beyond_budget(cluster) > -5);
}

TEST_CASE("a poll does not start a retry that would outlast its deadline") {
  SimulatedCluster cluster;
  cluster.add(1, {.latency = kHangs});
  cluster.add(10, {});
  cluster.client.set_deadline(cluster.now() + 54s);
  CHECK(cluster.scan() < 54s);
  CHECK(cluster.missed() == 0);
}

boost::asio::awaitable<void> send(SimulatedCluster* cluster, collect::Call call, collect::Delivery expected) {
  const auto response = co_await cluster->client.send(call);
  CHECK(response.delivery == expected);
}

TEST_CASE("a DELETE that gets HTTP 503 is reported as repeatable but not retried automatically") {
  SimulatedCluster cluster;
  cluster.add(1, {.unavailable_responses = 1});
  collect::Call call;
  call.request = inventory::topic_request(pulsar::Endpoint::kStats, "broker-0", cluster.topics[0].name);
  call.method = http::Method::kDelete;
  cluster.run(send(&cluster, call, collect::Delivery::kRepeatable));
  CHECK(cluster.requests == 1);
}

TEST_CASE("failed ledger list and bookie list requests are not retried, because they can block a bookie") {
  SimulatedCluster cluster;
  cluster.stalls.push_back({.length = kHangs, .status = GENERATE(0, 429, 503)});
  collect::Call call;
  call.request.target = model::Target::kBookie;
  call.request.endpoint = GENERATE(pulsar::Endpoint::kLedgerList, pulsar::Endpoint::kRegisteredBookies);
  cluster.run(send(&cluster, call, collect::Delivery::kFinal));
  CHECK(cluster.requests == 1);
}

}  // namespace admin_client_test
