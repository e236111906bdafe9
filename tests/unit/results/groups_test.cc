#include "results/groups.h"

#include "unit/results/verdicts.h"

namespace groups_test {

using namespace tidemark;
using namespace tidemark::testing;
using results::find_groups;

namespace {

// Removing all leftovers of the topic frees 1000 bytes.
CursorVerdict leftover(const std::string& name, const std::string& group, std::int64_t reclaimable,
                       const std::vector<std::string_view>& tied = {}, const std::string& topic = "x") {
  auto cursor = verdict(topic, name);
  cursor.group = group;
  cursor.reclaimable_bytes = reclaimable;
  cursor.topic_reclaimable_bytes = 1000;
  if (!tied.empty()) cursor.tie = std::make_shared<model::Tie>(model::Tie{tied, tied.size()});
  return cursor;
}

}  // namespace

TEST_CASE("a group's reclaimable bytes exclude bytes that other groups still pin") {
  struct Row {
    const char* description;
    std::vector<CursorVerdict> cursors;
    std::optional<std::int64_t> freed;  // Expected reclaimable bytes of group "g".
  };
  auto idle = leftover("c", "g", 0);
  idle.state = State::kIdle;
  auto silenced = leftover("a", "g", 500);
  silenced.silence = model::Silence{"kept", {}};
  auto unsized = leftover("c", "g", 0);
  unsized.reclaimable_bytes = std::nullopt;
  const std::vector<Row> rows{
      {"alone", {leftover("a", "g", 10)}, 1000},
      {"slowest", {leftover("a", "g", 10), leftover("b", "h", 0)}, 10},
      {"not the slowest", {leftover("a", "g", 0), leftover("b", "h", 10)}, 0},
      {"tied within the group",
       {leftover("a", "g", 10, {"a", "b"}), leftover("b", "g", 10, {"a", "b"}), leftover("c", "h", 0)},
       10},
      {"tied with another group", {leftover("a", "g", 10, {"a", "b"}), leftover("b", "h", 10, {"a", "b"})}, 0},
      {"silenced members are excluded", {silenced, leftover("b", "g", 20), leftover("c", "h", 0)}, 20},
      {"idle members are excluded", {idle}, std::nullopt},
      {"unknown size", {leftover("a", "h", 0), unsized}, std::nullopt},
  };
  const auto storage = every_storage();
  for (const auto& row : rows) {
    INFO(row.description);
    const auto evaluation = build(row.cursors, storage);
    CHECK(find_groups(evaluation, {}).at({"t/n", "g"}).pinned.reclaimable_bytes == row.freed);
  }
}

TEST_CASE("a group counts each subscription and each topic once") {
  std::vector cursors{leftover("w-1", "w-*", 10, {}, "p-partition-0"),
                      leftover("w-2", "w-*", 0, {}, "p-partition-0"),
                      leftover("w-1", "w-*", 10, {}, "p-partition-1"),
                      leftover("w-3", "w-*", 0, {}, "q"),
                      leftover("w-4", "w-*", 0, {}, "q"),
                      leftover("w-5", "w-*", 0, {}, "t/other/q")};
  for (auto& cursor : cursors) cursor.backlog_entries = 1;
  cursors[0].owner = cursors[2].owner = std::string("team");
  cursors[1].pinned_bytes = 500;
  cursors[1].since_ms = kNow - 20 * kDay;
  cursors[3].state = State::kIdle;
  cursors[3].silence = model::Silence{"kept", {}};
  cursors[3].pinned_bytes = 5000;
  cursors[4].protection = model::Protection::kDeadLetter;
  cursors[4].evidence_kind = model::EvidenceKind::kBounded;
  const auto evaluation = build(cursors, every_storage());

  const auto groups = find_groups(evaluation, {});
  REQUIRE(groups.size() == 2);
  const auto& group = groups.at({"t/n", "w-*"});
  CHECK(group.worst.cursor == "w-1");
  CHECK((group.members[State::kAbandoned] == 3 && group.members[State::kIdle] == 1));
  CHECK((group.silenced == 1 && group.protected_members == 1 && !group.has_one_owner));
  CHECK(group.severity == model::Severity::kWarning);
  CHECK((group.min_age == Duration{9 * kDay} && group.max_age == Duration{20 * kDay}));
  CHECK((group.bounded && !group.estimated));
  CHECK(group.backlog_entries == 5);
  CHECK(group.pinned.pinned_bytes == 1000 + 1000 + 5000);
  CHECK(group.pinned.reclaimable_bytes == 1000 + 1000);
  CHECK(group.topics == 2);
  REQUIRE(group.largest_topics.size() == 2);
  CHECK((group.largest_topics[0].first == 5000 && group.largest_topics[0].second == topic_name("q")));
  CHECK((group.largest_topics[1].first == 2000 && group.largest_topics[1].second == topic_name("p")));

  // The filter leaves out "w-2", which then keeps most of the first partition.
  const auto owned = find_groups(evaluation, {.owner = "team"}).at({"t/n", "w-*"});
  CHECK((owned.members.total() == 1 && owned.has_one_owner && owned.topics == 1));
  CHECK(owned.pinned.reclaimable_bytes == 10 + 1000);
}

TEST_CASE("a group names only its largest topics") {
  std::vector<CursorVerdict> cursors;
  for (const int size : {3, 7, 1, 5, 2, 6, 4})
    cursors.emplace_back(verdict(std::to_string(cursors.size()), "s")).pinned_bytes = size;
  const auto evaluation = build(cursors, every_storage());
  const auto group = find_groups(evaluation, {}).at({"t/n", "s"});
  CHECK(group.topics == 7);
  std::vector<std::int64_t> sizes;
  for (const auto& topic : group.largest_topics) sizes.push_back(topic.first.value());
  CHECK(sizes == std::vector<std::int64_t>{7, 6, 5, 4, 3});
}

TEST_CASE("subscriptions that have a consumer or exceed the limit on groups are ungrouped") {
  std::vector cursors{
      verdict("a", "named-1"),           verdict("a", "named-2"),   verdict("a", "slow", State::kLagging),
      leftover("v-1", "v-*", 0),         leftover("w-1", "w-*", 0), verdict("y", "named-1"),
      leftover("v-2", "v-*", 0, {}, "y")};
  const auto evaluation = build(cursors, every_storage());
  std::string ungrouped;
  const auto add = [&](const auto& one) { append_name(ungrouped, one.topic, one.cursor); };
  CHECK(find_groups(evaluation, {}, add).size() == 4);
  CHECK(std::exchange(ungrouped, "") == "a:slow");
  // Names that are not a pattern get half of the room. Existing groups still grow.
  const auto groups = find_groups(evaluation, {}, add, 2);
  CHECK(ungrouped == "a:named-2 a:slow x:w-1");
  REQUIRE(groups.size() == 2);
  CHECK(groups.at({"t/n", "named-1"}).members.total() == 2);
  CHECK(groups.at({"t/n", "v-*"}).members.total() == 2);
}

}  // namespace groups_test
