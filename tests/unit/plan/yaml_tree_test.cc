#include "plan/yaml_tree.h"

#include <yaml-cpp/exceptions.h>

#include <cstddef>
#include <string>
#include <string_view>

#include "support/catch.h"

namespace yaml_tree_test {

using tidemark::plan::parse_yaml;
using tidemark::plan::YamlValue;

std::string repeated(std::string_view text, std::size_t count) {
  std::string result;
  for (std::size_t i = 0; i < count; ++i) result += text;
  return result;
}

TEST_CASE("plan YAML: each subscription raises the limit of a million values") {
  const std::string almost_a_million = "other: [" + repeated("x,", 999'000) + "x]\n";
  const std::string skipped = "skipped:\n" + repeated("- {topic: a, subscription: b, reason: c, group: d}\n", 2000);
  const std::string groups =
      "remove:\n" + repeated("- {risks: [" + repeated("x,", 50) + "x], cursors: [{a: b}]}\n", 2000);
  const auto take_all = [](const YamlValue& /*cursor*/) { return true; };
  CHECK(parse_yaml(almost_a_million + skipped + groups, take_all).items.back().items.size() == 2000);
  CHECK_THROWS_AS(parse_yaml(almost_a_million + groups), YAML::Exception);
}

TEST_CASE("plan YAML: only the first invalid cursor stays in the tree") {
  const auto take_valid = [](const YamlValue& cursor) { return cursor.items.front().text == "valid"; };
  const YamlValue document = parse_yaml("cursors: [{bad: 1}, {valid: 1}, {bad: 2}]", take_valid);
  const auto& cursors = document.items.back().items;
  REQUIRE(cursors.size() == 3);
  CHECK(cursors[0].kind == YamlValue::Kind::kMap);
  CHECK(cursors[1].kind == YamlValue::Kind::kTaken);
  CHECK(cursors[2].kind == YamlValue::Kind::kNull);
}

}  // namespace yaml_tree_test
