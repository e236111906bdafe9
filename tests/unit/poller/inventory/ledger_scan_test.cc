// Tests the requests and results of the scan for unreferenced ledgers.
#include <algorithm>
#include <map>

#include "base/text/base64.h"
#include "poller/inventory/inventory.h"
#include "support/catch.h"
#include "support/inventory.h"
#include "support/poll.h"
#include "unit/poller/inventory/responses.h"

namespace ledger_scan_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::Unreferenced;
using pulsar::Endpoint;

namespace {

const std::string kBroker = "broker-0:8080";
const std::string kBookie = "bookie-0:8000";
const std::string kLost = "persistent://acme/shop/lost";

std::string entry(std::int64_t id, const std::vector<std::pair<std::string, std::string>>& tags, TimeMs created) {
  std::string text = R"("application":")" + formats::encode_base64("pulsar") + "\"";
  for (const auto& [name, value] : tags) text += ",\"" + name + "\":\"" + formats::encode_base64(value) + "\"";
  return fmt::format(R"("{}":{{"state":"CLOSED","length":100,"writeQuorumSize":2,"ctime":{},"customMetadata":{{{}}}}})",
                     id, created, text);
}

std::string data_ledger(std::int64_t id, const std::string& topic = "orders", TimeMs created = kStart - 2 * kDay) {
  return entry(id, {{"component", "managed-ledger"}, {"pulsar/managed-ledger", "acme/shop/persistent/" + topic}},
               created);
}

std::string cursor_ledger(std::int64_t id, const std::string& name) {
  return entry(id,
               {{"component", "managed-ledger"},
                {"pulsar/managed-ledger", "acme/shop/persistent/orders"},
                {"pulsar/cursor", name}},
               kStart - 2 * kDay);
}

std::string schema_ledger(std::int64_t id, const std::string& topic = "orders") {
  return entry(id, {{"component", "schema"}, {"pulsar/schemaId", "acme/shop/" + topic}}, kStart - 2 * kDay);
}

std::string compacted_ledger(std::int64_t id, const std::string& topic) {
  return entry(id, {{"component", "compacted-ledger"}, {"pulsar/compactedTopic", "persistent://acme/shop/" + topic}},
               kStart - 2 * kDay);
}

// A fake cluster with one broker and one bookie. It records requests and returns 404 for paths not in `responses`.
struct Cluster {
  testing::Inventory inventory;
  std::map<std::string, std::pair<int, std::string>> responses;
  std::vector<std::string> requested;

  explicit Cluster(inventory::Options options) : inventory(std::move(options)) {
    responses = {
        {"/admin/v2/brokers/version", {200, "4.0.7"}},
        {"/admin/v2/clusters", {200, R"(["west"])"}},
        {"/admin/v2/tenants", {200, R"(["acme"])"}},
        {"/admin/v2/namespaces/acme", {200, R"(["acme/shop"])"}},
        {"/admin/v2/namespaces/acme/shop", {200, "{}"}},
        {"/admin/v2/persistent/acme/shop?includeSystemTopic=true", {200, "[\"" + kOrders + "\"]"}},
        {pulsar::fixed_path(pulsar::Endpoint::kBrokerStats),
         {200, broker_stats_of({{kOrders, {{.name = "sub", .backlog = 0, .consumers = 1}}}})}},
        {pulsar::internal_info_path(kOrders), {200, internal_info_json(/*cursor_ledger=*/9)}},
        {pulsar::internal_info_path(kLost), {500, "<html>"}},
        {pulsar::schema_metadata_path(kOrders), {200, R"({"info":{"ledgerId":30},"index":[{"ledgerId":30}]})"}}};
  }

  void list(const std::vector<std::string>& entries) {
    std::string text;
    for (const auto& item : entries) text += (text.empty() ? "" : ",") + item;
    responses[pulsar::ledger_list_path(1)] = {200, "{" + text + "}"};
    responses[pulsar::ledger_list_path(2)] = {200, "{ }"};
  }

  std::shared_ptr<const testing::Poll> poll(TimeMs at) {
    requested.clear();
    inventory.begin_poll(at);
    for (auto requests = inventory.scheduler().topology_requests(); !requests.empty();
         requests = inventory.scheduler().topology_requests())
      all(at, requests);
    all(at, inventory.scheduler().broker_stats_requests());
    inventory.reconcile();
    for (auto page = inventory.scheduler().next_ledger_page(); page; page = inventory.scheduler().next_ledger_page())
      ingest(at, *page);
    for (auto requests = inventory.scheduler().next_inspection(kBroker); !requests.empty();
         requests = inventory.scheduler().next_inspection(kBroker))
      all(at, requests);
    for (auto request = testing::next_metadata_request(inventory); request;
         request = testing::next_metadata_request(inventory))
      ingest(at, *request);
    return testing::end_poll(inventory);
  }

  bool was_requested(const std::string& path) const {
    return std::find(requested.begin(), requested.end(), path) != requested.end();
  }

 private:
  void all(TimeMs at, const std::vector<inventory::Request>& requests) {
    for (const auto& request : requests) ingest(at, request);
  }

  void ingest(TimeMs at, const inventory::Request& request) {
    requested.push_back(request.path);
    const auto known = responses.find(request.path);
    const auto& [status, body] = known == responses.end() ? std::pair<int, std::string>{404, ""} : known->second;
    (void)inventory.ingest({at, request.target, request.name, request.path, status, body});
  }
};

inventory::Options options(Duration interval = Duration{kDay}) {
  inventory::Options result;
  result.seed = kBroker;
  result.bookies = {kBookie};
  result.healthy_sample_ratio = 0;
  result.ledger_list_interval = interval;
  return result;
}

// Returns why ledger `id` is unreferenced, or nullopt if it is referenced.
std::optional<Unreferenced> why_unreferenced(const model::LedgerScanResult& pass, std::int64_t id) {
  for (const auto& unreferenced : pass.unreferenced) {
    if (unreferenced.ledger.id == id) return unreferenced.why;
  }
  return std::nullopt;
}

}  // namespace

TEST_CASE("a ledger that a healthy topic has dropped to save memory is not taken for an orphan") {
  const bool is_readable = GENERATE(true, false);
  Cluster cluster(options());
  const std::string info =
      R"({"version":1,"cursors":{},"ledgers":[{"ledgerId":4,"entries":1,"size":1},)"
      R"({"ledgerId":6,"entries":1,"size":1},{"ledgerId":7,"entries":1,"size":1},{"ledgerId":8}]})";
  cluster.responses[pulsar::internal_info_path(kOrders)] = {200, info};
  const std::string healthy = R"({"acme/shop":{"0x0_0xf":{"persistent":{")" + kOrders + R"(":{"subscriptions":{}}}}}})";
  cluster.responses[pulsar::fixed_path(Endpoint::kBrokerStats)] = {200, healthy};
  cluster.list({data_ledger(4), data_ledger(5)});
  cluster.poll(kStart);
  REQUIRE(find_topic(*cluster.poll(kStart + kHour), kOrders)->ledgers.omitted().has_value());

  if (!is_readable) cluster.responses[pulsar::internal_info_path(kOrders)] = {403, ""};
  const std::shared_ptr<const model::LedgerScanResult> pass = cluster.poll(kStart + kDay)->ledgers;
  REQUIRE(pass->at_ms == kStart + kDay);
  CHECK(why_unreferenced(*pass, 4) == (is_readable ? std::nullopt : std::optional(Unreferenced::kUnproven)));
  CHECK(why_unreferenced(*pass, 5) == (is_readable ? Unreferenced::kUnlisted : Unreferenced::kUnproven));
}

TEST_CASE("a ledger list that exceeds the memory limit ends the scan without a result") {
  inventory::Options small = options();
  small.memory = inventory::MemoryBudget(std::size_t{41} << 20, /*clusters=*/1);
  Cluster cluster(small);
  std::vector<std::string> ledgers;
  for (std::size_t id = 0; id <= small.memory.max_scanned_ledgers(); ++id)
    ledgers.push_back(fmt::format(R"("{}":null)", id));
  cluster.list(ledgers);
  CHECK_FALSE(cluster.poll(kStart)->ledgers);
  CHECK_FALSE(cluster.was_requested(pulsar::ledger_list_path(2)));
  CHECK(cluster.inventory.state().ledger_scan.ledgers().empty());
}

TEST_CASE("each ledger is checked against the topic, cursor or schema in its metadata") {
  Cluster cluster(options());
  cluster.list({data_ledger(5), data_ledger(7), data_ledger(11, "lost"), cursor_ledger(9, "sub"),
                cursor_ledger(12, "sub"), cursor_ledger(13, "left"), schema_ledger(30), schema_ledger(31),
                compacted_ledger(40, "orders"), compacted_ledger(41, "lost"), R"("50":null)",
                data_ledger(60, "orders", kStart - kHour)});
  const auto pass = cluster.poll(kStart)->ledgers;
  REQUIRE(pass);
  CHECK(pass->at_ms == kStart);
  CHECK(pass->ledgers == 12);
  CHECK(why_unreferenced(*pass, 5) == Unreferenced::kUnlisted);
  CHECK_FALSE(why_unreferenced(*pass, 7));
  CHECK(why_unreferenced(*pass, 11) == Unreferenced::kTopicDeleted);
  CHECK_FALSE(why_unreferenced(*pass, 9));
  CHECK(why_unreferenced(*pass, 12) == Unreferenced::kUnlisted);
  CHECK(why_unreferenced(*pass, 13) == Unreferenced::kCursorDeleted);
  CHECK_FALSE(why_unreferenced(*pass, 30));
  CHECK(why_unreferenced(*pass, 31) == Unreferenced::kUnlisted);
  CHECK(why_unreferenced(*pass, 40) == Unreferenced::kCursorDeleted);  // the topic has no compaction cursor
  CHECK(why_unreferenced(*pass, 41) == Unreferenced::kTopicDeleted);
  CHECK(why_unreferenced(*pass, 50) == Unreferenced::kUnproven);
  CHECK(why_unreferenced(*pass, 60) == Unreferenced::kUnlisted);  // the detection rule filters out recent ledgers
}

TEST_CASE("the ledger scan neither loads nor waits for an unloaded topic with a compacted ledger") {
  const std::string unloaded = "persistent://acme/shop/archive";
  Cluster cluster(options());
  cluster.responses["/admin/v2/persistent/acme/shop?includeSystemTopic=true"] = {
      200, fmt::format(R"(["{}","{}"])", kOrders, unloaded)};
  cluster.responses[pulsar::internal_info_path(unloaded)] = {200,
                                                             internal_info_json(/*cursor_ledger=*/-1, "__compaction")};
  cluster.list({compacted_ledger(40, "archive")});
  const auto pass = cluster.poll(kStart)->ledgers;
  CHECK_FALSE(cluster.was_requested(pulsar::internal_stats_path(unloaded)));
  REQUIRE(pass);
  CHECK(why_unreferenced(*pass, 40) == Unreferenced::kUnproven);
}

TEST_CASE("compacted ledgers are checked against internalStats, delayed indexes against their cursor") {
  Cluster cluster(options());
  const auto bucket = [](std::int64_t id, const std::string& sub) {
    return entry(id,
                 {{"component", "delayed-index-bucket"},
                  {"pulsar/delayedIndexTopic", kOrders},
                  {"pulsar/delayedIndexCursor", sub}},
                 kStart - 2 * kDay);
  };
  cluster.list(
      {compacted_ledger(40, "orders"), compacted_ledger(42, "orders"), bucket(50, "__compaction"), bucket(51, "left")});
  cluster.responses[pulsar::internal_info_path(kOrders)] = {200,
                                                            internal_info_json(/*cursor_ledger=*/9, "__compaction")};
  auto internal = internal_stats_json("8:49");
  internal.insert(1, R"("compactedLedger":{"ledgerId":42,"entries":1,"size":5},)");
  cluster.responses[pulsar::internal_stats_path(kOrders)] = {200, internal};
  cluster.responses[pulsar::stats_path(kOrders)] = {200, stats_of({.name = "sub", .backlog = 0, .consumers = 1})};
  const auto pass = cluster.poll(kStart)->ledgers;
  REQUIRE(pass);
  CHECK(why_unreferenced(*pass, 40) == Unreferenced::kUnlisted);
  CHECK_FALSE(why_unreferenced(*pass, 42));
  CHECK(why_unreferenced(*pass, 50) == Unreferenced::kUnproven);  // no response lists delayed index ledgers
  CHECK(why_unreferenced(*pass, 51) == Unreferenced::kCursorDeleted);
}

TEST_CASE("a ledger is not declared unreferenced if the request that would prove it fails") {
  struct Row {
    const char* why;
    std::string path;
    std::int64_t id;
  };
  const std::vector<Row> rows{
      {"internal-info is forbidden", pulsar::internal_info_path(kOrders), 5},
      {"schema metadata is forbidden", pulsar::schema_metadata_path(kOrders), 31},
      {"internal-info of an unlisted topic is forbidden", pulsar::internal_info_path(kLost), 11},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    Cluster cluster(options());
    cluster.list({data_ledger(5), data_ledger(11, "lost"), schema_ledger(31)});
    cluster.responses[row.path] = {403, ""};
    const auto pass = cluster.poll(kStart)->ledgers;
    REQUIRE(pass);
    CHECK(why_unreferenced(*pass, row.id) == Unreferenced::kUnproven);
  }
  // HTTP 500 from internal-info does not prove that a listed topic was deleted.
  Cluster cluster(options());
  cluster.list({data_ledger(5)});
  cluster.responses[pulsar::internal_info_path(kOrders)] = {500, ""};
  const auto pass = cluster.poll(kStart)->ledgers;
  REQUIRE(pass);
  CHECK(why_unreferenced(*pass, 5) == Unreferenced::kUnproven);
}

TEST_CASE("before Pulsar 4.0, schema ledgers are read from internalStats") {
  Cluster cluster(options());
  cluster.responses["/admin/v2/brokers/version"] = {200, "3.0.7"};
  cluster.list({schema_ledger(30), schema_ledger(31)});
  auto internal = internal_stats_json("8:49");
  internal.insert(1, R"("schemaLedgers":[{"ledgerId":30,"entries":1,"size":5}],)");
  cluster.responses[pulsar::internal_stats_path(kOrders)] = {200, internal};
  cluster.responses[pulsar::stats_path(kOrders)] = {200, stats_of({.name = "sub", .backlog = 0, .consumers = 1})};
  const auto pass = cluster.poll(kStart)->ledgers;
  REQUIRE(pass);
  CHECK_FALSE(cluster.was_requested(pulsar::schema_metadata_path(kOrders)));
  CHECK_FALSE(why_unreferenced(*pass, 30));
  CHECK(why_unreferenced(*pass, 31) == Unreferenced::kUnlisted);
}

TEST_CASE("the ledger list is read once per interval, and only if enabled") {
  Cluster off(options(Duration{0}));
  off.list({data_ledger(5)});
  CHECK_FALSE(off.poll(kStart)->ledgers);
  CHECK_FALSE(off.was_requested(pulsar::ledger_list_path(1)));

  Cluster cluster(options());
  cluster.list({data_ledger(5)});
  const auto first = cluster.poll(kStart)->ledgers;
  REQUIRE(first);
  CHECK(cluster.was_requested(pulsar::ledger_list_path(2)));
  CHECK(cluster.poll(kStart + kDay - 1)->ledgers == first);
  CHECK_FALSE(cluster.was_requested(pulsar::ledger_list_path(1)));
  const auto snapshot = cluster.poll(kStart + kDay);
  CHECK(snapshot->ledgers->at_ms == kStart + kDay);
  CHECK(snapshot->previous_ledger_scan == first);
}

TEST_CASE("a failed page of the ledger list is retried, and five failures abort the ledger scan") {
  Cluster cluster(options());
  cluster.list({data_ledger(5)});
  cluster.responses[pulsar::ledger_list_path(2)] = {500, ""};
  CHECK_FALSE(cluster.poll(kStart)->ledgers);
  cluster.responses[pulsar::ledger_list_path(2)] = {200, "{}"};
  const auto snapshot = cluster.poll(kStart + kMinute);
  REQUIRE(snapshot->ledgers);
  CHECK_FALSE(cluster.was_requested(pulsar::ledger_list_path(1)));
  CHECK(snapshot->ledgers->at_ms == kStart);

  Cluster broken(options());
  broken.responses[pulsar::ledger_list_path(1)] = {500, ""};
  for (int i = 0; i < 5; ++i) {
    CHECK_FALSE(broken.poll(kStart + i * kMinute)->ledgers);
    CHECK(broken.was_requested(pulsar::ledger_list_path(1)));
  }
  (void)broken.poll(kStart + 5 * kMinute);
  CHECK_FALSE(broken.was_requested(pulsar::ledger_list_path(1)));
  broken.list({data_ledger(5)});
  CHECK(broken.poll(kStart + kDay)->ledgers);
}

TEST_CASE("the metadata request rate limits the pages per poll") {
  auto slow = options();
  slow.metadata_requests_per_second = 5;  // 300 metadata reads per minute, or 3 pages
  Cluster cluster(slow);
  for (int page = 1; page <= 5; ++page)
    cluster.responses[pulsar::ledger_list_path(page)] = {200, "{" + data_ledger(page) + "}"};
  cluster.responses[pulsar::ledger_list_path(6)] = {200, "{}"};
  CHECK_FALSE(cluster.poll(kStart)->ledgers);
  CHECK(cluster.was_requested(pulsar::ledger_list_path(3)));
  CHECK_FALSE(cluster.was_requested(pulsar::ledger_list_path(4)));
  const auto pass = cluster.poll(kStart + kMinute)->ledgers;
  REQUIRE(pass);
  CHECK(pass->ledgers == 5);
}

TEST_CASE("the ledger scan does not add unlisted topics to the snapshot") {
  Cluster cluster(options());
  cluster.list({data_ledger(11, "lost")});
  // The topic exists but is not listed.
  cluster.responses[pulsar::internal_info_path(kLost)] = {200, internal_info_json(/*cursor_ledger=*/-1)};
  const auto snapshot = cluster.poll(kStart);
  CHECK(snapshot->topics.size() == 1);
  REQUIRE(snapshot->ledgers);
  CHECK(why_unreferenced(*snapshot->ledgers, 11) == Unreferenced::kUnproven);
}

}  // namespace ledger_scan_test
