// What a sweep proves of topics that it has and of those that it lacks, and who has no place.

#include "unit/inventory/questions.h"

namespace sweeps_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("an empty sweep right after a start means nothing") {
  inventory::Inventory inventory(options());
  inventory.begin_poll(kStart);
  answer_topology(inventory, kStart, "[\"" + kOrders + "\"]");
  sweep(inventory, kStart, "{}");
  inventory.end_sweeps();
  CHECK_FALSE(inventory.next_info());
  auto snapshot = inventory.end_poll();
  CHECK(find(*snapshot, kOrders)->loaded == model::Loaded::kUnknown);
  CHECK(snapshot->brokers.at(0).partial);
  // After two statistics periods it is believed.
  inventory.begin_poll(kStart + 2 * kMinute);
  sweep(inventory, kStart + 2 * kMinute, "{}");
  inventory.end_sweeps();
  CHECK(inventory.next_info());
  CHECK_FALSE(inventory.end_poll()->brokers.at(0).partial);
}

TEST_CASE("a sweep that lost most of its topics does not unload them") {
  inventory::Inventory inventory(options());
  std::vector<std::pair<std::string, std::vector<Sub>>> topics;
  for (int i = 0; i < 10; ++i) topics.push_back({kOrders + std::to_string(i), {{"gone", 40, 0}}});
  inventory.begin_poll(kStart);
  sweep(inventory, kStart, sweep_of(topics));
  inventory.end_poll();
  topics.resize(3);
  inventory.begin_poll(kStart + kMinute);
  sweep(inventory, kStart + kMinute, sweep_of(topics));
  const auto snapshot = inventory.end_poll();
  CHECK(snapshot->topics.size() == 10);
  CHECK(snapshot->brokers.at(0).partial);
  // And nobody bothers that broker with questions meanwhile.
  CHECK(inventory.next_suspect(kBroker).empty());
}

// One topic that is too large had kept all that are not loaded from being judged.
TEST_CASE("a topic that cannot be used is there, and what no sweep names is not") {
  inventory::Inventory inventory(options());
  const auto poll = [&](TimeMs now, const std::string& unloaded, const std::string& damaged) {
    inventory.begin_poll(now);
    answer_topology(inventory, now, "[\"" + kOrders + "\",\"" + kOther + "\",\"" + kOther + "2\"]");
    auto body = sweep_of({{kOther + "2", {{"live", 0, 1}}}, {unloaded, {{"live", 0, 1}}}});
    body.insert(body.rfind("}}}}"), damaged);
    sweep(inventory, now, body);
    return inventory.end_poll();
  };
  poll(kStart, kOther, ",\"" + kOrders + "\":{\"subscriptions\":{}}");
  std::shared_ptr<const model::Snapshot> snapshot;
  for (int minute = 1; minute < 4; ++minute) {
    snapshot = poll(kStart + minute * kMinute, kOther + "2", ",\"" + kOrders + "\":{}");
  }
  CHECK(find(*snapshot, kOrders)->loaded == model::Loaded::kUnknown);
  CHECK(find(*snapshot, kOther)->loaded == model::Loaded::kNo);
  CHECK(snapshot->brokers.at(0).partial);
  CHECK(snapshot->brokers.at(0).degraded_since_ms == 0);
}

TEST_CASE("since when a broker is away") {
  inventory::Inventory inventory(options());
  const auto away_since = [&](int minute, int status) {
    const auto now = kStart + minute * kMinute;
    inventory.begin_poll(now);
    sweep(inventory, now, sweep_of({{kOrders, {{"live", 0, 1}}}}), status);
    return inventory.end_poll()->brokers.at(0).degraded_since_ms;
  };
  CHECK(away_since(0, 200) == 0);
  CHECK(away_since(1, 0) == kStart + kMinute);
  CHECK(away_since(2, 500) == kStart + kMinute);
  CHECK(away_since(3, 200) == 0);
  CHECK(away_since(4, 0) == kStart + 4 * kMinute);
}

TEST_CASE("topics beyond the limit are counted, and who is known keeps the place") {
  auto small = options();
  small.max_tracked_objects = 4;
  inventory::Inventory inventory(small);
  const auto poll = [&](TimeMs now, const std::vector<std::string>& listed, const std::vector<std::string>& loaded) {
    inventory.begin_poll(now);
    std::string list;
    for (const auto& topic : listed) list += (list.empty() ? "[\"" : ",\"") + topic + '"';
    answer_topology(inventory, now, list + "]");
    std::vector<std::pair<std::string, std::vector<Sub>>> topics;
    for (const auto& topic : loaded) topics.push_back({topic, {{"gone", 40, 0}}});
    sweep(inventory, now, sweep_of(topics));
    return inventory.end_poll();
  };
  const std::vector<std::string> known{kOrders, kOther};
  const std::vector<std::string> many{kOrders + "-0", kOrders + "-1", kOrders + "-2", kOrders, kOther};
  const auto first = poll(kStart, known, known);
  CHECK(first->namespaces.at("acme/shop").refused == 0);
  const auto full = poll(kStart + 10 * kMinute, many, {kOrders + "-0", kOrders, kOther});
  CHECK(full->namespaces.at("acme/shop").refused == 3);  // by the list; the sweep has one of them
  REQUIRE(full->topics.size() == 2);
  CHECK(find(*full, kOrders) != nullptr);
  // Those that are missing here are not missing there: nothing is concluded of that.
  CHECK(full->namespaces.at("acme/shop").lists == first->namespaces.at("acme/shop").lists);
  // A place that comes free is taken.
  const auto later = poll(kStart + 20 * kMinute, {kOrders, kOrders + "-1"}, {kOrders, kOrders + "-1"});
  CHECK(later->namespaces.at("acme/shop").refused == 1);
  CHECK(poll(kStart + 30 * kMinute, {kOrders, kOrders + "-1"}, {kOrders, kOrders + "-1"})
            ->namespaces.at("acme/shop")
            .refused == 0);
}

// Twenty topics were enough to need memory without end.
TEST_CASE("a topic whose subscriptions have no place stays as it was known") {
  auto small = options();
  small.max_tracked_objects = 6;
  inventory::Inventory inventory(small);
  const auto poll = [&](TimeMs now, int others) {
    std::vector<Sub> subs{{"gone", 40, 0}};
    for (int i = 0; i < others; ++i) subs.push_back({"other-" + std::to_string(i), 1, 0});
    inventory.begin_poll(now);
    answer_topology(inventory, now, "[\"" + kOrders + "\",\"" + kOther + "\"]");
    sweep(inventory, now, sweep_of({{kOrders, subs}, {kOther, {{"live", 0, 1}}}}));
    return inventory.end_poll();
  };
  CHECK(find(*poll(kStart, 1), kOrders)->cursors.size() == 2);
  const auto full = poll(kStart + kMinute, 4);
  CHECK(full->namespaces.at("acme/shop").oversized_topics == 1);
  CHECK(full->namespaces.at("acme/shop").refused == 0);
  CHECK(find(*full, kOrders)->cursors.size() == 2);
  CHECK(find(*full, kOrders)->broker_stats_at_ms == kStart);
  CHECK(find(*full, kOrders)->loaded == model::Loaded::kUnknown);  // nobody takes it for unloaded
  CHECK(find(*full, kOther)->broker_stats_at_ms == kStart + kMinute);
  // Its own documents would be as large.
  for (auto asks = inventory.next_suspect(kBroker); !asks.empty(); asks = inventory.next_suspect(kBroker))
    CHECK(asks.front().path.find("orders") == std::string::npos);
  const auto later = poll(kStart + 2 * kMinute, 2);
  CHECK(later->namespaces.at("acme/shop").oversized_topics == 0);
  CHECK(find(*later, kOrders)->cursors.size() == 3);
}

TEST_CASE("a broker that fails leaves its topics as they were") {
  inventory::Inventory inventory(options());
  inventory.begin_poll(kStart);
  sweep(inventory, kStart, sweep_of({{kOrders, {{"gone", 40, 0}}}}));
  inventory.end_poll();
  const auto [body, status] = GENERATE(table<std::string, int>(
      {{"", 500}, {"", 401}, {"", 0}, {"not json", 200}, {R"({"acme/shop":{"0x0_0x1":{"persistent":{)", 200}}));
  inventory.begin_poll(kStart + kMinute);
  sweep(inventory, kStart + kMinute, body, status);
  const auto snapshot = inventory.end_poll();
  REQUIRE(find(*snapshot, kOrders) != nullptr);
  CHECK(find(*snapshot, kOrders)->cursors.size() == 1);
  CHECK(snapshot->brokers.at(0).partial);
  CHECK_FALSE(snapshot->brokers.at(0).problem.empty());
}

}  // namespace sweeps_test
