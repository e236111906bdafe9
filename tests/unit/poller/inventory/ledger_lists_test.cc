// How the inventory treats healthy topics with many ledgers or much data.
#include <fmt/format.h>

#include <map>

#include "unit/poller/inventory/polling.h"

namespace ledger_lists_test {

using namespace tidemark;
using namespace tidemark::testing;
using pulsar::Endpoint;

constexpr std::int64_t kLargeLedgerBytes = 10'000'000;

// A topic with one subscription. Its first ledger has the ID 1, and is offloaded.
struct TopicSpec {
  std::int64_t ledgers = 180;
  std::int64_t ledger_bytes = 1000;
  bool leaks = false;

  std::int64_t bytes() const { return ledgers * ledger_bytes; }
  std::int64_t cursor_ledger() const { return leaks ? 1 : ledgers; }

  std::string subscriptions() const {
    return fmt::format(R"({{"sub":{{"consumers":[{}],"msgBacklog":{},"type":"Shared"}}}})", leaks ? "" : "{}",
                       leaks ? 5 : 0);
  }
  std::string stats() const {
    return fmt::format(R"({{"subscriptions":{},"storageSize":{}}})", subscriptions(), bytes());
  }
  std::string ledger_list() const {
    std::string list;
    for (std::int64_t id = 1; id <= ledgers; ++id) {
      list += fmt::format(R"({}{{"ledgerId":{},"entries":10,"size":{},"offloaded":{},"timestamp":{}}})",
                          id > 1 ? "," : "", id, ledger_bytes, id == 1, kStart - (ledgers - id) * kHour);
    }
    return list;
  }
  std::string internal_stats() const {
    return fmt::format(
        R"({{"numberOfEntries":{},"totalSize":{},"lastConfirmedEntry":"{}:9","state":"LedgerOpened","ledgers":[{}],)"
        R"("cursors":{{"sub":{{"markDeletePosition":"{}:9","cursorLedger":0,"state":"Open"}}}}}})",
        10 * ledgers, bytes(), ledgers, ledger_list(), cursor_ledger());
  }
  std::string internal_info() const {
    return fmt::format(
        R"({{"version":1,"ledgers":[{}],"cursors":{{"sub":{{"cursorsLedgerId":0,"markDelete":{{"ledgerId":{},"entryId":9}}}}}}}})",
        ledger_list(), cursor_ledger());
  }
};

// Polls a broker with `topics`, and responds to all inspections.
struct Cluster {
  explicit Cluster(const inventory::Options& configured) : inventory(configured) {}

  std::shared_ptr<const Poll> poll(TimeMs now) {
    inventory.begin_poll(now);
    disable_topic_policies(inventory, now);
    std::string members;
    for (const auto& [name, topic] : topics)
      members += fmt::format(R"({}"{}":{})", members.empty() ? "" : ",", name, topic.stats());
    feed_broker_stats(inventory, now, R"({"acme/shop":{"0x0_0xf":{"persistent":{)" + members + "}}}}");
    inventory.reconcile();
    requested.clear();
    inventory::RequestScheduler& scheduler = inventory.scheduler();
    for (auto next = scheduler.next_inspection(kBroker); !next.empty(); next = scheduler.next_inspection(kBroker)) {
      for (const inventory::Request& request : next) respond(request, now);
    }
    while (const std::optional<inventory::Request> request = next_metadata_request(inventory)) respond(*request, now);
    return end_poll(inventory);
  }

  void respond(const inventory::Request& request, TimeMs now) {
    requested[request.endpoint].push_back(request.topic);
    const TopicSpec& topic = topics.at(request.topic);
    std::string body = topic.stats();
    if (request.endpoint == Endpoint::kInternalStats) body = topic.internal_stats();
    if (request.endpoint == Endpoint::kInternalInfo) body = topic.internal_info();
    (void)inventory.ingest(from_broker(now, request.path, body));
  }

  testing::Inventory inventory;
  std::map<std::string, TopicSpec> topics;
  std::map<Endpoint, std::vector<std::string>> requested;  // the topics of the last poll's requests, in order
};

inventory::Options options_without_samples() {
  inventory::Options result = options();
  result.healthy_sample_ratio = 0;
  return result;
}

// Leaves about 780 kB for topics, and lets the lists of healthy topics have about 980 ledgers.
inventory::Options options_with_little_memory() {
  inventory::Options result = options_without_samples();
  result.memory = inventory::MemoryBudget(std::size_t{41} << 20, /*clusters=*/1);
  return result;
}

std::size_t listed_ledgers(const Poll& poll, const std::string& topic) {
  return find(poll, topic)->ledgers.list().size();
}

TEST_CASE("a topic that is only large is inspected every six hours") {
  Cluster cluster(options_without_samples());
  cluster.topics[kOrders] = {.ledger_bytes = kLargeLedgerBytes};
  std::vector<TimeMs> inspected_hours;
  for (TimeMs now = kStart; now <= kStart + 13 * kHour; now += 5 * kMinute) {
    const std::shared_ptr<const Poll> poll = cluster.poll(now);
    CHECK(listed_ledgers(*poll, kOrders) == 180);
    CHECK(cluster.requested[Endpoint::kInternalInfo] == cluster.requested[Endpoint::kInternalStats]);
    if (!cluster.requested[Endpoint::kInternalStats].empty()) inspected_hours.push_back((now - kStart) / kHour);
  }
  CHECK(inspected_hours == std::vector<TimeMs>{0, 6, 12});
}

TEST_CASE("a new leak is inspected before the large topics that have waited longer") {
  Cluster cluster(options_without_samples());
  cluster.topics[kOrders] = {.ledger_bytes = kLargeLedgerBytes};
  cluster.inventory.begin_poll(kStart);
  feed_broker_stats(
      cluster.inventory, kStart,
      R"({"acme/shop":{"0x0_0xf":{"persistent":{")" + kOrders + "\":" + cluster.topics[kOrders].stats() + "}}}}");
  cluster.inventory.end_poll();
  cluster.topics[kOther] = {.leaks = true};
  cluster.poll(kStart + kMinute);
  CHECK(cluster.requested[Endpoint::kInternalStats] == std::vector{kOther, kOrders});
  CHECK(cluster.requested[Endpoint::kInternalInfo] == std::vector{kOther, kOrders});
}

TEST_CASE("a healthy topic keeps only the sums of its old ledgers after its inspection has expired") {
  Cluster cluster(options_without_samples());
  TopicSpec& topic = cluster.topics[kOrders];
  topic.leaks = true;
  cluster.poll(kStart);
  topic.leaks = false;
  const model::LedgerSums before = find(*cluster.poll(kStart + 2 * kHour), kOrders)->ledgers.sums();
  cluster.respond(inventory::topic_request(Endpoint::kInternalInfo, kBroker, kOrders), kStart + 2 * kHour);
  for (TimeMs now = kStart + 3 * kHour; now <= kStart + 8 * kHour; now += kHour)
    CHECK(listed_ledgers(*cluster.poll(now), kOrders) == 180);

  const std::shared_ptr<const Poll> expired = cluster.poll(kStart + 8 * kHour + 4 * kMinute);
  CHECK(listed_ledgers(*expired, kOrders) == 2);
  const model::LedgerSums after = find(*expired, kOrders)->ledgers.sums();
  CHECK(after.bytes == topic.bytes());
  CHECK(after.entries == before.entries);
  CHECK(after.offloaded_bytes == topic.ledger_bytes);

  topic.leaks = true;
  const std::shared_ptr<const Poll> leaking = cluster.poll(kStart + 8 * kHour + 5 * kMinute);
  REQUIRE(listed_ledgers(*leaking, kOrders) == 180);
  CHECK(find(*leaking, kOrders)->ledgers.list().front().closed_ms.has_value());
}

TEST_CASE("if not all ledger lists fit, the largest healthy topics keep theirs, and none is untracked") {
  Cluster cluster(options_with_little_memory());
  for (int i = 10; i < 50; ++i) cluster.topics[kOrders + std::to_string(i)] = {.ledger_bytes = kLargeLedgerBytes + i};
  cluster.topics[kOther] = {.leaks = true};
  CHECK(cluster.poll(kStart)->untracked.is_empty());
  const std::shared_ptr<const Poll> poll = cluster.poll(kStart + kMinute);
  CHECK(poll->untracked.is_empty());
  CHECK(cluster.requested.empty());
  CHECK(listed_ledgers(*poll, kOther) == 180);
  for (int i = 10; i < 50; ++i) {
    CAPTURE(i);
    CHECK(listed_ledgers(*poll, kOrders + std::to_string(i)) == (i >= 45 ? 180U : 2U));
  }
}

TEST_CASE("a leak whose ledger list does not fit counts as untracked until it does") {
  Cluster cluster(options_with_little_memory());
  cluster.topics[kOrders] = {.ledgers = 20'000, .leaks = true};
  CHECK(cluster.poll(kStart)->untracked.subscriptions == 1);
  CHECK(cluster.poll(kStart + kMinute)->untracked.subscriptions == 1);
  CHECK(cluster.poll(kStart + 2 * kMinute)->untracked.subscriptions == 1);
  cluster.topics[kOrders].ledgers = 20;
  CHECK(cluster.poll(kStart + 11 * kMinute)->untracked.is_empty());
}

TEST_CASE("without free memory, the known topics stay monitored and new ones are untracked") {
  Cluster cluster(options_without_samples());
  cluster.topics[kOrders] = {};
  cluster.poll(kStart);
  cluster.topics[kOther] = {};
  cluster.inventory.set_free_memory(0);
  const std::shared_ptr<const Poll> full = cluster.poll(kStart + kMinute);
  CHECK(full->untracked.topics == 1);
  CHECK(find(*full, kOrders)->broker_stats_at_ms == kStart + kMinute);
  cluster.inventory.set_free_memory(std::size_t{1} << 30);
  CHECK(cluster.poll(kStart + 2 * kMinute)->untracked.is_empty());
}

}  // namespace ledger_lists_test
