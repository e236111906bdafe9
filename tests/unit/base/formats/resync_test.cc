// A broker that fails to serialize one topic leaves brackets unclosed. The splitter must still deliver the other
// topics.
#include "support/catch.h"
#include "unit/base/formats/split.h"

namespace resync_test {

using namespace tidemark;
using formats::testing::split_in;
using formats::testing::split_whole;
using formats::testing::topic_resync;

namespace {

using Items = std::vector<std::string>;

std::string topic(const std::string& name, const std::string& body) {
  return "\"persistent://t/n/" + name + "\":" + body;
}

const std::string kGood =
    R"({"publishers":[],"replication":{},"subscriptions":{"s":{"consumers":[]}},"storageSize":1})";

// Builds broker stats with a malformed topic between topics `a` and `c`, followed by another bundle and namespace.
std::string document(const std::string& broken) {
  return R"({"t/n":{"0x0_0x4":{"persistent":{)" + topic("a", kGood) + "," + topic("b", broken) + "," +
         topic("c", kGood) + R"(}},"0x4_0x8":{"persistent":{)" + topic("d", kGood) +
         R"(}}},"t/m":{"0x0_0x8":{"persistent":{)" + topic("e", kGood) + "}}}}";
}

// Returns the local topic name of each delivered item.
Items names(const Items& items) {
  Items out;
  for (const auto& item : items) {
    const auto from = item.find("persistent://");
    REQUIRE(from != std::string::npos);
    out.push_back(item.substr(from + 17, item.find(": ", from) - from - 17));
  }
  return out;
}

}  // namespace

TEST_CASE("after a malformed topic in the broker stats, the splitter still delivers all other topics") {
  const std::string kBroken[] = {
      // Unclosed consumer, consumer list and subscription.
      R"({"publishers":[],"subscriptions":{"s1":{"consumers":[{"address":"x","s2":{"consumers":[]}},"storageSize":1})",
      // Unclosed consumer list and subscription.
      R"({"publishers":[],"subscriptions":{"s1":{"consumers":[,"s2":{"consumers":[]}},"storageSize":1})",
      // Unclosed subscription, with no mismatched bracket types.
      R"({"publishers":[],"subscriptions":{"s1":{"consumers":[],"s2":{"consumers":[]}},"storageSize":1})",
      // Unclosed publisher.
      R"({"publishers":[{"producerName":"p")",
      R"({"publishers":[)",
      // Unclosed replicator.
      R"({"publishers":[],"replication":{"west":{"connected":true)",
      R"({"publishers":[],"replication":{)",
      // The topic ends directly after its opening brace.
      "{",
      // Too many closing brackets.
      R"({"subscriptions":{}}]}})",
      R"({"a":[}])",
      // Invalid JSON.
      R"({"subscriptions":{}},oops)",
  };
  for (const auto& broken : kBroken) {
    const auto text = document(broken);
    INFO(broken);
    const auto whole = split_whole(text, /*depth=*/4, /*cap=*/1U << 20U, topic_resync());
    const auto got = names(whole.items);
    // The malformed topic may also be delivered if its brackets closed before the error.
    Items others = got;
    others.erase(std::remove(others.begin(), others.end(), "b"), others.end());
    CHECK(others == Items{"a", "c", "d", "e"});
    CHECK(whole.skipped >= 1);
    for (std::size_t size = 1; size <= 50; ++size)
      CHECK(split_in(size, text, /*depth=*/4, /*cap=*/1U << 20U, topic_resync()) == whole);
  }
}

TEST_CASE("key paths are correct again after a resync") {
  const auto got = split_whole(document(R"({"publishers":[)"), /*depth=*/4, /*cap=*/1U << 20U, topic_resync());
  CHECK(got.code == Errc::kNone);
  REQUIRE(got.items.size() == 4);
  CHECK(got.items[1] == "///persistent://t/n/c: " + kGood);  // The parent keys are unknown after a resync.
  CHECK(got.items[2].starts_with("/0x4_0x8/persistent/persistent://t/n/d: "));
  CHECK(got.items[3].starts_with("t/m/0x0_0x8/persistent/persistent://t/n/e: "));
}

TEST_CASE("an oversized malformed topic does not hide later topics") {
  const auto text = document(R"({"publishers":[{"producerName":")" + std::string(5000, 'x') + "\"");
  for (const std::size_t size : {1U, 100U, 3000U, 100000U}) {
    const auto got = split_in(size, text, /*depth=*/4, /*cap=*/1000, topic_resync());
    CHECK(names(got.items) == Items{"a", "c", "d", "e"});
    CHECK(got.skipped == 1);
    CHECK(got.code == Errc::kNone);
  }
}

TEST_CASE("each malformed topic is counted") {
  const auto text = R"({"t/n":{"0x0":{"persistent":{)" + topic("a", "{\"x\":[") + "," + topic("b", kGood) + "," +
                    topic("c", "{\"x\":[}") + "," + topic("d", "{\"x\":{") + "," + topic("e", kGood) + "}}}}";
  const auto got = split_whole(text, /*depth=*/4, /*cap=*/1U << 20U, topic_resync());
  CHECK(names(got.items) == Items{"b", "e"});
  CHECK(got.skipped == 3);
  CHECK(got.code == Errc::kNone);
}

TEST_CASE("earlier topics are kept if the last topic is malformed") {
  const auto text = R"({"t/n":{"0x0":{"persistent":{)" + topic("a", kGood) + "," + topic("b", "{\"x\":[") + "}}}}";
  const auto got = split_whole(text, /*depth=*/4, /*cap=*/1U << 20U, topic_resync());
  CHECK(names(got.items) == Items{"a"});
  CHECK(got.code == Errc::kMalformed);
  CHECK(got.skipped == 1);
}

TEST_CASE("a subscription named like a topic does not trigger a resync") {
  const std::string nasty =
      R"({"publishers":[{"metadata":{"persistent://t/n/m":"x"}}],"subscriptions":{"persistent://t/n/evil":{"msgBacklog":3},)"
      R"("non-persistent://x/y/z":{}},"storageSize":1})";
  const auto text = document(nasty);
  for (const std::size_t cap : {std::size_t{1} << 20U, std::size_t{60}}) {  // The small limit skips the item.
    const auto whole = split_whole(text, /*depth=*/4, cap, topic_resync());
    CHECK(whole.code == Errc::kNone);
    if (cap > 1000) {
      CHECK(names(whole.items) == Items{"a", "b", "c", "d", "e"});
      CHECK(whole.skipped == 0);
    } else {
      CHECK(whole.items.empty());
      CHECK(whole.skipped == 5);
    }
    for (std::size_t size = 1; size <= 50; ++size)
      CHECK(split_in(size, text, /*depth=*/4, cap, topic_resync()) == whole);
  }
}

TEST_CASE("a topic name inside a string value does not start an item") {
  const auto text =
      document(R"({"publishers":[,"note":"\",\"persistent://t/n/fake\":{\"x\":1}","x":["persistent://t/n/y",{}])");
  const auto got = split_whole(text, /*depth=*/4, /*cap=*/1U << 20U, topic_resync());
  CHECK(names(got.items) == Items{"a", "c", "d", "e"});
}

TEST_CASE("a non-JSON response is rejected") {
  const auto got =
      split_whole("<html><body>\"500\" {oops}</body></html>", /*depth=*/4, /*cap=*/1U << 20U, topic_resync());
  CHECK(got.items.empty());
  CHECK(got.code == Errc::kMalformed);
  CHECK(got.error == "byte 0: not a JSON object; no valid item follows");
}

}  // namespace resync_test
