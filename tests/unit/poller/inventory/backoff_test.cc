// Tests when failed requests are retried in later polls.
#include <fmt/format.h>

#include "poller/inventory/inventory.h"
#include "unit/poller/inventory/polling.h"

namespace backoff_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

using Listed = std::vector<std::pair<std::string, std::vector<SubscriptionSpec>>>;

Listed abandoned(int count) {
  Listed topics;
  for (int i = 0; i < count; ++i)
    topics.push_back({fmt::format("persistent://acme/shop/t{}", i), {{.name = "gone", .backlog = 40, .consumers = 0}}});
  return topics;
}

// Runs a poll in which the topics selected by `broken` return HTTP 500. Returns the inspected topics.
template <typename Broken>
std::set<std::string> poll(inventory::Inventory& inventory, TimeMs at, const Listed& topics, const Broken& broken) {
  inventory.begin_poll(at);
  disable_topic_policies(inventory, at);
  feed_broker_stats(inventory, at, broker_stats_of(topics));
  inventory.reconcile();
  std::set<std::string> requested;
  for (auto requests = inventory.scheduler().next_inspection(kBroker); !requests.empty();
       requests = inventory.scheduler().next_inspection(kBroker)) {
    const auto topic = pulsar::parse_path(requests[0].path).topic;
    const int status = broken(topic) ? 500 : 200;
    requested.insert(topic);
    CHECK(inventory.ingest(from_broker(at, requests[0].path, internal_stats_json("7:19"), status)).has_value());
    CHECK(inventory
              .ingest(
                  from_broker(at, requests[1].path, stats_of({.name = "gone", .backlog = 40, .consumers = 0}), status))
              .has_value());
  }
  inventory.end_poll();
  return requested;
}

}  // namespace

TEST_CASE("a topic with an unconsumed backlog is inspected again after 20 minutes without polls, but not after 10") {
  const int minutes = GENERATE(10, 20);
  testing::Inventory inventory(options());
  const auto never = [](const std::string&) { return false; };
  CHECK(poll(inventory, kStart, abandoned(/*count=*/1), never).size() == 1);
  CHECK(poll(inventory, kStart + minutes * kMinute, abandoned(/*count=*/1), never).size() == (minutes == 20 ? 1 : 0));
}

TEST_CASE("a permanently broken topic is retried occasionally and does not block other topics") {
  testing::Inventory inventory(options());
  const auto topics = abandoned(/*count=*/4);
  const auto is_broken = [](const std::string& topic) { return topic.ends_with("t1"); };
  CHECK(poll(inventory, kStart, topics, is_broken).size() == 4);
  int broken = 0;
  std::set<std::string> seen;
  for (int i = 1; i <= 120; ++i) {
    for (const auto& topic : poll(inventory, kStart + i * kMinute, topics, is_broken)) {
      broken += is_broken(topic) ? 1 : 0;
      seen.insert(topic);
    }
  }
  CHECK(seen.size() == 4);
  CHECK(broken >= 4);
  CHECK(broken <= 14);  // one retry in the next poll, then one every ten minutes
}

TEST_CASE("a failed policy request is retried once, whatever the poll interval") {
  auto configured = options();
  configured.topology_interval = Duration{10 * kMinute};
  configured.interval = Duration{GENERATE(1, 10, 30) * kMinute};
  testing::Inventory inventory(configured);
  const auto path = pulsar::topic_path(kOrders, pulsar::Endpoint::kTopicRetention);
  int retries = 0;
  for (int i = 0; i < 5; ++i) {
    const auto at = kStart + i * configured.interval.count();
    inventory.begin_poll(at);
    inventory.reconcile();
    if (i == 0) CHECK(inventory.ingest(from_broker(at, path, "", 500)).has_value());
    while (const auto request = testing::next_metadata_request(inventory)) {
      ++retries;
      CHECK(request->path == path);
      CHECK(inventory.ingest(from_broker(at, path, "", 500)).has_value());
    }
    inventory.end_poll();
  }
  CHECK(retries == 1);
}

TEST_CASE("a metadata request is queued as a health check if the metadata store was not read for two minutes") {
  const int minutes = GENERATE(1, 2);
  const int consumers = GENERATE(0, 1);
  const bool reads_cached_policies = GENERATE(false, true);
  CAPTURE(minutes, consumers, reads_cached_policies);
  auto configured = options();
  configured.healthy_sample_ratio = 0.02;
  testing::Inventory inventory(configured);
  const Listed topics{{kOrders, {{.name = "billing", .backlog = 1, .consumers = consumers}}}};
  const std::string info_path = pulsar::topic_resource_path(kOrders, "internal-info");
  inventory.begin_poll(kStart);
  feed_broker_stats(inventory, kStart, broker_stats_of(topics));
  inventory.reconcile();
  const std::string info = R"({"ledgers": [], "cursors": {"billing": {"creationDate": "2020-01-01T00:00:00Z"}}})";
  CHECK(inventory.ingest(from_broker(kStart, info_path, info)).has_value());
  inventory.end_poll();

  const auto later = kStart + minutes * kMinute;
  inventory.begin_poll(later);
  if (reads_cached_policies)
    CHECK(inventory.ingest(from_broker(later, pulsar::policies_path("acme/shop"), "{}")).has_value());
  feed_broker_stats(inventory, later, broker_stats_of(topics));
  inventory.reconcile();
  CHECK(inventory.scheduler().metadata_queue_length(kBroker) == (minutes == 2 ? 1 : 0));
}

TEST_CASE("failing topics do not keep the other topics of their broker from being read") {
  testing::Inventory inventory(options());
  const auto is_broken = [](const std::string& topic) { return topic.back() < '5'; };
  CHECK(poll(inventory, kStart, abandoned(/*count=*/9), is_broken).size() == 9);
}

}  // namespace backoff_test
