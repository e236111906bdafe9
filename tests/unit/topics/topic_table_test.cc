#include "topics/topic_table.h"

#include <algorithm>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "support/catch.h"

namespace topic_table_test {

using tidemark::TimeMs;
using tidemark::topics::PackedHistory;
using tidemark::topics::TopicRecord;
using tidemark::topics::TopicTable;

namespace {

PackedHistory history_seen_at(TimeMs seen_ms) { return {"opaque bytes", seen_ms, /*cursors=*/1}; }

}  // namespace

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

TEST_CASE("a record that is erased and added again gets its history back, and nothing else") {
  const PackedHistory packed = history_seen_at(1000);
  TopicTable table;
  TopicRecord& first = table.add("orders");
  first.history = packed;
  first.take_change();
  first.carry_over.is_healthy = true;
  table.add("without-history");

  table.erase_if([](const TopicRecord& /*record*/) { return true; });
  CHECK(table.find("orders") == nullptr);
  CHECK(table.find_history("orders") != nullptr);
  CHECK(table.unmonitored().size() == 1);

  TopicRecord& second = table.add("orders");
  CHECK(second.history.seen_ms() == 1000);
  CHECK(second.history.message() == packed.message());
  CHECK(second.take_change() == tidemark::topics::Change::kOther);
  CHECK_FALSE(second.carry_over.is_healthy);
  CHECK(table.unmonitored().empty());
}

TEST_CASE("for_each_history visits monitored and unmonitored topics in name order") {
  TopicTable table;
  table.add("f").history = history_seen_at(6);
  table.add("b").history = history_seen_at(2);
  table.add("d");  // has no history, so it is not visited
  table.unmonitored().emplace("a", history_seen_at(1));
  table.unmonitored().emplace("c", history_seen_at(3));
  table.unmonitored().emplace("e", history_seen_at(5));
  table.unmonitored().emplace("g", history_seen_at(7));

  std::string visited;
  table.for_each_history([&](std::string_view topic, PackedHistory& packed) {
    visited.append(topic).append(std::to_string(packed.seen_ms()));
  });
  CHECK(visited == "a1b2c3e5f6g7");
}

}  // namespace topic_table_test
