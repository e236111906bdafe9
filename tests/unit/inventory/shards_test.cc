// Tests which part of a cluster each shard reads.

#include <set>
#include <utility>
#include <vector>

#include "unit/inventory/polling.h"

namespace shards_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("each shard monitors its own namespaces, and shard 0 also reads all policies and the bookies") {
  const std::vector<std::string> all{"acme/a", "acme/b", "acme/c", "acme/d", "acme/e", "acme/f"};
  std::set<std::string> topics;
  for (int index = 0; index < 3; ++index) {
    auto sharded = options();
    sharded.shard = {.index = index, .count = 3};
    inventory::Inventory inventory(sharded);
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

}  // namespace shards_test
