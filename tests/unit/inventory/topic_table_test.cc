#include "inventory/topics/topic_table.h"

#include <algorithm>
#include <random>
#include <set>

#include "support/catch.h"

namespace topic_table_test {

using tidemark::inventory::ReportOrder;
using tidemark::inventory::TopicCacheEntry;
using tidemark::inventory::TopicTable;

TEST_CASE("find_in_stats_order agrees with find while topics are added, erased and reported in a new order") {
  std::mt19937 random(1);
  std::vector<std::string> names;
  for (int i = 0; i < 50; ++i) names.push_back("persistent://acme/shop/topic-" + std::to_string(i));
  TopicTable table;
  std::set<std::string> present;
  for (int poll = 0; poll < 100; ++poll) {
    if (poll % 10 == 0) std::ranges::shuffle(names, random);
    for (const auto& name : names) {
      const auto* entry = table.find_in_stats_order(name.size() % 2 == 0 ? "broker-0" : "broker-1", name);
      REQUIRE((entry != nullptr) == present.contains(name));
      REQUIRE(entry == table.find(name));
      if (entry != nullptr) REQUIRE(entry->name == name);
      if (entry == nullptr && random() % 2 == 0) present.insert(table.add(name).name);
    }
    table.erase_if([&](const auto& entry) { return random() % 10 == 0 && present.erase(entry.name) == 1; });
    REQUIRE(table.sorted().size() == present.size());
  }
}

TEST_CASE("ReportOrder predicts the next topic from the previous poll's order, except for erased and new topics") {
  std::vector<TopicCacheEntry> entries(5);
  for (std::size_t i = 0; i < entries.size(); ++i) entries[i].name = std::to_string(i);
  ReportOrder order;
  for (const auto i : {3U, 0U, 2U, 1U}) order.add(entries[i]);
  order.end_poll([&](const auto* entry) { return entry == &entries[0]; });

  std::string predicted;
  for (const auto i : {3U, 0U, 4U, 2U, 1U}) {
    if (order.find_predicted_entry(entries[i].name) == &entries[i]) predicted += entries[i].name;
    order.add(entries[i]);
  }
  CHECK(predicted == "321");
}

}  // namespace topic_table_test
