// Tests the deployment modes that monitor part of a cluster: sidecar, sidecar companion and shard.

#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "unit/inventory/polling.h"

namespace scope_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("a sidecar skips discovery and evicts topics that leave its broker") {
  auto sidecar = options();
  sidecar.scope = {.mode = model::DeploymentMode::kSidecar, .broker = kBroker};
  inventory::Inventory inventory(sidecar);
  inventory.begin_poll(kStart);
  for (const auto& request : inventory.scheduler().topology_requests()) {
    CHECK(request.endpoint != pulsar::Endpoint::kTenants);
    CHECK(request.endpoint != pulsar::Endpoint::kBrokers);
  }
  feed_broker_stats(inventory, kStart,
                    broker_stats_of({{kOrders, {{.name = "gone", .backlog = 40, .consumers = 0}}},
                                     {kOther, {{.name = "live", .backlog = 0, .consumers = 1}}}}));
  const auto requests = inventory.scheduler().topology_requests();
  REQUIRE(requests.size() == 1);
  CHECK(requests[0].path == pulsar::policies_path("acme/shop"));
  CHECK(testing::end_poll(inventory)->topics.size() == 2);
  for (int poll = 1; poll <= 4; ++poll) {
    const auto now = kStart + poll * kMinute;
    inventory.begin_poll(now);
    feed_broker_stats(inventory, now, broker_stats_of({{kOther, {{.name = "live", .backlog = 0, .consumers = 1}}}}));
    inventory.reconcile();
    // The sidecar must not ask about the topic that left, because its broker may no longer serve the namespace.
    while (const auto request = testing::next_metadata_request(inventory)) CHECK(request->topic != kOrders);
    CHECK(testing::end_poll(inventory)->topics.size() == (poll < 4 ? 2 : 1));
  }
}

TEST_CASE("each shard monitors its own namespaces, and shard 0 also reads all policies and the bookies") {
  const std::vector<std::string> all{"acme/a", "acme/b", "acme/c", "acme/d", "acme/e", "acme/f"};
  std::set<std::string> topics;
  for (int index = 0; index < 3; ++index) {
    auto sharded = options();
    sharded.scope.shard = {.index = index, .count = 3};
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

namespace {

std::string names_of(const std::vector<std::string>& topics) {
  std::string members;
  for (const auto& topic : topics) members += (members.empty() ? "\"" : ",\"") + topic + R"(":{"dataLedgerOpenOp":0})";
  return R"({"acme/shop":{)" + members + "}}";
}

// Runs one poll of a sidecar companion, in which the broker has the `loaded` topics.
std::shared_ptr<const testing::Poll> poll_companion(inventory::Inventory& inventory, TimeMs now,
                                                    const std::vector<std::string>& loaded) {
  inventory.begin_poll(now);
  feed_topology(inventory, now, "[\"" + kOrders + "\",\"" + kOther + "\"]");
  const auto requests = inventory.scheduler().broker_stats_requests();
  REQUIRE(requests.size() == 1);
  CHECK(requests[0].path == pulsar::fixed_path(pulsar::Endpoint::kLoadedTopics));
  REQUIRE(inventory.ingest(from_broker(now, requests[0].path, names_of(loaded))).has_value());
  inventory.reconcile();
  CHECK(inspected_topics(inventory).empty());
  for (auto info = testing::next_metadata_request(inventory); info; info = testing::next_metadata_request(inventory)) {
    REQUIRE(inventory.ingest(from_broker(now, info->path, internal_info_json(/*cursor_ledger=*/-1))).has_value());
  }
  return testing::end_poll(inventory);
}

inventory::Options companion_options() {
  auto result = options();
  result.scope.mode = model::DeploymentMode::kSidecarCompanion;
  return result;
}

}  // namespace

// Each sidecar monitors the loaded topics of one broker. The companion monitors the topics that no broker has loaded.
TEST_CASE("a sidecar companion takes over topics that are unloaded in two polls") {
  inventory::Inventory inventory(companion_options());
  for (int poll = 0; poll <= 3; ++poll) {
    INFO(poll);
    const auto snapshot = poll_companion(inventory, kStart + poll * kMinute, {kOther});
    CHECK(snapshot->namespaces.at("acme/shop").evaluated_elsewhere == (poll < 1 ? 2 : 1));
    REQUIRE(snapshot->topics.size() == (poll < 1 ? 0 : 1));
    CHECK(inventory.take_new_topic_count() == (poll == 1 ? 1 : 0));
    if (poll < 1) continue;
    CHECK(snapshot->topics[0]->name == kOrders);
    CHECK(snapshot->topics[0]->loaded == model::Loaded::kNo);
    CHECK(snapshot->topics[0]->cursors.size() == 1);
  }
}

TEST_CASE("a sidecar companion keeps a reloaded topic until the sidecar has had time to see it") {
  inventory::Inventory inventory(companion_options());
  for (int poll = 0; poll < 3; ++poll) poll_companion(inventory, kStart + poll * kMinute, {kOther});
  for (int poll = 3; poll < 9; ++poll) {
    INFO(poll);
    const auto snapshot = poll_companion(inventory, kStart + poll * kMinute, {kOther, kOrders});
    REQUIRE(snapshot->topics.size() == (poll < 6 ? 1 : 0));
    if (poll < 6) CHECK(snapshot->topics[0]->loaded == model::Loaded::kUnknown);
  }
  CHECK(poll_companion(inventory, kStart + 9 * kMinute, {kOther})->topics.empty());
}

TEST_CASE("a restarted sidecar companion keeps its topics unless they were loaded") {
  for (const bool loaded : {false, true}) {
    inventory::Inventory inventory(companion_options());
    inventory.restore_topic({.name = kOrders, .seen_ms = kStart - kMinute});
    std::vector<std::string> names{kOther};
    if (loaded) names.push_back(kOrders);
    CHECK(poll_companion(inventory, kStart, names)->topics.size() == (loaded ? 0 : 1));
  }
}

TEST_CASE("a sidecar companion takes over no topics while a broker is failing") {
  inventory::Inventory inventory(companion_options());
  poll_companion(inventory, kStart, {kOther, kOrders});
  for (int poll = 1; poll < 6; ++poll) {
    const auto now = kStart + poll * kMinute;
    inventory.begin_poll(now);
    REQUIRE(
        inventory.ingest(from_broker(now, pulsar::fixed_path(pulsar::Endpoint::kLoadedTopics), "", 503)).has_value());
    CHECK(testing::end_poll(inventory)->topics.empty());
  }
}

}  // namespace scope_test
