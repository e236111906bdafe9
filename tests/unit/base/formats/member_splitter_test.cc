// Tests MemberSplitter without error recovery. resync_test.cc covers recovery.
#include "base/json/member_splitter.h"

#include <random>

#include "support/catch.h"
#include "unit/base/formats/split.h"

namespace member_splitter_test {

using namespace tidemark;
using formats::MemberSplitter;
using formats::testing::split_by;
using formats::testing::split_in;
using formats::testing::split_whole;
using formats::testing::SplitResult;

namespace {

using Items = std::vector<std::string>;

// Four-level JSON with whitespace, escapes, brackets in strings, empty objects and every value type.
const std::string kBrokerStats =
    R"( {"t/n":{"0x0_0x4":{"persistent":{"persistent://t/n/a":{"s":{"caf\u00e9 \\\"}{][":[1,-2.5e3,"]"]}},)"
    R"("persistent://t/n/b" : { "x" : "\\" } },"non-persistent":{}},"0x4_0x8":{"persistent":{)"
    "\n\t\"persistent://t/n/c\\u00e9\\\"\":{\"deep\":[[[{}]]]}}}},\"t/empty\":{},\"t/odd\":null,\"t/"
    "list\":[{\"a\":\"]\"}],"
    R"("t/n2":{"0x0":{"persistent":{"q":12,"r":"text","s":[1,2],"t":true,"u":null,"v":"\u005c"}}}} )";

const Items kBrokerStatsItems = {
    R"(t/n/0x0_0x4/persistent/persistent://t/n/a: {"s":{"caf\u00e9 \\\"}{][":[1,-2.5e3,"]"]}})",
    R"(t/n/0x0_0x4/persistent/persistent://t/n/b: { "x" : "\\" })",
    R"(t/n/0x4_0x8/persistent/persistent://t/n/c\u00e9\": {"deep":[[[{}]]]})",
    "t/n2/0x0/persistent/q: 12",
    "t/n2/0x0/persistent/r: \"text\"",
    "t/n2/0x0/persistent/s: [1,2]",
    "t/n2/0x0/persistent/t: true",
    "t/n2/0x0/persistent/u: null",
    R"(t/n2/0x0/persistent/v: "\u005c")",
};

}  // namespace

TEST_CASE("items at depth 4 are delivered with their key paths") {
  const auto got = split_whole(kBrokerStats, /*depth=*/4);
  CHECK(got.items == kBrokerStatsItems);
  CHECK(got.skipped == 0);
  CHECK(got.code == Errc::kNone);
}

TEST_CASE("at depth 1, each member of the top-level object is delivered as an item") {
  const auto got = split_whole(R"({"a":"1","b":2,"c":{"d":[]},"e":[]})", /*depth=*/1);
  CHECK(got.items == Items{"a: \"1\"", "b: 2", "c: {\"d\":[]}", "e: []"});
  CHECK(split_whole("{}", /*depth=*/1).code == Errc::kNone);
  CHECK(split_whole(" {} \n", /*depth=*/4).code == Errc::kNone);
}

TEST_CASE("chunk sizes do not affect the items") {
  const auto whole = split_whole(kBrokerStats, /*depth=*/4);
  for (std::size_t size = 1; size <= 50; ++size) {
    INFO("pieces of " << size);
    CHECK(split_in(size, kBrokerStats, /*depth=*/4) == whole);
  }
  std::mt19937 random(20250109);
  for (int round = 0; round < 500; ++round) {
    std::uniform_int_distribution<std::size_t> size(0, 40);  // Includes empty chunks.
    CHECK(split_by(kBrokerStats, /*depth=*/4, /*cap=*/1U << 20U, {}, [&] { return size(random); }) == whole);
  }
}

TEST_CASE("input can be split at any byte, including inside an escape") {
  const auto whole = split_whole(kBrokerStats, /*depth=*/4);
  for (std::size_t at = 1; at < kBrokerStats.size(); ++at) {
    INFO("cut at " << at << ": " << kBrokerStats.substr(at > 8 ? at - 8 : 0, 16));
    bool first = true;
    CHECK(split_by(kBrokerStats, /*depth=*/4, /*cap=*/1U << 20U, {}, [&] {
            const auto size = first ? at : std::string_view::npos;
            first = false;
            return size;
          }) == whole);
  }
}

TEST_CASE("an oversized item is skipped and counted") {
  const std::string big(1000, 'x');
  const std::string text =
      R"({"a":{"v":1},"big":{"v":")" + big + R"(","w":["}"]},"bigger":")" + big + R"(","z":{"v":2}})";
  const Items rest = {"a: {\"v\":1}", "z: {\"v\":2}"};
  const auto whole = split_whole(text, /*depth=*/1, /*cap=*/200);
  CHECK(whole.items == rest);
  CHECK(whole.skipped == 2);
  for (const std::size_t size : {1U, 7U, 64U, 199U, 200U, 201U, 999U})
    CHECK(split_in(size, text, /*depth=*/1, /*cap=*/200) == whole);
  SECTION("an item exactly at the size limit is delivered") {
    const std::string item = "{\"v\":\"" + std::string(192, 'x') + "\"}";
    REQUIRE(item.size() == 200);
    for (const std::size_t size : {1U, 150U, 5000U}) {
      CHECK(split_in(size, "{\"k\":" + item + "}", /*depth=*/1, /*cap=*/200).items.size() == 1);
      CHECK(split_in(size, "{\"k\":" + item + "}", /*depth=*/1, /*cap=*/199).skipped == 1);
    }
  }
}

TEST_CASE("an item that is nested too deeply is skipped") {
  const std::string deep = std::string(1000, '[') + std::string(1000, ']');
  for (const std::size_t size : {1U, 100U, 5000U}) {
    const auto got = split_in(size, "{\"deep\":" + deep + ",\"z\":1}", /*depth=*/1);
    CHECK(got.items == Items{"z: 1"});
    CHECK(got.skipped == 1);
  }
}

TEST_CASE("a 100 MB item is skipped with bounded memory") {
  constexpr std::size_t kCap = 1U << 20U;
  Items names;
  MemberSplitter splitter(/*depth=*/4, kCap, [&names](MemberSplitter::Path path, std::string_view) -> Result<void> {
    names.push_back(path.back());
    return {};
  });
  REQUIRE(splitter.feed(R"({"t/n":{"0x0":{"persistent":{"before":{},"big":{"consumers":[{"name":"c"})").has_value());
  std::string chunk;
  while (chunk.size() < 64U << 10U) chunk += R"(,{"name":"a consumer {[\"","unackedMessages":12})";
  for (std::size_t sent = 0; sent < 100U << 20U; sent += chunk.size()) REQUIRE(splitter.feed(chunk).has_value());
  REQUIRE(splitter.feed(R"(]},"after":{}}}}})").has_value());
  CHECK(splitter.finish().has_value());
  CHECK(names == Items{"before", "after"});
  CHECK(splitter.skipped_items() == 1);
  CHECK(splitter.item_buffer_capacity() <= kCap);
}

TEST_CASE("the item buffer never grows beyond the size limit") {
  std::string text = "{";
  for (int i = 0; i < 300; ++i) text += "\"k" + std::to_string(i) + "\":\"" + std::string(3000, 'x') + "\",";
  text += "\"z\":0}";
  int items = 0;
  MemberSplitter splitter(/*depth=*/1, /*max_item_bytes=*/4096,
                          [&](MemberSplitter::Path, std::string_view) -> Result<void> {
                            ++items;
                            return {};
                          });
  for (std::size_t at = 0; at < text.size(); at += 1000) {
    REQUIRE(splitter.feed(std::string_view(text).substr(at, 1000)).has_value());
  }
  CHECK(splitter.finish().has_value());
  CHECK(items == 301);
  CHECK(splitter.item_buffer_capacity() <= 4096);
}

TEST_CASE("without resync a syntax error stops the splitter after the valid items") {
  const struct {
    const char* text;
    const char* error;
    std::size_t items;
  } kCases[] = {
      {R"({"a":1,"b":[1},"c":2})", "byte 13: '}' closes an array", 1},
      {R"({"a":1,"b":{"x":2],"c":2})", "byte 17: ']' closes an object", 1},
      {R"({"a":1 "b":2})", "byte 7: expected ',' or '}'", 1},
      {R"({"a" 1})", "byte 5: expected ':'", 0},
      {R"({"a":})", "byte 5: expected a value", 0},
      {R"({"a":1,})", "byte 7: expected a key", 1},
      {R"({a:1})", "byte 1: expected a key", 0},
      {R"({"a":1]})", "byte 6: expected ',' or '}'", 1},
      {R"({"a":1}})", "byte 7: unexpected text after the JSON object", 1},
      {R"({"a":1} {"b":2})", "byte 8: unexpected text after the JSON object", 1},
      {"[1]", "byte 0: not a JSON object", 0},
      {"<html>", "byte 0: not a JSON object", 0},
  };
  for (const auto& c : kCases) {
    INFO(c.text);
    const auto whole = split_whole(c.text, /*depth=*/1);
    CHECK(whole.code == Errc::kMalformed);
    CHECK(whole.error == c.error);
    CHECK(whole.items.size() == c.items);
    for (const std::size_t size : {1U, 2U, 3U, 5U}) CHECK(split_in(size, c.text, /*depth=*/1) == whole);
  }
}

TEST_CASE("every proper prefix of the input is reported as truncated") {
  const auto whole = split_whole(kBrokerStats, /*depth=*/4);
  const auto end = kBrokerStats.rfind('}');
  for (std::size_t size = 0; size <= end; ++size) {
    const auto got = split_in(/*size=*/17, std::string_view(kBrokerStats).substr(0, size), /*depth=*/4);
    REQUIRE(got.code == Errc::kTruncated);
    REQUIRE(got.items.size() <= whole.items.size());
    REQUIRE(std::equal(got.items.begin(), got.items.end(), whole.items.begin()));
  }
}

TEST_CASE("a key longer than 64 KiB is an error") {
  const std::string text = "{\"" + std::string(200000, 'k') + "\":1}";
  for (const std::size_t size : {1000U, 1U << 20U}) {
    const auto got = split_in(size, text, /*depth=*/1);
    CHECK(got.code == Errc::kMalformed);
    CHECK(got.items.empty());
  }
}

TEST_CASE("a sink error stops the splitter and is returned by later calls") {
  int calls = 0;
  MemberSplitter splitter(/*depth=*/1, /*max_item_bytes=*/100,
                          [&calls](MemberSplitter::Path, std::string_view) -> Result<void> {
                            if (++calls == 2) return Error{Errc::kCancelled, "enough"};
                            return {};
                          });
  CHECK(splitter.feed(R"({"a":1,"b":2,"c":3})").error().code() == Errc::kCancelled);
  CHECK(splitter.feed("x").error().text() == "enough");
  CHECK(splitter.finish().error().text() == "enough");
  CHECK(calls == 2);
}

}  // namespace member_splitter_test
