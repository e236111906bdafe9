#include "pulsar/broker_stats_reader.h"

#include <map>

#include "support/catch.h"
#include "unit/pulsar/sample.h"

namespace broker_stats_reader_test {

using namespace tidemark;
using namespace tidemark::pulsar;
using pulsar::testing::sample;

namespace {

struct Read {
  std::vector<std::string> topics;
  std::vector<std::string> raw;
  std::int64_t rejected = 0;
  SkippedTopics skipped;
  std::string error;
};

Read read(std::string_view text, std::size_t cap = 1U << 20U) {
  Read got;
  BrokerStatsReader reader(
      cap, [&got](const BrokerStatsTopic& topic) { got.topics.push_back(topic.name); },
      [&got](std::span<const std::string> path, std::string_view object, const std::string&) {
        got.raw.push_back(path.front() + " " + path.back() + " " + std::string(object));
      });
  auto done = reader.feed(text);
  if (done) done = reader.finish();
  if (!done) got.error = done.error().text();
  got.rejected = reader.rejected();
  got.skipped = reader.skipped();
  CHECK(reader.topics() == static_cast<std::int64_t>(got.topics.size()));
  return got;
}

const std::string kStart = R"({"t/n":{"0x0":{"persistent":{"persistent://t/n/a":{"subscriptions":{}})";
const std::string kEnd =
    R"(,"persistent://t/n/z":{"subscriptions":{}}},"non-persistent":{"non-persistent://t/n/y":{}}}}})";

}  // namespace

TEST_CASE("the reader returns persistent topics with their raw JSON") {
  const auto got = read(kStart + kEnd);
  CHECK(got.topics == std::vector<std::string>{"persistent://t/n/a", "persistent://t/n/z"});
  CHECK(got.raw.at(0) == R"(t/n persistent://t/n/a {"subscriptions":{}})");
  CHECK(got.error.empty());
  CHECK(read(sample("4.0.7", "sweep-names.json")).topics.size() == 69);
  CHECK(read("{}").error.empty());
}

// Without this limit, an endless response would be read until the request times out.
// The reader gives up after 64 times max_topic_bytes without a complete topic.
TEST_CASE("the reader aborts a long response that contains no topic") {
  const auto bytes_read = [](std::string_view start, std::string_view more) {
    BrokerStatsReader reader(/*max_topic_bytes=*/1000, [](const BrokerStatsTopic&) {});
    REQUIRE(reader.feed(start).has_value());
    std::size_t bytes = 0;
    for (Result<void> fed; fed && bytes < 1'000'000; bytes += more.size()) {
      fed = reader.feed(more);
      if (!fed) CHECK(fed.error().code() == Errc::kTooLarge);
    }
    return bytes;
  };
  const std::string page(500, 'x');
  CHECK(bytes_read("{\"a\":\"", page) == 64000);
  CHECK(bytes_read(kStart + R"(,"persistent://t/n/b":{"x":")", page) == 64500);
  CHECK(bytes_read(kStart, R"(,"persistent://t/n/b":{"subscriptions":{}})") > 1'000'000 - 100);
}

TEST_CASE("malformed and oversized topics are skipped and reported") {
  const struct {
    std::string text;
    bool named;
  } kDamaged[] = {
      {.text = R"(,"persistent://t/n/b":{"storageSize":)", .named = false},                         // unclosed object
      {.text = R"(,"persistent://t/n/b":{"subscriptions":{"s":{},"x":5}})", .named = true},         // wrong field type
      {.text = R"(,"persistent://t/n/b":{"storageSize":1 1})", .named = true},                      // invalid JSON
      {.text = R"(,"persistent://t/n/b":{"x":")" + std::string(3000, 'x') + "\"}", .named = true},  // too large
      {.text = R"(,"persistent://t/n/b":{"x":")" + std::string(3000, 'x') + R"(","y":[})",
       .named = false},  // too large and unclosed
      {.text = R"(,"persistent://t/n/b":{"x":)" + std::string(100, '[') + std::string(100, ']') + "}", .named = true},
      {.text = R"(,"persistent://t/n/b":{"subscriptions":{"\ud83d":{}}})", .named = true},  // unpaired UTF-16 surrogate
      {.text = R"(,"persistent://t/n/b\ud83d":{"subscriptions":{}})", .named = false},
      {.text = R"(,"persistent://t/n/b":{})", .named = true},  // missing `subscriptions` field
      {.text = R"(,"persistent://t/n/b":{"storageSize":1e400,"subscriptions":{}})", .named = true},
  };
  for (const auto& damaged : kDamaged) {
    INFO(damaged.text.substr(0, 80));
    const auto got = read(kStart + damaged.text + kEnd, /*cap=*/1000);
    CHECK(got.topics == std::vector<std::string>{"persistent://t/n/a", "persistent://t/n/z"});
    CHECK(got.rejected == 1);
    CHECK(got.skipped.count == 1);
    CHECK(got.skipped.has_all_names() == damaged.named);
    const std::string name = damaged.named ? ": persistent://t/n/b" : "";
    const bool is_too_large = damaged.named && damaged.text.size() > 1000;
    CHECK(got.skipped.too_large.contains("persistent://t/n/b") == is_too_large);
    const std::string remedy = is_too_large ? "; raise poll.max_response_bytes" : "";
    CHECK(got.error == "1 topic was malformed or too large and was skipped" + name + remedy);
  }
  // After malformed input, non-persistent topics are still recognized by their name.
  const auto got =
      read(R"({"t/n":{"0x0":{"non-persistent":{"non-persistent://t/n/a":{"x":[,"non-persistent://t/n/b":{}}}}})");
  CHECK(got.topics.empty());
  CHECK(got.rejected == 1);
}

TEST_CASE("topics before the end of a truncated response are kept") {
  const auto got = read(kStart);
  CHECK(got.topics.size() == 1);
  CHECK(got.error.ends_with("unexpected end of JSON"));
}

TEST_CASE("invalid UTF-8 names and duplicate keys are accepted") {
  const auto got =
      read(kStart + ",\"persistent://t/n/\xFF\xC3\":{\"subscriptions\":{\"\xE9\":{}}}" +
           R"(,"persistent://t/n/b":{"storageSize":1,"storageSize":null,"subscriptions":{"s":{},"s":{}}})" + kEnd);
  CHECK(got.error.empty());
  CHECK(got.topics.size() == 4);
}

TEST_CASE("loaded topic names are read from the bookieops response") {
  const auto text = sample("4.0.7", "broker-stats-bookieops.json");
  for (std::size_t cut = 0; cut <= text.size(); cut += 7) {
    std::vector<BrokerStatsTopic> topics;
    BrokerStatsReader reader(
        /*max_topic_bytes=*/1, [&](BrokerStatsTopic topic) { topics.push_back(std::move(topic)); }, {},
        BrokerStatsContent::kNames);
    REQUIRE(reader.feed(std::string_view(text).substr(0, cut)).has_value());
    REQUIRE(reader.feed(std::string_view(text).substr(cut)).has_value());
    REQUIRE(reader.finish().has_value());
    REQUIRE(topics.size() == 2);
    CHECK(topics[0].name == "persistent://public/default/__change_events");
    CHECK(topics[1].name == "persistent://public/default/a");
    CHECK(topics[1].subscriptions.empty());
  }
  BrokerStatsReader truncated(/*max_topic_bytes=*/1, [](const BrokerStatsTopic&) {}, {}, BrokerStatsContent::kNames);
  REQUIRE(truncated.feed(std::string_view(text).substr(0, 100)).has_value());
  CHECK_FALSE(truncated.finish().has_value());
}

TEST_CASE("topics with NaN, invalid UTF-8 or an oversized integer are still decoded") {
  const std::string member = GENERATE(R"("msgRateIn":NaN)", "\"x\":\"\xff\"", R"("x":99999999999999999999999)");
  const auto got = read(kStart + R"(,"persistent://t/n/b":{"subscriptions":{},)" + member + "}" + kEnd);
  CHECK(got.topics.size() == 3);
  CHECK(got.error.empty());
}

TEST_CASE("a subscription named like a topic is not mistaken for the start of the next topic") {
  const auto got = read(kStart + R"(,"persistent://t/n/b":{"subscriptions":{"s":{},"persistent://t/n/c":{}}})" + kEnd);
  CHECK(got.topics == std::vector<std::string>{"persistent://t/n/a", "persistent://t/n/b", "persistent://t/n/z"});
}

TEST_CASE("the raw JSON of a bundle's last topic excludes the closing braces of the bundle and namespace") {
  for (const auto* between : {R"(}},"0x1":{"persistent":{)", R"(},"non-persistent":{}}},"t/m":{"0x1":{"persistent":{)",
                              R"(}},"{":{"persistent":{)", R"(}},"}":{"persistent":{)"}) {
    const auto got = read(kStart + between + kEnd.substr(1));
    CHECK(got.topics.size() == 2);
    CHECK(got.raw.at(0) == R"(t/n persistent://t/n/a {"subscriptions":{}})");
    CHECK(got.error.empty());
  }
}

TEST_CASE("only changed topics are decoded again, wherever the chunks end") {
  std::map<std::string, Fingerprint> known;
  const auto decoded = [&known](std::size_t chunk) {
    const auto text =
        kStart + R"(,"persistent://t/n/b":{"subscriptions":{},"msgInCount":)" + std::to_string(chunk) + "}" + kEnd;
    std::vector<std::string> names;
    int recorded = 0;
    BrokerStatsReader reader(
        /*max_topic_bytes=*/4096,
        [&](const BrokerStatsTopic& topic) {
          names.push_back(topic.name);
          known[topic.name] = topic.fingerprint;
        },
        [&recorded](auto, auto, auto) { ++recorded; });
    reader.skip_unchanged([&known](std::string_view name, std::string_view rest) {
      const auto& fingerprint = known[std::string(name)];
      return fingerprint.matches_start_of(rest) ? fingerprint.bytes : 0;
    });
    for (std::size_t i = 0; i < text.size(); i += chunk) REQUIRE(reader.feed(text.substr(i, chunk)).has_value());
    CHECK(reader.finish().has_value());
    CHECK(reader.topics() == 3);
    CHECK(recorded == 3);
    return names;
  };
  CHECK(decoded(/*chunk=*/4096).size() == 3);
  for (std::size_t chunk = 1; chunk < 250; ++chunk)
    CHECK(decoded(chunk) == std::vector<std::string>{"persistent://t/n/b"});
}

}  // namespace broker_stats_reader_test
