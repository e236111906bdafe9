#include "model/compact/packed.h"

#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "model/position.h"
#include "support/catch.h"

namespace packed_test {

using namespace tidemark::model;

struct Sample {
  std::int64_t number = -1;
  bool flag = true;
  double rate = 0;
  std::string text;
  std::optional<std::int64_t> count;
  std::optional<bool> known;
  std::optional<Position> position;
  std::vector<Position> positions;
  std::set<std::string> names;
  std::map<std::string, std::string> properties;

  bool operator==(const Sample&) const = default;
};

TEST_CASE("a packed value is restored exactly, whatever the buffer held before") {
  using Limits = std::numeric_limits<std::int64_t>;
  const std::vector<Sample> samples{{},
                                    {0, false, 0, "", 0, false, Position{0, 0}, {{0, 0}}, {""}, {{"", ""}}},
                                    {Limits::min(),
                                     true,
                                     -0.25,
                                     std::string(300, '\0'),
                                     Limits::max(),
                                     true,
                                     Position{7, -1},
                                     {{1, 2}, {3, 4}},
                                     {"a", "b"},
                                     {{"owner", "team"}}}};
  for (const auto& value : samples) {
    Packed<Sample> packed;
    CHECK(packed.assign(value));
    CHECK_FALSE(packed.assign(value));
    for (auto buffer : samples) CHECK(*packed.unpack(buffer) == value);
  }
}

TEST_CASE("changing a packed value does not affect its copies") {
  Packed<std::string> first;
  first = "text";
  const auto second = first;
  first.modify([](std::string& text) { text.clear(); });
  CHECK_FALSE(first);
  CHECK(second.unpack() == "text");
}

TEST_CASE("delta-compressed values stay readable after later values replace their shared base string") {
  std::vector<std::string> texts;
  for (const std::size_t size : {1U, 200U, 200U, 4094U, 4095U, 100000U, 200U}) {
    texts.emplace_back(size, 'a');
    texts.push_back(texts.back() + "b");
  }
  std::vector<Packed<std::string, DeltaBytes>> packed(texts.size());
  for (std::size_t i = 0; i < texts.size(); ++i) CHECK(packed[i].assign(texts[i]));
  for (std::size_t i = 0; i < texts.size(); ++i) {
    CHECK(packed[i].unpack() == texts[i]);
    CHECK_FALSE(packed[i].assign(texts[i]));
    packed[i].reset();
  }
}

TEST_CASE("DeltaBytes keeps its base string for a similar value and replaces it for a different value") {
  const std::string first = "billing-service search-indexer analytics-export Exclusive 1795988573817";
  const std::string other = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  SharedBytes base;
  const DeltaBytes original(first, base);
  const DeltaBytes similar(first + "1", base);
  CHECK(base.view() == first);
  const DeltaBytes different(other, base);
  CHECK(base.view() == other);
  CHECK(original.view() == first);
  CHECK(similar.view() == first + "1");
  CHECK(different.view() == other);
}

}  // namespace packed_test
