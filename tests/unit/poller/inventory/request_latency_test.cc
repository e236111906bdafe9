#include "poller/inventory/request_latency.h"

#include "poller/inventory/inventory.h"
#include "support/catch.h"
#include "support/inventory.h"
#include "unit/poller/inventory/responses.h"

namespace request_latency_test {

using namespace tidemark;
using namespace tidemark::testing;
using inventory::RequestLatency;

TEST_CASE("the 90th percentile latency covers the last five minutes") {
  RequestLatency latency;
  latency.begin_poll(kStart);
  for (int i = 1; i <= 4; ++i) latency.add(kStart, Duration{1000});
  CHECK_FALSE(latency.p90());  // too few samples
  latency.begin_poll(kStart + kMinute);
  for (int i = 1; i <= 100; ++i) latency.add(kStart + kMinute, Duration{i});
  CHECK(latency.p90() == 94);  // includes the four samples of 1000 ms
  CHECK(latency.median_of_poll(kStart + kMinute) == 50);
  CHECK_FALSE(latency.median_of_poll(kStart + 2 * kMinute));
  latency.begin_poll(kStart + 5 * kMinute);
  CHECK(latency.p90() == 90);
  latency.begin_poll(kStart + 6 * kMinute);
  CHECK_FALSE(latency.p90());
}

TEST_CASE("a broker stats request is a latency sample only if the response has at most 1,000 topics") {
  const int topics = GENERATE(1000, 1001);
  testing::Inventory inventory(inventory::Options{});
  auto exchange = from_broker(kStart, pulsar::fixed_path(pulsar::Endpoint::kBrokerStats), "");
  exchange.took = Duration{10'000};
  inventory.begin_poll(kStart);
  inventory.begin_broker_stats(exchange.name);
  for (int i = 0; i < topics; ++i) {
    pulsar::BrokerStatsTopic topic;
    topic.name = kOrders + std::to_string(i);
    inventory.ingest_loaded_topic(exchange.name, std::move(topic), {});
  }
  inventory.end_broker_stats(exchange, std::nullopt, {});
  CHECK(inventory.state().brokers.views({}).at(0).poll_latency_ms.has_value() == (topics == 1000));
}

TEST_CASE("timeouts are counted per poll and are not latency samples") {
  inventory::Options options;
  options.seed = "broker-0:8080";
  options.replay = true;
  testing::Inventory inventory(options);
  const auto ingest = [&](const std::string& path, std::optional<Duration> took, bool timed_out = false) {
    auto exchange = from_broker(kStart, path,
                                path == pulsar::fixed_path(pulsar::Endpoint::kBrokerStats) ? broker_stats_of({}) : "{}",
                                timed_out ? 0 : 200);
    exchange.took = took;
    exchange.timed_out = timed_out;
    (void)inventory.ingest(exchange);
  };
  inventory.begin_poll(kStart);
  ingest(pulsar::fixed_path(pulsar::Endpoint::kBrokerStats), {});
  for (int i = 0; i < 5; ++i) ingest(pulsar::stats_path(kOrders), Duration{20});
  ingest(pulsar::stats_path(kOrders), {});
  auto brokers = inventory.end_poll()->brokers;
  REQUIRE(brokers.size() == 1);
  CHECK(brokers.front().latency_p90_ms == 20);
  CHECK(brokers.front().request_timeouts == 0);

  inventory.begin_poll(kStart + kMinute);
  ingest(pulsar::stats_path(kOrders), Duration{30000}, /*timed_out=*/true);
  ingest(pulsar::fixed_path(pulsar::Endpoint::kBrokerStats), Duration{30000}, /*timed_out=*/true);
  brokers = inventory.end_poll()->brokers;
  CHECK(brokers.front().request_timeouts == 2);
  CHECK(brokers.front().latency_p90_ms == 20);
  inventory.begin_poll(kStart + 2 * kMinute);
  CHECK(inventory.end_poll()->brokers.front().request_timeouts == 0);
}

}  // namespace request_latency_test
