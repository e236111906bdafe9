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

}  // namespace packed_test
