#include "model/results/groups.h"

#include "unit/model/results/verdicts.h"

namespace groups_test {

using namespace tidemark;
using namespace tidemark::testing;
using results::find_groups;

namespace {

// A cursor that has passed the first `passed_bytes` bytes of a topic of 1000 bytes.
CursorVerdict leftover(const std::string& name, const std::string& group, std::int64_t passed_bytes,
                       const std::string& topic = "x") {
  auto cursor = verdict(topic, name);
  cursor.group = group;
  set_passed_bytes(cursor, passed_bytes, 1000);
  return cursor;
}

CursorVerdict idle(CursorVerdict cursor) {
  cursor.state = State::kIdle;
  return cursor;
}

// Returns "NAME=FREED_BYTES" for each group, in ranking order. If a group pins the same ledgers as other groups,
// "+OTHER_NAMES=BYTES_FREED_TOGETHER" follows.
std::string ranking_of(const std::vector<CursorVerdict>& cursors) {
  const auto evaluation = build(cursors);
  std::string text;
  for (const auto& group : results::ranked_groups(
           evaluation, {.is_listed = model::is_plannable, .is_listed_by_name = results::could_be_removed})) {
    text += (text.empty() ? "" : " ") + group.worst.group + "=";
    text += group.frees_bytes() ? std::to_string(*group.frees_bytes()) : "?";
    if (!group.overlap) continue;
    for (const auto& name : group.overlap->names) text += "+" + name;
    text += "=" + std::to_string(group.overlap->joint_bytes);
  }
  return text;
}

}  // namespace

TEST_CASE("a group's ages are those of the members that have its state") {
  auto abandoned = leftover("a", "g", /*passed_bytes=*/0);
  abandoned.backlog_age_ms = 10 * kDay;
  auto young = idle(leftover(GENERATE("0", "z"), "g", /*passed_bytes=*/0));
  young.age.since_ms = kNow - 16 * kHour;
  young.backlog_age_ms = 20 * kDay;
  const auto evaluation =
      build(young.cursor < abandoned.cursor ? std::vector{young, abandoned} : std::vector{abandoned, young});
  const results::Group group = find_groups(evaluation, {}).begin()->second;
  CHECK(group.min_age == Duration{9 * kDay});
  CHECK(group.backlog_age_ms == 10 * kDay);
}

// "g=900+h=1000" means that removing group g frees 900 bytes, and removing it together with h frees 1000.
TEST_CASE("removing a subscription group frees the ledgers before the slowest remaining cursor") {
  CHECK(ranking_of({leftover("a", "g", /*passed_bytes=*/0), leftover("b", "g", /*passed_bytes=*/100)}) == "g=1000");
  CHECK(ranking_of({leftover("a", "g", /*passed_bytes=*/0), leftover("b", "g", /*passed_bytes=*/100),
                    leftover("h", "h", /*passed_bytes=*/900)}) == "g=900+h=1000 h=0+g=1000");
  CHECK(ranking_of({leftover("g", "g", /*passed_bytes=*/0), leftover("h", "h", /*passed_bytes=*/1000)}) ==
        "g=1000 h=0");
  CHECK(ranking_of({leftover("a", "g", /*passed_bytes=*/0), idle(leftover("b", "g", /*passed_bytes=*/600))}) ==
        "g=600");
  CHECK(ranking_of({idle(leftover("a", "g", /*passed_bytes=*/0)), idle(leftover("b", "g", /*passed_bytes=*/600))}) ==
        "g=1000");
  auto silenced = leftover("b", "g", /*passed_bytes=*/300);
  silenced.silence = model::Silence{.reason = "kept"};
  CHECK(ranking_of({leftover("a", "g", /*passed_bytes=*/0), silenced}) == "g=300");
  auto unsized = leftover("a", "g", /*passed_bytes=*/0);
  set_passed_bytes(unsized, 0, std::nullopt);
  CHECK(ranking_of({unsized}) == "g=?");
}

// "g=0+f+h=2000" means that removing group g frees nothing, and removing it together with f and h frees 2000 bytes.
TEST_CASE("groups that free nothing alone are ranked by the bytes that they free together") {
  auto small = leftover("a", "a", /*passed_bytes=*/0, "small");
  set_passed_bytes(small, 0, 10);
  CHECK(ranking_of({small, leftover("f", "f", /*passed_bytes=*/0), leftover("g", "g", /*passed_bytes=*/0),
                    leftover("g", "g", /*passed_bytes=*/0, "y"), leftover("h", "h", /*passed_bytes=*/0, "y")}) ==
        "g=0+f+h=2000 f=0+g+h=2000 h=0+f+g=2000 a=10");
}

// "g=10+h=1000" means that removing group g frees 10 bytes, and removing it together with h frees 1000.
TEST_CASE("an abandoned group lists an idle group as overlapping only if that group pins most of the same bytes") {
  CHECK(ranking_of({leftover("g", "g", /*passed_bytes=*/0), idle(leftover("h", "h", /*passed_bytes=*/990))}) ==
        "g=990 h=0+g=1000");
  CHECK(ranking_of({leftover("g", "g", /*passed_bytes=*/0), idle(leftover("h", "h", /*passed_bytes=*/10))}) ==
        "g=10+h=1000 h=0+g=1000");
}

TEST_CASE("a group counts each subscription and each topic once") {
  std::vector cursors{leftover("w-1", "w-*", /*passed_bytes=*/0, "p-partition-0"),
                      leftover("w-2", "w-*", /*passed_bytes=*/10, "p-partition-0"),
                      leftover("w-1", "w-*", /*passed_bytes=*/0, "p-partition-1"),
                      leftover("w-3", "w-*", /*passed_bytes=*/0, "q"),
                      leftover("w-4", "w-*", /*passed_bytes=*/0, "q"),
                      leftover("w-5", "w-*", /*passed_bytes=*/0, "t/other/q")};
  for (auto& cursor : cursors) cursor.backlog_entries = 1;
  cursors[0].owner = cursors[2].owner = std::string("team");
  cursors[1].pinned_bytes = 500;
  cursors[1].age.since_ms = kNow - 20 * kDay;
  cursors[3].state = State::kIdle;
  cursors[3].silence = model::Silence{.reason = "kept"};
  cursors[3].pinned_bytes = 5000;
  cursors[4].protection = model::Protection::kDeadLetter;
  cursors[0].age.evidence_kind = model::EvidenceKind::kBounded;
  const auto evaluation = build(cursors);

  const auto groups = find_groups(evaluation, {});
  REQUIRE(groups.size() == 2);
  const auto& group = groups.at({"t/n", "w-*"});
  CHECK(group.worst.cursor == "w-1");
  CHECK((group.members[State::kAbandoned] == 3 && group.members[State::kIdle] == 1));
  CHECK((group.silenced == 1 && group.protected_members == 1 && group.owners.size() > 1));
  CHECK(group.severity == model::Severity::kWarning);
  CHECK((group.min_age == Duration{9 * kDay} && group.max_age == Duration{20 * kDay}));
  CHECK_FALSE(group.estimated);
  CHECK(group.backlog_entries == 5);
  CHECK(group.pinned.pinned_bytes == 1000 + 1000 + 5000);
  CHECK(group.pinned.reclaimable_bytes == 1000 + 1000);
  CHECK(group.topics == 2);
  REQUIRE(group.largest_topics.size() == 2);
  CHECK((group.largest_topics[0].first == 5000 && group.largest_topics[0].second == topic_name("q")));
  CHECK((group.largest_topics[1].first == 2000 && group.largest_topics[1].second == topic_name("p")));

  // The filter leaves out "w-2", which then keeps most of the first partition.
  const auto owned = find_groups(evaluation, {{.owner = "team"}}).at({"t/n", "w-*"});
  CHECK((owned.members.total() == 1 && owned.owners.size() == 1 && owned.topics == 1));
  CHECK(owned.pinned.reclaimable_bytes == 10 + 1000);
}

TEST_CASE("a partitioned subscription adds to the reclaimable total only if its consumer is gone on all partitions") {
  auto old = leftover("s", "s", /*passed_bytes=*/0, "p-partition-0");
  old.state = GENERATE(State::kAbandoned, State::kSuspect);
  old.topic_reclaimable_bytes = 1000;
  auto other = leftover("s", "s", /*passed_bytes=*/0, "p-partition-1");
  other.state = GENERATE(State::kSuspect, State::kIdle);
  other.consumer_gone = GENERATE(true, false);
  other.topic_reclaimable_bytes = is_plannable(other) ? 1000 : 0;
  CHECK(build({old, other}).totals().pinned.reclaimable_bytes == (other.consumer_gone ? 2000 : 0));
}

TEST_CASE("a group counts all its topics but lists only the five largest") {
  std::vector<CursorVerdict> cursors;
  for (const int size : {3, 7, 1, 5, 2, 6, 4})
    cursors.emplace_back(verdict(std::to_string(cursors.size()), "s")).pinned_bytes = size;
  const auto evaluation = build(cursors);
  const auto group = find_groups(evaluation, {}).at({"t/n", "s"});
  CHECK(group.topics == 7);
  std::vector<std::int64_t> sizes;
  for (const auto& topic : group.largest_topics) sizes.push_back(topic.first.value());
  CHECK(sizes == std::vector<std::int64_t>{7, 6, 5, 4, 3});
}

TEST_CASE("subscriptions that have a consumer or exceed the limit on groups are ungrouped") {
  std::vector cursors{verdict("a", "named-1"),
                      verdict("a", "named-2"),
                      verdict("a", "slow", State::kLagging),
                      leftover("v-1", "v-*", /*passed_bytes=*/0),
                      leftover("w-1", "w-*", /*passed_bytes=*/0),
                      verdict("y", "named-1"),
                      leftover("v-2", "v-*", /*passed_bytes=*/0, "y")};
  const auto evaluation = build(cursors);
  std::string ungrouped;
  const auto add = [&](const auto& one) { append_name(ungrouped, one.topic, one.cursor); };
  CHECK(find_groups(evaluation, {.ungrouped = add}).size() == 4);
  CHECK(std::exchange(ungrouped, "") == "a:slow");
  // Groups for plain names may use only half of max_groups. Existing groups still accept new members.
  const auto groups = find_groups(evaluation, {.ungrouped = add, .max_groups = 2});
  CHECK(ungrouped == "a:named-2 a:slow x:w-1");
  REQUIRE(groups.size() == 2);
  CHECK(groups.at({"t/n", "named-1"}).members.total() == 2);
  CHECK(groups.at({"t/n", "v-*"}).members.total() == 2);
}

}  // namespace groups_test
