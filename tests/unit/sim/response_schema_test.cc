// Checks that simulated responses have the same JSON fields and types as the Pulsar 4.0.7 responses in tests/data/sim.

#include <rapidjson/document.h>

#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "sim/responses/responses.h"
#include "support/catch.h"
#include "support/test_cluster.h"
#include "support/virtual_clock.h"
#include "unit/sim/test_world.h"

namespace response_schema_test {

using namespace tidemark;
using namespace tidemark::sim;

namespace {

// JSON objects that are maps with arbitrary keys.
const std::set<std::string> kMaps{"subscriptions", "cursors", "partitions", "properties", "subscriptionProperties"};

using Shape = std::map<std::string, std::set<std::string>>;  // Maps each JSON path to its types.

std::string type_of(const rapidjson::Value& value) {
  if (value.IsObject()) return "object";
  if (value.IsArray()) return "array";
  if (value.IsString()) return "string";
  if (value.IsBool()) return "bool";
  return value.IsDouble() ? "double" : "integer";
}

// Adds the paths and types of `value` to `shape`. The next `map_levels` levels have arbitrary keys, such as topic
// names.
void collect(const rapidjson::Value& value, const std::string& path, int map_levels, Shape& shape) {
  shape[path].insert(type_of(value));
  if (value.IsArray()) {
    for (const auto& item : value.GetArray()) collect(item, path + "[]", 0, shape);
  }
  if (!value.IsObject()) return;
  const auto slash = path.rfind('/');
  const std::string field = slash == std::string::npos ? path : path.substr(slash + 1);
  const bool named = map_levels > 0 || kMaps.count(field) > 0;
  for (const auto& member : value.GetObject()) {
    const std::string key = named ? "*" : member.name.GetString();
    collect(member.value, path + '/' + key, map_levels - 1, shape);
  }
}

Shape shape_of(const std::string& text, int map_levels = 0) {
  rapidjson::Document json;
  json.Parse(text);
  REQUIRE_FALSE(json.HasParseError());
  Shape shape;
  collect(json, "", map_levels, shape);
  return shape;
}

Shape recorded(std::initializer_list<const char*> files, int map_levels = 0) {
  Shape all;
  for (const char* file : files) {
    std::ifstream in(std::string(TIDEMARK_TEST_DATA "/sim/") + file);
    REQUIRE(in);
    std::stringstream text;
    text << in.rdbuf();
    for (auto& [path, types] : shape_of(text.str(), map_levels)) all[path].insert(types.begin(), types.end());
  }
  return all;
}

void require_same(const Shape& real, const Shape& simulated, const std::set<std::string>& ignored = {}) {
  for (const auto& [path, types] : real) {
    if (ignored.count(path) > 0) continue;
    INFO("a real broker has " << path);
    CHECK(simulated.count(path) == 1);
  }
  for (const auto& [path, types] : simulated) {
    INFO("the simulator has " << path);
    const auto found = real.find(path);
    REQUIRE(found != real.end());
    for (const auto& type : types) {
      INFO("as " << type);
      CHECK(found->second.count(type) == 1);
    }
  }
}

// Creates a topic with the same kinds of subscriptions as the recorded responses.
struct ClusterAsRecorded {
  static ClusterOptions options() {
    ClusterOptions result;
    result.scenarios = Scenarios::none();
    result.world.start_ms = 1'700'000'040'000;
    result.world.brokers = 1;
    result.world.settings.ledgers = twenty_entries_per_ledger();
    return result;
  }

  ClusterAsRecorded() {
    auto& world = cluster.world();
    auto& topic = world.create_topic("persistent://acme/ns/orders");
    PublishRate rate;
    rate.per_minute = 3;
    topic.add_publisher("standalone-0-19", "/127.0.0.1:55322", rate, world.operation_time(topic));
    for (const auto type : {SubscriptionType::kExclusive, SubscriptionType::kShared}) {
      const std::string name = name_of(type);
      topic.subscribe(name, type, Start::kEarliest, world.now());
      SimConsumer consumer;
      consumer.name = "cf981a278f";
      consumer.address = "/127.0.0.1:55322";
      consumer.ack_mode = AckMode::kNone;
      topic.connect(name, consumer, world.now());
    }
    topic.subscribe("never-used", SubscriptionType::kExclusive, Start::kEarliest, world.now());
    topic.publish(/*entries=*/50, /*entry_bytes=*/200, world.now(), world.now() + 1);
    topic.ack_range("Shared", /*from=*/3, /*to=*/8, world.now() + 2);
    clock.advance(std::chrono::minutes{10});
    cluster.advance_to(clock.now());
  }

  std::string get(const std::string& path) { return cluster.get(model::Target::kBroker, path).body; }

  test::VirtualClock clock{options().world.start_ms};
  test::TestCluster cluster{options(), clock};
};

const std::string kTopic = "/admin/v2/persistent/acme/ns/orders/";

}  // namespace

TEST_CASE_METHOD(ClusterAsRecorded, "broker stats match the recorded schema") {
  require_same(recorded({"broker-stats.json"}, /*map_levels=*/4),
               shape_of(get("/admin/v2/broker-stats/topics"), /*map_levels=*/4));
}

TEST_CASE_METHOD(ClusterAsRecorded, "topic stats match the recorded schema") {
  require_same(recorded({"stats-exclusive.json", "stats-shared.json"}), shape_of(get(kTopic + "stats")));
}

TEST_CASE_METHOD(ClusterAsRecorded, "internalStats matches the recorded schema") {
  require_same(recorded({"internal-stats.json", "internal-stats-hole.json"}), shape_of(get(kTopic + "internalStats")));
}

TEST_CASE_METHOD(ClusterAsRecorded, "internal-info of loaded and unloaded topics matches the recorded schema") {
  auto shape = shape_of(get(kTopic + "internal-info"));
  auto& topic = *cluster.world().find("persistent://acme/ns/orders");
  cluster.world().unload(topic);
  for (auto& [path, types] : shape_of(get(kTopic + "internal-info"))) shape[path].insert(types.begin(), types.end());
  require_same(recorded({"internal-info-loaded.json", "internal-info-unloaded.json"}), shape);
}

TEST_CASE_METHOD(ClusterAsRecorded, "internal-info of a partitioned topic matches the recorded schema") {
  cluster.world().create_partitioned("persistent://acme/ns/parts", /*partitions=*/2);
  for (int i = 0; i < 2; ++i) {
    auto& part = *cluster.world().find("persistent://acme/ns/parts-partition-" + std::to_string(i));
    part.subscribe("gone", SubscriptionType::kShared, Start::kEarliest, cluster.world().now());
    part.publish(/*entries=*/30, /*entry_bytes=*/100, cluster.world().now(), cluster.world().now() + 1);
  }
  require_same(recorded({"internal-info-partitioned.json"}),
               shape_of(get("/admin/v2/persistent/acme/ns/parts/internal-info")));
}

TEST_CASE_METHOD(ClusterAsRecorded, "namespace policies match the recorded schema") {
  auto shape = shape_of(get("/admin/v2/namespaces/acme/ns"));
  require_same(recorded({"policies.json"}), shape);
  auto& policies = cluster.world().ns("acme/ns");
  policies.ttl_seconds = 10;
  policies.retention = RetentionPolicy{.minutes = 60, .megabytes = 1};
  policies.expiration_minutes = 1;
  require_same(recorded({"policies-ttl.json", "policies-retention.json", "policies-expiration.json"}),
               shape_of(get("/admin/v2/namespaces/acme/ns")));
}

TEST_CASE_METHOD(ClusterAsRecorded, "list, version and configuration endpoints use Pulsar's format") {
  CHECK(get("/admin/v2/clusters") == R"(["demo"])");
  CHECK(get("/admin/v2/brokers/demo") == R"(["broker-0:8080"])");
  CHECK(get("/admin/v2/brokers") == R"(["broker-0:8080"])");
  CHECK(get("/admin/v2/brokers/version") == "4.0.7");
  CHECK(get("/admin/v2/tenants") == R"(["acme"])");
  CHECK(get("/admin/v2/namespaces/acme") == R"(["acme/ns"])");
  CHECK(get("/admin/v2/persistent/acme/ns?includeSystemTopic=true") == R"(["persistent://acme/ns/orders"])");
  CHECK(get("/admin/v2/persistent/acme/ns/partitioned") == "[]");
  CHECK(get("/admin/v2/bookies/all") ==
        R"({"bookies":[{"bookieId":"bookie-0:3181"},{"bookieId":"bookie-1:3181"},{"bookieId":"bookie-2:3181"}]})");
  // Every runtime configuration value must be a string.
  const auto shape = shape_of(get("/admin/v2/brokers/configuration/runtime"));
  for (const auto& [path, types] : shape) {
    if (!path.empty()) CHECK(types == std::set<std::string>{"string"});
  }
}

}  // namespace response_schema_test
