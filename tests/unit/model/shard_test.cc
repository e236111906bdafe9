#include "model/shard.h"

#include <array>
#include <string>
#include <vector>

#include "support/catch.h"

namespace shard_test {

using namespace tidemark;
using model::Shard;

namespace {

std::vector<std::string> namespaces(int count) {
  std::vector<std::string> names;
  for (int i = 0; i < count; ++i) names.push_back("tenant-" + std::to_string(i % 17) + "/ns-" + std::to_string(i));
  return names;
}

int owner_of(const std::string& ns, int count) {
  int owner = -1;
  for (int i = 0; i < count; ++i) {
    if (!Shard{.index = i, .count = count}.owns(ns)) continue;
    CHECK(owner == -1);  // only one shard may own the namespace
    owner = i;
  }
  return owner;
}

}  // namespace

TEST_CASE("namespaces are distributed evenly with exactly one owner each") {
  for (const int count : {1, 2, 3, 8}) {
    std::vector<int> sizes(static_cast<std::size_t>(count));
    for (const auto& ns : namespaces(4000)) {
      const auto owner = owner_of(ns, count);
      REQUIRE(owner >= 0);
      ++sizes[static_cast<std::size_t>(owner)];
    }
    for (const auto size : sizes) CHECK(std::abs(size - 4000 / count) < 4000 / count / 4);
  }
}

TEST_CASE("adding a shard moves namespaces only to the new shard") {
  int moved = 0;
  for (const auto& ns : namespaces(3000)) {
    const auto before = owner_of(ns, /*count=*/3);
    const auto after = owner_of(ns, /*count=*/4);
    if (before == after) continue;
    ++moved;
    CHECK(after == 3);
  }
  CHECK(moved > 600);
  CHECK(moved < 900);
}

// Different versions run side by side during a rolling upgrade.
TEST_CASE("shard assignment is stable across versions") {
  struct Case {
    const char* ns;
    int of_3;
    int of_5;
  };
  constexpr std::array kCases{Case{.ns = "public/default", .of_3 = 2, .of_5 = 3},
                              Case{.ns = "acme/shop", .of_3 = 0, .of_5 = 0},
                              Case{.ns = "acme/billing", .of_3 = 1, .of_5 = 1}, Case{.ns = "t/n", .of_3 = 2, .of_5 = 2},
                              Case{.ns = "pulsar/system", .of_3 = 1, .of_5 = 1}};
  for (const auto& [ns, of_3, of_5] : kCases) {
    INFO(ns);
    CHECK(owner_of(ns, /*count=*/3) == of_3);
    CHECK(owner_of(ns, /*count=*/5) == of_5);
  }
}

}  // namespace shard_test
