#include "inventory/topics/topic_table.h"

#include <algorithm>
#include <random>
#include <set>

#include "support/catch.h"

namespace topic_table_test {

using tidemark::inventory::TopicTable;

TEST_CASE("TopicTable finds its topics while they are added and erased in any order") {
  std::mt19937 random(1);
  std::vector<std::string> names;
  for (int i = 0; i < 50; ++i) names.push_back("persistent://acme/shop/topic-" + std::to_string(i));
  TopicTable table;
  std::set<std::string> present;
  for (int poll = 0; poll < 100; ++poll) {
    if (poll % 10 == 0) std::ranges::shuffle(names, random);
    for (const auto& name : names) {
      const auto* entry = table.find(name);
      REQUIRE((entry != nullptr) == present.contains(name));
      if (entry != nullptr) REQUIRE(entry->name == name);
      if (entry == nullptr && random() % 2 == 0) present.insert(table.add(name).name);
    }
    table.erase_if([&](const auto& entry) { return random() % 10 == 0 && present.erase(entry.name) == 1; });
    REQUIRE(table.sorted().size() == present.size());
  }
}

}  // namespace topic_table_test
