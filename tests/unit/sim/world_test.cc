// Tests simulated time, broker restarts, broker stats caching and disk usage.

#include "sim/world.h"

#include "sim/responses/request_handler.h"
#include "support/catch.h"
#include "unit/sim/test_world.h"

namespace world_test {

using namespace tidemark;
using namespace tidemark::sim;

namespace {

constexpr TimeMs kStart = EmptyWorld::kStart;
constexpr TimeMs kMinute = 60'000;

}  // namespace

TEST_CASE_METHOD(EmptyWorld, "broker stats are cached for one stats period") {
  auto& topic = add_busy_topic("persistent://acme/ns/orders");
  const auto owner = world.owner_of(topic);
  world.advance_to(kStart + 10 * kMinute);
  const auto before = broker_stats(owner);
  CHECK(before.find("persistent://acme/ns/orders") != std::string::npos);

  // An unloaded topic stays in the broker stats until their next refresh.
  topic.remove_publishers();
  world.unload(topic);
  CHECK(broker_stats(owner) == before);
  world.advance_to(kStart + 11 * kMinute + 59'000);
  CHECK(broker_stats(owner) == "{}");
}

TEST_CASE_METHOD(EmptyWorld, "broker stats do not depend on earlier requests") {
  World other(options());
  PublishRate rate;
  rate.per_minute = 30;
  auto& polled_topic = add_busy_topic("persistent://acme/ns/orders");
  auto& unpolled_topic = other.create_topic("persistent://acme/ns/orders");
  unpolled_topic.add_publisher("p", "/10.0.0.1:1", rate, other.operation_time(unpolled_topic));
  const auto owner = world.owner_of(polled_topic);
  const TimeMs end = kStart + 100 * kMinute + 13'000;
  for (TimeMs at = kStart; at <= end; at += 7'000) {
    world.advance_to(at);
    broker_stats(owner);
  }
  world.advance_to(end);
  other.advance_to(end);
  CHECK(broker_stats(owner) == broker_reply(other, owner, {"/admin/v2/broker-stats/topics"}).body);
}

TEST_CASE_METHOD(EmptyWorld, "broker stats are empty for a minute after a broker starts") {
  auto& topic = add_busy_topic("persistent://acme/ns/orders");
  world.advance_to(kStart + 5 * kMinute);
  const auto owner = world.owner_of(topic);
  world.stop_broker(owner);
  CHECK(broker_reply(world, owner, {"/admin/v2/broker-stats/topics"}).status == 0);
  CHECK_FALSE(topic.loaded());

  // The publisher reconnects to the other broker.
  world.advance_to(kStart + 7 * kMinute);
  CHECK(topic.loaded());
  CHECK(world.owner_of(topic) != owner);
  CHECK(topic.loaded_ms() > kStart + 5 * kMinute);

  world.start_broker(owner);
  CHECK(broker_stats(owner) == "{}");
  world.move_bundle(topic, owner);
  world.advance_to(kStart + 7 * kMinute + 50'000);
  CHECK(broker_stats(owner) == "{}");
  world.advance_to(kStart + 9 * kMinute + 1000);
  CHECK(broker_stats(owner).find("persistent://acme/ns/orders") != std::string::npos);
}

TEST_CASE_METHOD(EmptyWorld, "after a broker stops, its topics without clients get a new owner but stay unloaded") {
  auto& topic = world.create_topic("persistent://acme/ns/old");
  topic.subscribe("gone", SubscriptionType::kExclusive, Start::kEarliest, world.now());
  world.advance_to(kStart + 5 * kMinute);
  const auto owner = world.owner_of(topic);
  world.stop_broker(owner);
  world.advance_to(kStart + 60 * kMinute);
  CHECK_FALSE(topic.loaded());
  CHECK(world.owner_of(topic) != owner);
}

TEST_CASE_METHOD(EmptyWorld, "publishers reach their configured rate and consumers keep up") {
  auto& topic = add_busy_topic("persistent://acme/ns/orders");
  topic.subscribe("live", SubscriptionType::kShared, Start::kEarliest, world.now());
  SimConsumer consumer;
  consumer.name = std::string(1, 'c');
  topic.connect("live", consumer, world.operation_time(topic));
  world.advance_to(kStart + 24 * 60 * kMinute);
  const auto published = topic.ledger().end_index();
  CHECK(published > 30 * 60 * 24 * 95 / 100);
  CHECK(published < 30 * 60 * 24 * 105 / 100);
  CHECK(topic.find("live")->cursor.backlog(topic.ledger()) <= 2);
  CHECK(topic.ledger().ledgers().size() <= 2);
  // The consumer sends a flow command after half of its receiver queue, which takes 17 minutes at this rate.
  CHECK(world.now() - topic.find("live")->flow_ms < 20 * kMinute);
}

TEST_CASE_METHOD(EmptyWorld, "disk usage grows with pinned data and falls after the subscription is deleted") {
  auto& topic = world.create_topic("persistent://acme/ns/orders");
  PublishRate rate;
  rate.per_minute = 600;
  rate.entry_bytes = 100'000;
  topic.add_publisher("p", "/10.0.0.1:1", rate, world.operation_time(topic));
  topic.subscribe("gone", SubscriptionType::kExclusive, Start::kEarliest, world.now());
  const auto used = [&] {
    double sum = 0;
    for (const auto& bookie : world.bookies().list()) sum += bookie.usage_percent();
    return sum;
  };
  const double empty = used();
  world.advance_to(kStart + 24 * 60 * kMinute);
  // Two replicas of 86 GB are spread over three disks of 107 GB.
  CHECK(used() - empty > 140);
  CHECK(used() - empty < 180);
  topic.unsubscribe("gone", world.now());
  topic.remove_publishers();
  world.advance_to(kStart + 25 * 60 * kMinute);
  CHECK(used() - empty < 140);
  world.advance_to(kStart + 50 * 60 * kMinute);
  CHECK(used() - empty < 10);
}

TEST_CASE("a full bookie is read-only until its usage falls below the low water mark") {
  BookieOptions options;
  options.capacity_bytes = 1'000'000;
  SimBookie bookie("b:8000", options, {}, kStart);
  bookie.add(/*written=*/850'000, /*deleted=*/0, /*entries=*/100);
  bookie.run_background_work(kStart + 1000);
  CHECK(bookie.writable());
  bookie.add(/*written=*/90'000, /*deleted=*/0, /*entries=*/10);
  bookie.run_background_work(kStart + 2000);
  CHECK_FALSE(bookie.writable());
  CHECK(bookie.metrics(kStart + 60'000, /*ledgers=*/10, /*ledgers_deleted=*/0).find("bookie_SERVER_STATUS 0\n") !=
        std::string::npos);
  bookie.add(/*written=*/0, /*deleted=*/200'000, /*entries=*/0);
  bookie.run_background_work(kStart + 3000);
  CHECK_FALSE(bookie.writable());  // Garbage collection has not run yet.
  bookie.run_background_work(kStart + 40 * kMinute);
  CHECK(bookie.writable());
}

TEST_CASE("bookie metrics use BookKeeper's format") {
  BookieOptions options;
  SimBookie bookie("b:8000", options, {}, kStart);
  const auto text = bookie.metrics(kStart + 60'000, /*ledgers=*/10, /*ledgers_deleted=*/3);
  CHECK(text.find("# TYPE bookie_ledger_dir__pulsar_data_bookkeeper_ledgers_usage gauge\n"
                  "bookie_ledger_dir__pulsar_data_bookkeeper_ledgers_usage 4.0\n") != std::string::npos);
  CHECK(text.find("bookie_SERVER_STATUS 1\n") != std::string::npos);
  CHECK(text.find("process_start_time_seconds{} 1.70000004E9\n") != std::string::npos);
  CHECK(text.find("quantile=\"1.0\", indexDir=") != std::string::npos);
  CHECK(text.find("-Infinity") != std::string::npos);
  CHECK(text.find("# HELP") == std::string::npos);
  // Disk usage is 0.0 until the first disk check.
  CHECK(bookie.metrics(kStart + 1000, /*ledgers=*/10, /*ledgers_deleted=*/3).find("ledgers_usage 0.0\n") !=
        std::string::npos);
}

TEST_CASE_METHOD(EmptyWorld, "a namespace's write quorum sets the number of copies") {
  world.ns("acme/ns").write_quorum = 3;
  const auto& topic = add_busy_topic("persistent://acme/ns/orders");
  world.advance_to(kStart + 10 * kMinute);
  for (const auto& bookie : world.bookies().list())
    CHECK(bookie.live_bytes() == topic.ledger().total_bytes() + 40 * topic.ledger().total_entries());
  const auto policies = broker_reply(world, /*broker=*/0, {"/admin/v2/namespaces/acme/ns"}).body;
  CHECK(policies.find(R"("bookkeeperWriteQuorum":3)") != std::string::npos);
}

TEST_CASE_METHOD(EmptyWorld, "a backlog quota holds producers until the backlog shrinks") {
  world.ns("acme/ns").quota_bytes = 1'000'000;
  auto& topic = add_busy_topic("persistent://acme/ns/orders");
  topic.subscribe("audit", SubscriptionType::kShared, Start::kLatest, world.operation_time(topic));
  world.advance_to(kStart + 120 * kMinute);
  CHECK(topic.backlog_bytes() > 1'000'000);
  CHECK(topic.backlog_bytes() < 1'040'000);
  CHECK(topic.publishers().empty());

  topic.unsubscribe("audit", world.now());
  world.advance_to(kStart + 122 * kMinute);
  CHECK(topic.publishers().size() == 1);
  CHECK(topic.published_last_step() > 0);
}

TEST_CASE_METHOD(EmptyWorld, "a backlog quota evicts the oldest messages") {
  world.ns("acme/ns").quota_bytes = 1'000'000;
  world.ns("acme/ns").quota_policy = QuotaPolicy::kEvictBacklog;
  auto& topic = add_busy_topic("persistent://acme/ns/orders");
  topic.subscribe("audit", SubscriptionType::kShared, Start::kLatest, world.operation_time(topic));
  world.advance_to(kStart + 120 * kMinute);
  CHECK(topic.bytes_in() > 3'000'000);
  CHECK(topic.backlog_bytes() > 890'000);
  CHECK(topic.backlog_bytes() <= 1'000'000);
}

TEST_CASE_METHOD(EmptyWorld, "other files use disk space, and a larger disk keeps its used bytes") {
  auto& bookie = world.bookies().list().front();
  const auto before = bookie.used_bytes();
  bookie.add_other_files(1000);
  bookie.resize(2 * bookie.options().capacity_bytes);
  CHECK(bookie.used_bytes() == before + 1000);
  CHECK(bookie.live_bytes() == 0);
  CHECK(bookie.usage_percent() < 2.1);
}

}  // namespace world_test
