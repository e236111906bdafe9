// Tests topics restored from saved state, and eviction when topic lists are unreadable.
#include <algorithm>
#include <set>

#include "poller/inventory/inventory.h"
#include "unit/poller/inventory/polling.h"

namespace restored_topics_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("a topic restored from saved state is kept until its namespace's topic list omits it") {
  testing::Inventory inventory(options());
  add_saved_topic(inventory.table, {.name = kOrders, .seen_ms = kStart - kMinute, .epoch = 3, .messages_in = 50});
  inventory.restore_topics();
  inventory.begin_poll(kStart);
  const auto before = testing::end_poll(inventory);  // a poll without any response
  REQUIRE(find(*before, kOrders) != nullptr);
  CHECK(find(*before, kOrders)->epoch == 3);
  CHECK(find(*before, kOrders)->loaded == model::Loaded::kUnknown);
  inventory.begin_poll(kStart + kMinute);
  REQUIRE(inventory.ingest(from_broker(kStart + kMinute, pulsar::topics_path("acme/shop"), "[]")).has_value());
  CHECK(find(*testing::end_poll(inventory), kOrders) == nullptr);
}

TEST_CASE("a saved topic is restored only if it was seen within two poll intervals of the newest one") {
  testing::Inventory inventory(options());
  const TimeMs oldest_ms = kStart - 2 * inventory.options().interval.count();
  const std::string deleted = "persistent://acme/shop/deleted";
  add_saved_topic(inventory.table, {.name = kOrders, .seen_ms = kStart});
  add_saved_topic(inventory.table, {.name = kOther, .seen_ms = oldest_ms});
  add_saved_topic(inventory.table, {.name = deleted, .seen_ms = oldest_ms - 1});
  inventory.restore_topics();
  CHECK(inventory.table.find(kOrders) != nullptr);
  CHECK(inventory.table.find(kOther) != nullptr);
  CHECK(inventory.table.find(deleted) == nullptr);
  CHECK(inventory.table.find_history(deleted) != nullptr);
}

TEST_CASE("a cursor restored from saved state is dropped once a newer response that should list it does not") {
  testing::Inventory inventory(options());
  add_saved_topic(inventory.table,
                  {.name = kOrders, .seen_ms = kStart - kMinute / 4, .cursors = {"gone", "pulsar.dedup", "sub"}});
  inventory.restore_topics();
  const auto names = [&](TimeMs now, const std::string& body) {
    inventory.begin_poll(now);
    feed_topology(inventory, now, "[\"" + kOrders + "\"]");
    feed_broker_stats(inventory, now, body);
    std::vector<std::string> found;
    const auto snapshot = testing::end_poll(inventory);
    REQUIRE(find(*snapshot, kOrders) != nullptr);
    for (const auto& cursor : find(*snapshot, kOrders)->cursors) found.push_back(cursor.name);
    return found;
  };
  const std::vector<std::string> all{"gone", "pulsar.dedup", "sub"};
  CHECK(names(kStart, "{}") == all);  // the broker has just started
  // Broker stats can be one stats period old.
  CHECK(names(kStart + kMinute / 2, broker_stats_of({{kOrders, {{"sub"}}}})) == all);
  // Broker stats do not list internal cursors.
  CHECK(names(kStart + kMinute, broker_stats_of({{kOrders, {{"sub"}}}})) ==
        std::vector<std::string>{"pulsar.dedup", "sub"});
  const auto now = kStart + 2 * kMinute;
  inventory.begin_poll(now);
  feed_broker_stats(inventory, now, broker_stats_of({{kOrders, {{"sub"}}}}));
  REQUIRE(inventory.ingest(from_broker(now, pulsar::internal_stats_path(kOrders), internal_stats_json("7:19")))
              .has_value());
  const auto snapshot = testing::end_poll(inventory);
  REQUIRE(find(*snapshot, kOrders)->cursors.size() == 1);
  CHECK(find(*snapshot, kOrders)->cursors[0].name == "sub");
}

// Without an inspection, a scan just after a cleanup would report the deleted subscription as `unknown`.
TEST_CASE("a subscription deleted since the previous run triggers an inspection") {
  auto once = options();
  once.single_scan = true;
  for (const auto& [cursor_name, requested] : {std::pair("gone", true), std::pair("pulsar.dedup", false)}) {
    testing::Inventory inventory(once);
    add_saved_topic(inventory.table,
                    {.name = kOrders, .seen_ms = kStart - kMinute / 4, .cursors = {cursor_name, "sub"}});
    inventory.restore_topics();
    inventory.begin_poll(kStart);
    feed_topology(inventory, kStart, "[\"" + kOrders + "\"]");
    feed_broker_stats(inventory, kStart, broker_stats_of({{kOrders, {{.name = "sub", .backlog = 9, .consumers = 1}}}}));
    inventory.reconcile();
    CHECK(inventory.scheduler().inspection_queue_length() == (requested ? 1 : 0));
  }
}

TEST_CASE("a restored unloaded topic keeps the size of its last ledger") {
  testing::Inventory inventory(options());
  add_saved_topic(inventory.table, {.name = kOrders,
                                    .seen_ms = kStart - kMinute,
                                    .cursors = {"sub"},
                                    .last_ledger = model::Ledger{.id = 8, .entries = 50, .bytes = 500}});
  inventory.restore_topics();
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart, "[\"" + kOrders + "\"]");
  feed_broker_stats(inventory, kStart, broker_stats_of({{kOther, {{"sub"}}}}));
  REQUIRE(
      inventory
          .ingest(from_broker(kStart, pulsar::internal_info_path(kOrders), internal_info_json(/*cursor_ledger=*/-1)))
          .has_value());
  const auto snapshot = testing::end_poll(inventory);
  REQUIRE(find(*snapshot, kOrders) != nullptr);
  CHECK(find(*snapshot, kOrders)->loaded == model::Loaded::kNo);
  CHECK(find(*snapshot, kOrders)->ledgers.find(8)->bytes == 500);
}

TEST_CASE("without topic lists, an unloaded topic is evicted when its metadata disappears") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  const auto is_cached = [&](TimeMs now, bool loaded, int info_status) {
    inventory.begin_poll(now);
    feed_topology(inventory, now, "", 403);
    std::vector<std::pair<std::string, std::vector<SubscriptionSpec>>> topics{{kOther, {{"sub"}}}};
    if (loaded) topics.push_back({kOrders, {{"sub"}}});
    feed_broker_stats(inventory, now, broker_stats_of(topics));
    inventory.reconcile();
    for (auto request = testing::next_metadata_request(inventory); request;
         request = testing::next_metadata_request(inventory)) {
      const bool orders = pulsar::parse_path(request->path).topic == kOrders;
      (void)inventory.ingest(
          from_broker(now, request->path, internal_info_json(/*cursor_ledger=*/-1), orders ? info_status : 200));
    }
    const auto snapshot = testing::end_poll(inventory);
    CHECK(find(*snapshot, kOther) != nullptr);
    return find(*snapshot, kOrders) != nullptr;
  };
  auto now = kStart;
  if (GENERATE(false, true)) {  // the topic list was readable earlier
    REQUIRE(inventory.ingest(from_broker(now, pulsar::topics_path("acme/shop"), "[\"" + kOrders + "\"]")).has_value());
    now += kMinute;
  }
  CHECK(is_cached(now, /*loaded=*/true, 200));
  const auto polls = [&](int count, Duration step, int info_status) {
    bool found = true;
    for (int i = 0; i < count && found; ++i) found = is_cached(now += step.count(), /*loaded=*/false, info_status);
    return found;
  };
  const Duration minute{kMinute};
  const Duration hours{6 * kHour};
  SECTION("two not-found responses evict the topic") {
    CHECK(polls(/*count=*/61, minute, 500));
    CHECK_FALSE(polls(/*count=*/2, minute, 500));
  }
  SECTION("one not-found response does not evict the topic") {
    CHECK(polls(/*count=*/30, minute, 500));
    CHECK(is_cached(now += kMinute, /*loaded=*/true, 500));
    CHECK(polls(/*count=*/60, minute, 500));
  }
  SECTION("an unloaded topic with metadata is never evicted") { CHECK(polls(/*count=*/200, hours, 200)); }
  SECTION("the topic expires after 30 days if internal-info is forbidden too") {
    CHECK(polls(/*count=*/119, hours, 403));
    CHECK_FALSE(polls(/*count=*/3, hours, 403));
  }
}

}  // namespace restored_topics_test
