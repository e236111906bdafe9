// Tests which namespaces a single daemon and each shard read.

#include <set>
#include <utility>
#include <vector>

#include "unit/poller/inventory/polling.h"

namespace shards_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("each shard monitors its own namespaces, and shard 0 also reads all policies and the bookies") {
  const std::vector<std::string> all{"acme/a", "acme/b", "acme/c", "acme/d", "acme/e", "acme/f"};
  std::set<std::string> topics;
  for (int index = 0; index < 3; ++index) {
    auto sharded = options();
    sharded.shard = {.index = index, .count = 3};
    testing::Inventory inventory(sharded);
    inventory.begin_poll(kStart);
    std::set<std::string> listed;
    std::set<std::string> policies;
    bool bookies = false;
    for (auto requests = inventory.scheduler().topology_requests(); !requests.empty();
         requests = inventory.scheduler().topology_requests()) {
      for (const auto& request : requests) {
        const auto ns = pulsar::parse_path(request.path).ns;
        std::string body = request.endpoint == pulsar::Endpoint::kPolicies ? "{}" : "[]";
        if (request.endpoint == pulsar::Endpoint::kTenants) body = R"(["acme"])";
        if (request.endpoint == pulsar::Endpoint::kNamespaces) {
          body = R"(["acme/a","acme/b","acme/c","acme/d","acme/e","acme/f"])";
        }
        if (request.endpoint == pulsar::Endpoint::kTopics) listed.insert(ns);
        if (request.endpoint == pulsar::Endpoint::kPolicies) policies.insert(ns);
        bookies = bookies || request.endpoint == pulsar::Endpoint::kBookies;
        (void)inventory.ingest(from_broker(kStart, request.path, body));
      }
    }
    CHECK(bookies == (index == 0));
    CHECK(policies == (index == 0 ? std::set(all.begin(), all.end()) : listed));
    std::vector<std::pair<std::string, std::vector<SubscriptionSpec>>> loaded;
    for (const auto& ns : all)
      loaded.push_back({"persistent://" + ns + "/x", {{.name = "gone", .backlog = 40, .consumers = 0}}});
    feed_broker_stats(inventory, kStart, broker_stats_of(loaded));
    const auto snapshot = testing::end_poll(inventory);
    CHECK(snapshot->topics.size() == listed.size());
    for (const auto& topic : snapshot->topics) {
      CHECK(listed.contains(topic->ns));
      CHECK(topics.insert(topic->name).second);  // no other shard has this topic
    }
  }
  CHECK(topics.size() == all.size());
}

// Only acme/shop is listed. The next topology refresh is due ten minutes after the first poll.
TEST_CASE("the policies of a new namespace are requested in the poll that first shows its topics") {
  const std::string ns = "acme/billing";
  inventory::Options defaults = options();
  defaults.shard = GENERATE(model::Shard{}, model::Shard{.index = 1, .count = 2});
  REQUIRE(defaults.shard.owns(ns));
  testing::Inventory inventory(defaults);
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart);
  testing::end_poll(inventory);

  // Returns how often the policies were requested after the broker stats. Each request gets the HTTP status `status`.
  const auto poll = [&](int minute, int status) {
    const TimeMs now = kStart + minute * kMinute;
    inventory.begin_poll(now);
    feed_broker_stats(inventory, now, broker_stats_of({{"persistent://" + ns + "/x", {}}}));
    inventory.reconcile();
    const std::vector<inventory::Request> server_lists = inventory.scheduler().topology_requests();
    REQUIRE_FALSE(server_lists.empty());
    CHECK(server_lists.front().endpoint == pulsar::Endpoint::kBrokers);
    const std::vector<inventory::Request> requests = inventory.scheduler().topology_requests();
    for (const inventory::Request& request : requests) {
      CHECK(request.path == pulsar::policies_path(ns));
      const char* body = R"({"persistence":{"bookkeeperEnsemble":3,"bookkeeperWriteQuorum":3}})";
      REQUIRE(inventory.ingest(from_broker(now, request.path, body, status)).has_value());
    }
    CHECK(inventory.scheduler().topology_requests().empty());
    testing::end_poll(inventory);
    return requests.size();
  };
  SECTION("at once") { CHECK(poll(/*minute=*/1, /*status=*/200) == 1); }
  SECTION("again after a failure") {
    CHECK(poll(/*minute=*/1, /*status=*/503) == 1);
    CHECK(poll(/*minute=*/2, /*status=*/200) == 1);
  }
  REQUIRE(inventory.state().topology.namespaces().contains(ns));
  CHECK(inventory.state().topology.namespaces().at(ns).write_quorum == 3);
  CHECK(poll(/*minute=*/3, /*status=*/200) == 0);
}

}  // namespace shards_test
