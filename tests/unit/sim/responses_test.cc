// Tests the formatting and routing of simulated admin API responses.

#include "sim/responses/responses.h"

#include "base/url.h"
#include "sim/broker/broker.h"
#include "sim/responses/java_json.h"
#include "sim/responses/request_handler.h"
#include "sim/world.h"
#include "support/catch.h"
#include "unit/sim/test_world.h"

namespace responses_test {

using namespace tidemark;
using namespace tidemark::sim;

TEST_CASE("the simulator writes doubles in full for Jackson responses, and with three decimals for broker stats") {
  const auto render = [](JavaStyle style, double number) {
    JavaJson json(style);
    json.value(number);
    return json.take();
  };
  CHECK(render(JavaStyle::kJackson, 0) == "0.0");
  CHECK(render(JavaStyle::kJackson, 2) == "2.0");
  CHECK(render(JavaStyle::kJackson, 0.0625) == "0.0625");
  CHECK(render(JavaStyle::kBrokerStatsFormat, 0.0625) == "0.062");
  CHECK(render(JavaStyle::kBrokerStatsFormat, 6.0248) == "6.024");
}

TEST_CASE("the simulator escapes non-ASCII characters in broker stats but not in Jackson responses") {
  const auto render = [](JavaStyle style, std::string_view text) {
    JavaJson json(style);
    json.value(text);
    return json.take();
  };
  CHECK(render(JavaStyle::kJackson, "a\"b\\\xc3\xa9") == "\"a\\\"b\\\\\xc3\xa9\"");
  CHECK(render(JavaStyle::kBrokerStatsFormat, "\xc3\xa9\n") == "\"\\u00e9\\u000a\"");
  CHECK(render(JavaStyle::kBrokerStatsFormat, "\xf0\x9f\x8c\x8a") == "\"\\ud83c\\udf0a\"");
  CHECK(urls::form_encode("team/a%b+c d \xc3\xa9") == "team%2Fa%25b%2Bc+d+%C3%A9");  // Recorded from a real broker.
}

TEST_CASE("timestamps omit trailing zeros") {
  CHECK(java_time(0) == "1970-01-01T00:00:00Z");
  CHECK(java_time(1'795'988'593'910) == "2026-11-29T21:43:13.91Z");
  CHECK(java_time(1'795'988'593'000) == "2026-11-29T21:43:13Z");
  CHECK(java_nano_time(1'795'988'593'910, "x").substr(0, 23) == "2026-11-29T21:43:13.910");
}

TEST_CASE("topics hash to the same bundles as in Pulsar") {
  // The expected bundles were recorded from Pulsar 4.0.7.
  CHECK(compute_topic_bundle("persistent://acme/s01-abandoned/orders", /*bundles=*/4) == "0x40000000_0x80000000");
  CHECK(compute_topic_bundle("persistent://acme/s13-ret-size/orders", /*bundles=*/4) == "0xc0000000_0xffffffff");
  CHECK(compute_topic_bundle("persistent://acme/s13-ret-size/__change_events", /*bundles=*/4) ==
        "0x80000000_0xc0000000");
}

TEST_CASE_METHOD(EmptyWorld, "missing objects return the same errors as in Pulsar") {
  world.create_topic("persistent://acme/ns/orders");
  CHECK(get("/admin/v2/persistent/acme/ns/nothing/internal-info").status == 500);
  CHECK(get("/admin/v2/persistent/acme/ns/nothing/internal-info").body.find("Request failed.") != std::string::npos);
  CHECK(get("/admin/v2/persistent/acme/nons/x/internal-info").body == R"({"reason":"Namespace not found"})");
  CHECK(get("/admin/v2/persistent/acme/ns/nothing/stats").body ==
        R"({"reason":"Topic persistent://acme/ns/nothing not found"})");
  CHECK(get("/admin/v2/namespaces/acme/nons").status == 404);
  CHECK(get("/admin/v2/nonsense").status == 404);
  CHECK(get("/admin/v2/brokers/any-cluster").status == 200);
}

TEST_CASE_METHOD(EmptyWorld, "names in paths are URL-decoded like in Java") {
  world.ns("acme/ns");  // The slash puts the topic in another namespace, so creating it does not create this one.
  world.create_topic("persistent://acme/ns/a b/c%d");
  CHECK(get("/admin/v2/persistent/acme/ns/a+b%2Fc%25d/internal-info").status == 200);
  CHECK(get("/admin/v2/persistent/acme/ns/a%20b%2Fc%25d/internal-info?x=1").status == 200);
}

TEST_CASE_METHOD(EmptyWorld, "a stats request is redirected to the owner and loads the topic") {
  auto& topic = world.create_topic("persistent://acme/ns/orders");
  topic.subscribe("gone", SubscriptionType::kExclusive, Start::kEarliest, world.now());
  topic.publish(/*entries=*/100, /*entry_bytes=*/1000, world.now(), world.now() + 1000);
  world.unload(topic);
  world.advance_to(world.now() + 600'000);
  const std::size_t owner = world.owner_of(topic);
  const std::string stats = "/admin/v2/persistent/acme/ns/orders/stats";

  const auto elsewhere = get(stats, 1 - owner);
  CHECK(elsewhere.status == 307);
  CHECK(elsewhere.location == "http://" + world.brokers()[owner].address() + stats + "?authoritative=true");
  const std::string earliest = "?getEarliestTimeInBacklog=true";
  CHECK(get(stats + earliest, 1 - owner).location ==
        "http://" + world.brokers()[owner].address() + stats + earliest + "&authoritative=true");
  CHECK(get("/admin/v2/persistent/acme/ns/orders/internal-info", 1 - owner).status == 200);
  CHECK_FALSE(topic.loaded());
  CHECK(world.loads_by_get() == 0);

  CHECK(get(stats, owner).status == 200);
  CHECK(topic.loaded());
  CHECK(world.loads_by_get() == 1);
  CHECK(world.avoidable_topic_loads() == 1);
  CHECK(get(stats, owner).status == 200);
  CHECK(world.loads_by_get() == 1);
  CHECK(topic.ledger().ledgers().size() == 2);  // The load created a second ledger.
}

TEST_CASE_METHOD(EmptyWorld, "internal-info reports the last ledger without an entry count and with the request time") {
  auto& topic = world.create_topic("persistent://acme/ns/orders");
  topic.publish(/*entries=*/10, /*entry_bytes=*/1000, world.now(), world.now() + 1000);
  const std::string path = "/admin/v2/persistent/acme/ns/orders/internal-info";
  const auto first = get(path).body;
  CHECK(first.find("\"entries\"") == std::string::npos);
  CHECK(first.find("\"timestamp\":" + std::to_string(world.now())) != std::string::npos);
  world.advance_to(world.now() + 5000);
  CHECK(get(path).body != first);
}

TEST_CASE_METHOD(EmptyWorld, "the earliest backlog publish time is returned only on request") {
  auto& topic = world.create_topic("persistent://acme/ns/orders");
  topic.subscribe("gone", SubscriptionType::kExclusive, Start::kEarliest, world.now());
  const std::string stats = "/admin/v2/persistent/acme/ns/orders/stats";
  const std::size_t owner = world.owner_of(topic);
  const auto reports_time = [&](std::int64_t time, const std::string& query) {
    return get(stats + query, owner).body.find("\"earliestMsgPublishTimeInBacklog\":" + std::to_string(time) + ",") !=
           std::string::npos;
  };
  CHECK(reports_time(-1, "?getEarliestTimeInBacklog=true"));
  const auto published = world.now() + 60'000;
  topic.publish(/*entries=*/1, /*entry_bytes=*/1000, world.now(), published);
  CHECK(reports_time(0, ""));
  CHECK(reports_time(published, "?getEarliestTimeInBacklog=true"));
}

}  // namespace responses_test
