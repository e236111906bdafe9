#include "pulsar/broker_stats.h"

#include <map>
#include <set>

#include "support/catch.h"
#include "unit/pulsar/sample.h"

namespace broker_stats_test {

using namespace tidemark;
using namespace tidemark::pulsar;
using pulsar::testing::kVersions;
using pulsar::testing::named;
using pulsar::testing::near;
using pulsar::testing::sample;
using pulsar::testing::with;

namespace {

constexpr std::size_t kCap = 1U << 20U;

struct DecodedStats {
  std::map<std::string, BrokerStatsTopic> topics;
  std::set<std::string> namespaces;
  std::int64_t undecoded = 0;
  std::int64_t skipped = 0;
  Errc code = Errc::kNone;
};

DecodedStats read(std::string_view text, std::size_t chunk_size = 4096) {
  DecodedStats stats;
  auto splitter =
      split_broker_stats(kCap, [&stats](formats::MemberSplitter::Path path, std::string_view item) -> Result<void> {
        auto topic = decode_broker_stats_topic(path.back(), item);
        if (topic.has_error()) {
          ++stats.undecoded;
          return {};
        }
        stats.namespaces.insert(path.front());
        auto name = topic->name;
        stats.topics.emplace(std::move(name), std::move(*topic));
        return {};
      });
  for (std::size_t at = 0; at < text.size(); at += chunk_size)
    REQUIRE(splitter.feed(text.substr(at, chunk_size)).has_value());
  const auto done = splitter.finish();
  if (done.has_error()) stats.code = done.error().code();
  stats.skipped = splitter.skipped_items();
  return stats;
}

}  // namespace

TEST_CASE("broker stats: a subscription with a blocked consumer is decoded for each Pulsar version") {
  const struct {
    const char* version;
    std::int64_t storage;
    double rate_in, rate_out;
    std::size_t topics;
  } kExpectedByVersion[] = {{.version = "2.10.5", .storage = 13799, .rate_in = 0.701, .rate_out = 0, .topics = 1},
                            {.version = "3.0.7", .storage = 13817, .rate_in = 0.894, .rate_out = 0, .topics = 2},
                            {.version = "4.0.7", .storage = 13799, .rate_in = 4.83, .rate_out = 1.511, .topics = 2},
                            {.version = "5.0.1", .storage = 13747, .rate_in = 3.916, .rate_out = 1.276, .topics = 2}};
  for (const auto& want : kExpectedByVersion) {
    INFO(want.version);
    auto stats = read(sample(want.version, "sweep-blocked.json"));
    CHECK(stats.code == Errc::kNone);
    CHECK(stats.topics.size() == want.topics);
    CHECK(stats.namespaces == std::set<std::string>{"acme/s08-blocked"});
    auto& topic = stats.topics.at("persistent://acme/s08-blocked/orders");
    CHECK(topic.storage_bytes == want.storage);
    CHECK(topic.backlog_bytes == want.storage);
    CHECK(topic.messages_in == 60);
    CHECK(topic.bytes_in == want.storage);
    CHECK(topic.publishers == 1);
    CHECK(near(topic.rate_in, want.rate_in));
    CHECK(topic.replicators.empty());
    REQUIRE(topic.subscriptions.size() == 1);
    const auto& workers = topic.subscriptions[0];
    CHECK(workers.name == "workers");
    CHECK(name_of(workers.type) == "Shared");
    CHECK(workers.consumers == 1);
    CHECK(workers.backlog_entries == 60);
    CHECK(workers.acked_ranges == 0);
    CHECK(workers.load.unacked_messages == 20);
    CHECK(workers.load.blocked_on_unacked);  // only the consumer has the blocked flag
    CHECK(near(workers.load.rate_out, want.rate_out));
  }
}

TEST_CASE("broker stats: the number of individually acknowledged ranges is decoded") {
  const std::pair<const char*, const char*> kNamespaces[] = {
      {"2.10.5", "s04-hole"}, {"3.0.7", "s04-hole-c"}, {"4.0.7", "s04-hole-b"}, {"5.0.1", "s04-hole-b"}};
  for (const auto& [version, ns] : kNamespaces) {
    INFO(version);
    auto stats = read(sample(version, "sweep-holes.json"));
    auto& topic = stats.topics.at("persistent://acme/" + std::string(ns) + "/oddname");
    const auto& cursor = named(topic.subscriptions, "team/a%b+c d \xC3\xA9");
    CHECK(cursor.acked_ranges == 2);
    CHECK(cursor.backlog_entries == 83);
    CHECK(cursor.load.unacked_messages == 20);
    CHECK(cursor.load.blocked_on_unacked);
    CHECK(cursor.consumers == 1);
  }
}

TEST_CASE("broker stats: names with special characters are decoded at any chunk size") {
  const std::set<std::string> kTopics = {"back\\slash",  "new\nline", "quo\"te", "tab\tx",     "\xC3\xA9\xE6\xBC\xA2",
                                         "pl+us bl ank", "per%cent",  "q?a#b",   "semi;colon", "subs"};
  const std::set<std::string> kSubscriptions = {
      "a&b<c>?#;", "apos'",   "back\\slash", "ctl\x01",
      "new\nline", "quo\"te", "tab\t",       "uni \xC3\xA9 \xE6\xBC\xA2 \xF0\x9F\x98\x80"};
  const std::map<std::string, std::size_t> kCounts = {{"2.10.5", 52}, {"3.0.7", 75}, {"4.0.7", 69}, {"5.0.1", 77}};
  const std::string prefix = "persistent://acme/s19-names/";
  for (const auto* version : kVersions) {
    INFO(version);
    const auto text = sample(version, "sweep-names.json");
    auto stats = read(text);
    CHECK(stats.code == Errc::kNone);
    CHECK(stats.undecoded == 0);
    CHECK(stats.skipped == 0);
    CHECK(stats.topics.size() == kCounts.at(version));
    for (const auto& name : kTopics) CHECK(stats.topics.count(prefix + name) == 1);
    // Pulsar 5.0 rejects topic names with a slash or a control character.
    const std::size_t accepted = std::string(version) == "5.0.1" ? 0 : 1;
    CHECK(stats.topics.count(prefix + "sl/ash") == accepted);
    CHECK(stats.topics.count(prefix + "ctl\x01") == accepted);
    std::set<std::string> subscriptions;
    for (const auto& subscription : stats.topics.at(prefix + "subs").subscriptions)
      subscriptions.insert(subscription.name);
    for (const auto& name : kSubscriptions) CHECK(subscriptions.count(name) == 1);
    for (const std::size_t chunk_size : {1U, 7U, 65536U})
      CHECK(read(text, chunk_size).topics.size() == stats.topics.size());
  }
}

TEST_CASE("broker stats: replicators, blocked subscriptions and producer counts are decoded") {
  for (const auto* version : {"2.10.5", "5.0.1"}) {
    INFO(version);
    auto text = sample(version, "sweep-blocked.json");
    // Edit only the orders topic, which is the last topic in both samples.
    const auto at = text.find("persistent://acme/s08-blocked/orders");
    auto tail = text.substr(at);
    tail = with(
        tail, "\"replication\":{}",
        R"("replication":{"west":{"connected":true,"msgRateExpired":0.0,"replicationBacklog":7,"replicationDelayInSeconds":0}})");
    tail = with(tail, "\"blockedSubscriptionOnUnackedMsgs\":false", "\"blockedSubscriptionOnUnackedMsgs\":true");
    tail = with(tail, "\"blockedConsumerOnUnackedMsgs\":true", "\"blockedConsumerOnUnackedMsgs\":false");
    tail = with(tail, "\"producerCount\":1,", "");
    auto stats = read(text.substr(0, at) + tail);
    auto& topic = stats.topics.at("persistent://acme/s08-blocked/orders");
    REQUIRE(topic.replicators.size() == 1);
    CHECK(topic.replicators[0].cluster == "west");
    CHECK(topic.replicators[0].connected);
    CHECK(topic.replicators[0].backlog_entries == 7);
    CHECK(topic.subscriptions.at(0).load.blocked_on_unacked);
    CHECK(topic.publishers == 1);  // falls back to the length of `publishers`
  }
  CHECK(
      decode_broker_stats_topic("x", R"({"publishers":[],"producerCount":3,"subscriptions":{}})").value().publishers ==
      3);
}

TEST_CASE("broker stats: the earliest consumer connection time is kept") {
  const auto read = [](const char* consumers) {
    const auto text = std::string(R"({"subscriptions":{"s":{"consumers":[)") + consumers + "]}}}";
    return decode_broker_stats_topic("x", text).value().subscriptions.at(0).connected_ms;
  };
  CHECK_FALSE(read(""));
  CHECK_FALSE(read(R"({"connectedSince":null},{})"));
  CHECK(read(R"({"connectedSince":"2026-11-29T21:45:43.812178222Z"},{"connectedSince":"2026-11-29T21:45:43Z"})") ==
        parse_iso8601("2026-11-29T21:45:43Z"));
  CHECK(read(R"({"connectedSince":"2026-11-29T22:45:43.812+01:00"})") == parse_iso8601("2026-11-29T21:45:43.812Z"));
}

TEST_CASE("broker stats: a topic with unbalanced braces is skipped") {
  const std::string good = R"({"publishers":[],"subscriptions":{"s":{"consumers":[],"msgBacklog":1}},"storageSize":5})";
  // Subscription "s" lacks its closing brace, so all later braces close the wrong objects.
  const std::string open =
      R"({"publishers":[],"subscriptions":{"s":{"consumers":[],"t":{"consumers":[]}},"producerCount":0,"storageSize":5})";
  const std::string text = R"({"t/n":{"0x0":{"persistent":{"persistent://t/n/a":)" + good +
                           R"(,"persistent://t/n/b":)" + open + R"(,"persistent://t/n/c":)" + good + "}}}}";
  for (const std::size_t chunk_size : {1U, 13U, 100000U}) {
    const auto stats = read(text, chunk_size);
    CHECK(stats.topics.size() == 2);
    CHECK(stats.topics.count("persistent://t/n/c") == 1);
    CHECK(stats.skipped == 1);
  }
  SECTION("the malformed topic is the last one in the response") {
    const auto last = read(R"({"t/n":{"0x0":{"persistent":{"persistent://t/n/a":)" + good +
                           R"(,"persistent://t/n/b":)" + open + "}}}}");
    CHECK(last.topics.size() == 1);
    CHECK(last.undecoded == 1);
    CHECK(last.code == Errc::kTruncated);
  }
}

TEST_CASE("broker stats: decode errors name the topic") {
  CHECK(decode_broker_stats_topic("persistent://t/n/x", "{\"a\":}").error().text() ==
        "persistent://t/n/x: broker-stats: byte 5: Invalid value.");
  CHECK(decode_broker_stats_topic("bad\\x", "{}").has_error());
}

}  // namespace broker_stats_test
