// Tests when broker stats prove that a topic is unloaded, and the capacity limit of the topic cache.

#include "history/state/packed_history.h"
#include "model/policies.h"
#include "unit/poller/inventory/polling.h"

namespace topic_cache_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("empty broker stats count as partial until they have stayed empty for two stats periods") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart, "[\"" + kOrders + "\"]");
  feed_broker_stats(inventory, kStart, "{}");
  inventory.reconcile();
  CHECK_FALSE(testing::next_metadata_request(inventory));
  auto snapshot = testing::end_poll(inventory);
  CHECK(find(*snapshot, kOrders)->loaded == model::Loaded::kUnknown);
  CHECK(snapshot->brokers.at(0).partial);
  // Empty broker stats are trusted after two stats periods.
  inventory.begin_poll(kStart + 2 * kMinute);
  feed_broker_stats(inventory, kStart + 2 * kMinute, "{}");
  inventory.reconcile();
  CHECK(testing::next_metadata_request(inventory));
  CHECK_FALSE(testing::end_poll(inventory)->brokers.at(0).partial);
}

TEST_CASE("broker stats that lose most topics are treated as partial") {
  testing::Inventory inventory(options());
  std::vector<std::pair<std::string, std::vector<SubscriptionSpec>>> topics;
  for (int i = 0; i < 10; ++i)
    topics.push_back({kOrders + std::to_string(i), {{.name = "gone", .backlog = 40, .consumers = 0}}});
  inventory.begin_poll(kStart);
  feed_broker_stats(inventory, kStart, broker_stats_of(topics));
  inventory.end_poll();
  topics.resize(3);
  inventory.begin_poll(kStart + kMinute);
  feed_broker_stats(inventory, kStart + kMinute, broker_stats_of(topics));
  const auto snapshot = testing::end_poll(inventory);
  CHECK(snapshot->topics.size() == 10);
  CHECK(snapshot->brokers.at(0).partial);
  // Topic requests to the broker are paused.
  CHECK(inventory.scheduler().next_inspection(kBroker).empty());
}

TEST_CASE("an invalid topic in the broker stats does not prevent detecting unloaded topics") {
  testing::Inventory inventory(options());
  const auto poll = [&](TimeMs now, const std::string& unloaded, const std::string& damaged) {
    inventory.begin_poll(now);
    feed_topology(inventory, now, "[\"" + kOrders + "\",\"" + kOther + "\",\"" + kOther + "2\"]");
    auto body = broker_stats_of({{kOther + "2", {{.name = "live", .backlog = 0, .consumers = 1}}},
                                 {unloaded, {{.name = "live", .backlog = 0, .consumers = 1}}}});
    body.insert(body.rfind("}}}}"), damaged);
    feed_broker_stats(inventory, now, body);
    return testing::end_poll(inventory);
  };
  poll(kStart, kOther, ",\"" + kOrders + "\":{\"subscriptions\":{}}");
  std::shared_ptr<const testing::Poll> snapshot;
  for (int minute = 1; minute < 4; ++minute) {
    snapshot = poll(kStart + minute * kMinute, kOther + "2", ",\"" + kOrders + "\":{}");
  }
  CHECK(find(*snapshot, kOrders)->loaded == model::Loaded::kUnknown);
  CHECK(find(*snapshot, kOther)->loaded == model::Loaded::kNo);
  CHECK(snapshot->brokers.at(0).partial);
  CHECK_FALSE(snapshot->brokers.at(0).degraded_since_ms);
}

TEST_CASE("a broker is degraded from its first failure until it recovers") {
  testing::Inventory inventory(options());
  const auto degraded_since = [&](int minute, int status) {
    const auto now = kStart + minute * kMinute;
    inventory.begin_poll(now);
    feed_broker_stats(inventory, now, broker_stats_of({{kOrders, {{.name = "live", .backlog = 0, .consumers = 1}}}}),
                      status);
    return testing::end_poll(inventory)->brokers.at(0).degraded_since_ms;
  };
  CHECK_FALSE(degraded_since(/*minute=*/0, 200));
  CHECK(degraded_since(/*minute=*/1, /*status=*/0) == kStart + kMinute);
  CHECK(degraded_since(/*minute=*/2, 500) == kStart + kMinute);
  CHECK_FALSE(degraded_since(/*minute=*/3, 200));
  CHECK(degraded_since(/*minute=*/4, /*status=*/0) == kStart + 4 * kMinute);
}

TEST_CASE("a lowered threshold shortens the wait for the next inspection, and an unchanged one does not") {
  const bool is_lowered = GENERATE(false, true);
  testing::Inventory inventory(options());
  const auto poll = [&](TimeMs now) {
    inventory.begin_poll(now);
    feed_broker_stats(inventory, now, broker_stats_of({{kOrders, {{.name = "gone", .backlog = 40, .consumers = 0}}}}));
    inventory.reconcile();
    return inspected_topics(inventory);
  };
  REQUIRE(poll(kStart).contains(kOrders));
  disable_topic_policies(inventory, kStart);
  const auto internal = from_broker(kStart, pulsar::internal_stats_path(kOrders), internal_stats_json("8:49"));
  const auto stats = from_broker(kStart, pulsar::stats_path(kOrders), R"({"subscriptions":{}})");
  REQUIRE(inventory.ingest(internal).has_value());
  REQUIRE(inventory.ingest(stats).has_value());
  inventory.end_poll();

  config::Detect thresholds;
  if (is_lowered) thresholds.abandoned_after = std::chrono::hours{1};
  inventory.reconfigure(thresholds, /*namespaces=*/{}, /*metadata_keys=*/{});
  CHECK(poll(kStart + 5 * kMinute).contains(kOrders) == is_lowered);
}

// Returns the smallest memory budget that takes on `topics` topics of the given size.
static inventory::MemoryBudget budget_for(std::size_t topics, const topics::TopicSize& size) {
  const std::size_t needed = topics * inventory::MemoryBudget::estimate_topic_bytes(kOrders, size);
  std::size_t bytes = 0;
  while (inventory::MemoryBudget(bytes, /*clusters=*/1).max_bytes_for_new_topics() < needed) bytes += 64;
  return {bytes, /*clusters=*/1};
}

constexpr topics::TopicSize kTopicWithLeak{.objects = 2, .possible_findings = 1};

TEST_CASE("a full cache keeps its topics and counts the rejected ones") {
  auto small = options();
  small.memory = budget_for(/*topics=*/2, kTopicWithLeak);
  testing::Inventory inventory(small);
  const auto poll = [&](TimeMs now, const std::vector<std::string>& listed, const std::vector<std::string>& loaded) {
    inventory.begin_poll(now);
    std::string list;
    for (const auto& topic : listed) list += (list.empty() ? "[\"" : ",\"") + topic + '"';
    feed_topology(inventory, now, list + "]");
    std::vector<std::pair<std::string, std::vector<SubscriptionSpec>>> topics;
    for (const auto& topic : loaded) topics.push_back({topic, {{.name = "gone", .backlog = 40, .consumers = 0}}});
    feed_broker_stats(inventory, now, broker_stats_of(topics));
    return testing::end_poll(inventory);
  };
  const std::vector<std::string> known{kOrders, kOther};
  const std::vector<std::string> many{kOrders + "-0", kOrders + "-1", kOrders + "-2", kOrders, kOther};
  const auto first = poll(kStart, known, known);
  CHECK(first->namespaces.at("acme/shop").untracked_topics == 0);
  const auto full = poll(kStart + 10 * kMinute, many, {kOrders + "-0", kOrders, kOther});
  // The topic that is also in the broker stats counts once.
  CHECK(full->namespaces.at("acme/shop").untracked_topics == 3);
  CHECK(full->untracked.topics == 3);
  REQUIRE(full->topics.size() == 2);
  CHECK(find(*full, kOrders) != nullptr);
  // Rejected topics must not be reported as missing from the topic list.
  CHECK(full->namespaces.at("acme/shop").latest_list_check == first->namespaces.at("acme/shop").latest_list_check);
  // Freed capacity is reused.
  const auto later = poll(kStart + 20 * kMinute, {kOrders, kOrders + "-1"}, {kOrders, kOrders + "-1"});
  CHECK(later->namespaces.at("acme/shop").untracked_topics == 1);
  CHECK(poll(kStart + 30 * kMinute, {kOrders, kOrders + "-1"}, {kOrders, kOrders + "-1"})
            ->namespaces.at("acme/shop")
            .untracked_topics == 0);
}

TEST_CASE("a topic keeps its previous state if its new subscriptions do not fit in the cache") {
  auto small = options();
  // The budget holds three subscriptions without a consumer on one topic, and a healthy topic.
  small.memory = budget_for(/*topics=*/1, {.objects = 7, .possible_findings = 3});
  testing::Inventory inventory(small);
  const auto poll = [&](TimeMs now, int others) {
    std::vector<SubscriptionSpec> subs{{.name = "gone", .backlog = 40, .consumers = 0}};
    for (int i = 0; i < others; ++i)
      subs.push_back({.name = "other-" + std::to_string(i), .backlog = 1, .consumers = 0});
    inventory.begin_poll(now);
    feed_topology(inventory, now, "[\"" + kOrders + "\",\"" + kOther + "\"]");
    feed_broker_stats(inventory, now,
                      broker_stats_of({{kOrders, subs}, {kOther, {{.name = "live", .backlog = 0, .consumers = 1}}}}));
    return testing::end_poll(inventory);
  };
  CHECK(find(*poll(kStart, /*others=*/1), kOrders)->cursors.size() == 2);
  const auto full = poll(kStart + kMinute, /*others=*/4);
  CHECK(full->namespaces.at("acme/shop").oversized_topics == 1);
  CHECK(full->untracked.subscriptions == 5);
  CHECK(find(*full, kOrders)->has_untracked_cursors());
  CHECK(full->namespaces.at("acme/shop").untracked_topics == 0);
  CHECK(find(*full, kOrders)->cursors.size() == 2);
  CHECK(find(*full, kOrders)->broker_stats_at_ms == kStart);
  CHECK(find(*full, kOrders)->loaded == model::Loaded::kUnknown);
  CHECK(find(*full, kOther)->broker_stats_at_ms == kStart + kMinute);
  // The oversized topic is not inspected, because its responses would be just as large.
  for (auto requests = inventory.scheduler().next_inspection(kBroker); !requests.empty();
       requests = inventory.scheduler().next_inspection(kBroker))
    CHECK(requests.front().path.find("orders") == std::string::npos);
  const auto later = poll(kStart + 2 * kMinute, /*others=*/2);
  CHECK(later->namespaces.at("acme/shop").oversized_topics == 0);
  CHECK(find(*later, kOrders)->cursors.size() == 3);
}

TEST_CASE("a topic whose subscriptions do not fit in the cache still uses capacity for itself") {
  auto small = options();
  small.memory = budget_for(/*topics=*/5, {});
  testing::Inventory inventory(small);
  std::vector<std::pair<std::string, std::vector<SubscriptionSpec>>> topics;
  for (int i = 0; i < 20; ++i)
    topics.push_back({kOrders + std::to_string(i), {{.name = "gone", .backlog = 40, .consumers = 0}}});
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart, "[]");
  feed_broker_stats(inventory, kStart, broker_stats_of(topics));
  const auto poll = testing::end_poll(inventory);
  CHECK(poll->untracked.subscriptions == 5);
  CHECK(poll->untracked.topics == 15);
}

TEST_CASE("a full cache keeps room for a finding on a monitored topic, but not for findings on all of them") {
  constexpr int kTopics = 200;
  auto small = options();
  small.memory = budget_for(kTopics, {.objects = 2});
  testing::Inventory inventory(small);
  const auto poll = [&](TimeMs now, int without_consumer) {
    std::vector<std::pair<std::string, std::vector<SubscriptionSpec>>> topics;
    for (int i = 0; i < kTopics + 1; ++i) {
      const int consumers = i < without_consumer ? 0 : 1;
      topics.push_back({kOrders + std::to_string(i), {{.name = "sub", .backlog = 0, .consumers = consumers}}});
    }
    inventory.begin_poll(now);
    feed_broker_stats(inventory, now, broker_stats_of(topics));
    return inventory.end_poll()->untracked;
  };
  CHECK(poll(kStart, /*without_consumer=*/0).topics == 1);
  CHECK(poll(kStart + kMinute, /*without_consumer=*/1).subscriptions == 0);
  const std::size_t reserve = small.memory.max_topic_bytes() - small.memory.max_bytes_for_new_topics();
  const std::size_t healthy_bytes = inventory::MemoryBudget::estimate_topic_bytes(kOrders, {.objects = 2});
  const std::size_t leaking_bytes =
      inventory::MemoryBudget::estimate_topic_bytes(kOrders, {.objects = 2, .possible_findings = 1});
  const auto fitting_findings = static_cast<std::int64_t>(reserve / (leaking_bytes - healthy_bytes));
  CHECK(poll(kStart + 2 * kMinute, /*without_consumer=*/kTopics).subscriptions == kTopics - fitting_findings);
  CHECK(poll(kStart + 3 * kMinute, /*without_consumer=*/0).subscriptions == 0);
}

TEST_CASE("the names in a long topic list leave room for the subscriptions of the topics that fit") {
  constexpr int kFitting = 100;
  auto small = options();
  small.memory = budget_for(kFitting, {.objects = 4});
  testing::Inventory inventory(small);
  std::string list;
  std::vector<std::pair<std::string, std::vector<SubscriptionSpec>>> topics;
  for (int i = 0; i < 10 * kFitting; ++i) {
    const std::string topic = kOrders + std::to_string(i);
    list += (list.empty() ? "[\"" : ",\"") + topic + '"';
    topics.push_back(
        {topic, {{.name = "a", .consumers = 1}, {.name = "b", .consumers = 1}, {.name = "c", .consumers = 1}}});
  }
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart, list + "]");
  feed_broker_stats(inventory, kStart, broker_stats_of(topics));
  const model::Untracked untracked = inventory.end_poll()->untracked;
  CHECK(untracked.topics == 9 * kFitting);
  CHECK(untracked.subscriptions == 0);
}

TEST_CASE("a full cache keeps room for a new subscription on a monitored topic") {
  constexpr int kTopics = 200;
  auto small = options();
  small.memory = budget_for(kTopics, {.objects = 2});
  testing::Inventory inventory(small);
  std::vector<std::pair<std::string, std::vector<SubscriptionSpec>>> topics;
  for (int i = 0; i < kTopics + 1; ++i)
    topics.push_back({kOrders + std::to_string(i), {{.name = "a", .consumers = 1}}});
  const auto poll = [&](TimeMs now) {
    inventory.begin_poll(now);
    feed_broker_stats(inventory, now, broker_stats_of(topics));
    return inventory.end_poll()->untracked;
  };
  REQUIRE(poll(kStart).topics == 1);
  topics.front().second.push_back({.name = "b", .consumers = 1});
  CHECK(poll(kStart + kMinute).subscriptions == 0);
}

TEST_CASE("a backlog that stops shrinking is charged for its finding until it is consumed") {
  auto small = options();
  small.memory = budget_for(/*topics=*/1, {.objects = 2});
  testing::Inventory inventory(small);
  const auto untracked_at = [&](int minute, std::int64_t backlog) {
    const TimeMs now = kStart + minute * kMinute;
    inventory.begin_poll(now);
    feed_broker_stats(inventory, now, broker_stats_of({{kOrders, {{.backlog = backlog, .consumers = 1}}}}));
    return inventory.end_poll()->untracked.subscriptions;
  };
  for (int minute = 0; minute <= 10; ++minute) REQUIRE(untracked_at(minute, /*backlog=*/40) == 0);
  CHECK(untracked_at(/*minute=*/11, /*backlog=*/40) == 1);
  CHECK(untracked_at(/*minute=*/12, /*backlog=*/0) == 0);
}

TEST_CASE("a year of changing topic and subscription names does not fill the cache") {
  auto small = options();
  small.memory = budget_for(/*topics=*/3, kTopicWithLeak);
  testing::Inventory inventory(small);
  for (int day = 0; day < 365; ++day) {
    const TimeMs now = kStart + day * 24 * 60 * kMinute;
    const std::string temporary = kOrders + std::to_string(day);
    const SubscriptionSpec leak{.name = "pod-" + std::to_string(day), .backlog = 40, .consumers = 0};
    inventory.begin_poll(now);
    feed_topology(inventory, now, "[\"" + kOrders + "\",\"" + temporary + "\"]");
    feed_broker_stats(inventory, now, broker_stats_of({{kOrders, {leak}}, {temporary, {leak}}}));
    const model::Untracked untracked = inventory.end_poll()->untracked;
    REQUIRE(untracked.topics + untracked.subscriptions == 0);
  }
}

TEST_CASE("a saved topic that does not fit in the cache is kept as untracked, so that it does not count as deleted") {
  auto small = options();
  small.memory = budget_for(/*topics=*/1, kTopicWithLeak);
  testing::Inventory inventory(small);
  for (const std::string& topic : {kOrders, kOther})
    add_saved_topic(inventory.table,
                    {.name = topic, .seen_ms = kStart, .cursors = {"gone"}, .cursors_with_finding = 1});
  inventory.restore_topics();
  inventory.begin_poll(kStart + kMinute);
  const auto poll = testing::end_poll(inventory);
  REQUIRE(poll->topics.size() == 2);
  CHECK_FALSE(find(*poll, kOrders)->has_untracked_cursors());
  CHECK(find(*poll, kOther)->has_untracked_cursors());
  CHECK(poll->untracked.subscriptions == 1);
}

TEST_CASE("saved topics with findings may use the room that is kept for monitored topics") {
  constexpr int kTopics = 100;
  auto small = options();
  small.memory = budget_for(kTopics, kTopicWithLeak);
  testing::Inventory inventory(small);
  for (int i = 0; i < kTopics + 1; ++i) {
    add_saved_topic(
        inventory.table,
        {.name = kOrders + std::to_string(i), .seen_ms = kStart, .cursors = {"gone"}, .cursors_with_finding = 1});
  }
  inventory.restore_topics();
  REQUIRE(inventory.table.unmonitored().empty());
  inventory.begin_poll(kStart + kMinute);
  CHECK(testing::end_poll(inventory)->untracked.subscriptions == 0);
}

TEST_CASE("after a restart with less memory, a known leak wins over healthy topics, and can grow") {
  constexpr int kHealthy = 200;
  auto small = options();
  small.memory = budget_for(kHealthy / 2, {.objects = 2});
  testing::Inventory inventory(small);
  for (int i = 0; i < kHealthy; ++i)
    add_saved_topic(inventory.table,
                    {.name = fmt::format("{}-{}", kOrders, i), .seen_ms = kStart, .cursors = {"live"}});
  const std::string leaking = "persistent://acme/shop/zz";  // the last in name order
  add_saved_topic(inventory.table,
                  {.name = leaking, .seen_ms = kStart, .cursors = {"gone"}, .cursors_with_finding = 1});
  inventory.restore_topics();
  CHECK_FALSE(inventory.table.find(leaking)->is_oversized());

  inventory.begin_poll(kStart + kMinute);
  feed_broker_stats(inventory, kStart + kMinute,
                    broker_stats_of({{leaking, {{.name = "gone"}, {.name = "gone-too"}}}}));
  const auto poll = testing::end_poll(inventory);
  CHECK(poll->topics.size() == kHealthy + 1);
  CHECK(poll->untracked.subscriptions > 0);
  CHECK_FALSE(find(*poll, leaking)->has_untracked_cursors());
  CHECK(find(*poll, leaking)->cursors.size() == 2);
}

TEST_CASE("a list of tenants is rejected if the memory limit cannot hold that many tenants") {
  auto small = options();
  small.memory = budget_for(/*topics=*/5, {});
  testing::Inventory inventory(small);
  inventory.begin_poll(kStart);
  const auto ingest = [&](int tenants) {
    std::string list = R"(["acme")";
    for (int i = 1; i < tenants; ++i) list += fmt::format(R"(,"tenant-{}")", i);
    return inventory.ingest(from_broker(kStart, pulsar::fixed_path(pulsar::Endpoint::kTenants), list + "]"));
  };
  CHECK(ingest(/*tenants=*/1000).has_value());
  const auto result = ingest(/*tenants=*/10'000);
  REQUIRE(result.has_error());
  CHECK(result.error().code() == Errc::kTooLarge);
}

TEST_CASE("topics keep their state when a broker stats request fails") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  feed_broker_stats(inventory, kStart, broker_stats_of({{kOrders, {{.name = "gone", .backlog = 40, .consumers = 0}}}}));
  inventory.end_poll();
  const auto [body, status] = GENERATE(table<std::string, int>(
      {{"", 500}, {"", 401}, {"", 0}, {"not json", 200}, {R"({"acme/shop":{"0x0_0x1":{"persistent":{)", 200}}));
  inventory.begin_poll(kStart + kMinute);
  feed_broker_stats(inventory, kStart + kMinute, body, status);
  const auto snapshot = testing::end_poll(inventory);
  REQUIRE(find(*snapshot, kOrders) != nullptr);
  CHECK(find(*snapshot, kOrders)->cursors.size() == 1);
  CHECK(snapshot->brokers.at(0).partial);
  CHECK_FALSE(snapshot->brokers.at(0).problem.empty());
}

TEST_CASE("a tenant admin keeps the stats of a loaded topic when only its metadata is read again") {
  auto tenant_admin = options();
  tenant_admin.filter.only_namespaces = {"acme/shop"};
  testing::Inventory inventory(tenant_admin);
  const auto feed = [&](TimeMs now, const std::string& path, const std::string& body) {
    REQUIRE(inventory.ingest(from_broker(now, path, body)).has_value());
  };
  for (const auto now : {kStart, kStart + kMinute}) {
    inventory.begin_poll(now);
    feed_topology(inventory, now, "[\"" + kOrders + "\"]");
    inventory.on_broker_stats_result(/*status=*/403, /*connect_failed=*/false);
    inventory.reconcile();
    feed(now, pulsar::internal_info_path(kOrders), internal_info_json(/*cursor_ledger=*/9));
    if (now == kStart) feed(now, pulsar::stats_path(kOrders), stats_of({.consumers = 1}));
    const auto snapshot = testing::end_poll(inventory);
    CHECK(find(*snapshot, kOrders)->stats_at_ms == kStart);
    CHECK(find(*snapshot, kOrders)->cursors.at(0).consumers == 1);
  }
}

TEST_CASE("a topic with a slash in its name gets the policies of its three-part namespace") {
  const std::string topic = GENERATE("persistent://acme/shop/eu/a", "persistent://acme/shop/eu/a/b-partition-0");
  const std::string ns = "acme/shop/eu";
  auto filtered = options();
  filtered.filter.only_namespaces =
      GENERATE(model::NameSet{}, model::NameSet{"acme/shop"}, model::NameSet{"acme/shop/eu"});
  testing::Inventory inventory(filtered);
  const auto feed = [&](const std::string& path, const std::string& body, int status = 200) {
    REQUIRE(inventory.ingest(from_broker(kStart, path, body, status)).has_value());
  };
  inventory.begin_poll(kStart);
  feed(pulsar::fixed_path(pulsar::Endpoint::kRuntimeConfiguration), R"({"ttlDurationDefaultInSeconds":"10"})");
  std::optional<std::int64_t> ttl = 10;
  SECTION("only the two-part namespace exists") {
    feed(pulsar::namespaces_path("acme"), R"(["acme/shop"])");
    feed(pulsar::policies_path("acme/shop"), R"({"message_ttl_in_seconds":20})");
  }
  SECTION("it is a V1 namespace") {
    feed(pulsar::namespaces_path("acme"), R"(["acme/shop/eu"])");
    feed(pulsar::policies_path(ns), R"({"message_ttl_in_seconds":30})");
    ttl = 30;
  }
  SECTION("it is a V1 namespace whose policies cannot be read") {
    feed(pulsar::namespaces_path("acme"), R"(["acme/shop/eu"])");
    feed(pulsar::policies_path(ns), "", 500);
    ttl.reset();
  }
  SECTION("no namespace is known") { ttl.reset(); }
  feed_broker_stats(inventory, kStart, broker_stats_of({{topic, {{.name = "gone", .backlog = 40, .consumers = 0}}}}));
  const auto snapshot = testing::end_poll(inventory);
  const auto* view = find(*snapshot, topic);
  REQUIRE(view != nullptr);
  CHECK(view->ns == ns);
  CHECK(model::effective_ttl_seconds(*snapshot, *view).value == ttl);
}

namespace {

const std::string kScalable = "topic://acme/shop/events";

// A topic cache with a record for the scalable topic kScalable, and one for the classic topic kOrders.
struct CacheWithScalableTopic {
  inventory::Options configured = options();
  inventory::Topology topology{configured};
  topics::TopicTable table;
  inventory::TopicCache cache{configured, topology, table};
  const std::vector<std::string_view> scalable_names{std::string_view(kScalable)};

  CacheWithScalableTopic() {
    cache.begin_poll(kStart);
    REQUIRE(cache.find_or_add_topic(kOrders) != nullptr);
    REQUIRE(cache.set_scalable_topics(scalable_names).size() == 1);
  }
};

}  // namespace

TEST_CASE("a scalable topic has a record that find() and evict() ignore") {
  CacheWithScalableTopic fixture;
  const topics::TopicRecord* record = fixture.table.find(kScalable);
  REQUIRE(record != nullptr);
  CHECK(fixture.cache.find(kScalable) == nullptr);
  CHECK(fixture.cache.find_or_add_topic(kScalable) == nullptr);
  CHECK(fixture.cache.entries().size() == 1);

  fixture.cache.mark_unreported_as_unloaded();
  CHECK(fixture.cache.find(kOrders)->missing_since_ms.has_value());
  CHECK_FALSE(record->missing_since_ms.has_value());

  fixture.configured.filter.only_tenants = {"another"};
  REQUIRE_FALSE(fixture.configured.filter.matches_topic(kScalable));
  fixture.cache.on_selection_changed();
  fixture.cache.evict(/*metadata_read_ms=*/kStart);
  CHECK(fixture.table.find(kOrders) == nullptr);
  CHECK(fixture.table.find(kScalable) == record);
}

TEST_CASE("a scalable topic keeps its history when it disappears and returns") {
  CacheWithScalableTopic fixture;
  history::Topic topic;
  topic.topic_level.seen_ms = kStart;
  topic.cursors.emplace_back("sub", history::CursorHistory{});
  const topics::PackedHistory packed = history::pack(topic);
  fixture.table.find(kScalable)->history = packed;

  CHECK(fixture.cache.set_scalable_topics({}).empty());
  CHECK(fixture.table.find(kScalable) == nullptr);
  CHECK(fixture.table.find(kOrders) != nullptr);

  const auto records = fixture.cache.set_scalable_topics(fixture.scalable_names);
  REQUIRE(records.size() == 1);
  CHECK(records[0]->name == kScalable);
  CHECK(records[0]->history.seen_ms() == kStart);
  CHECK(records[0]->history.message() == packed.message());
}

}  // namespace topic_cache_test
