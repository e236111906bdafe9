// The count of removed subscriptions and freed bytes. Ledgers 101 and 102 of orders_topic() have 1,000 bytes each.
#include "model/results/removals.h"

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "history/removal_log.h"
#include "history/state/state_stream.h"
#include "support/catch.h"
#include "unit/builders/cluster_builder.h"

namespace removals_test {

using namespace tidemark;
using namespace tidemark::testing;
using results::RemovalCount;

namespace {

constexpr std::int64_t kLedgerBytes = 1000;
constexpr std::int64_t kOpenLedgerBytes = 500;
constexpr std::int64_t kAllLedgerBytes = kClosedLedgerBytes + kOpenLedgerBytes;
constexpr model::Position kInFirstLedger{.ledger_id = 101, .entry_id = 19};
constexpr model::Position kInSecondLedger{.ledger_id = 102, .entry_id = 19};

struct LeakyCluster : ClusterBuilder {
  void add_leak(const std::string& name, model::Position position, const std::string& owner = "") {
    model::CursorView& cursor = add_cursor({.name = name, .mark_delete = position, .flow_ms = kStart - (40 * kDay)});
    if (!owner.empty()) cursor.properties = {{"owner", owner}};
  }
  void remove(std::string_view name) {
    std::erase_if(topic.cursors, [&](const model::CursorView& cursor) { return cursor.name == name; });
  }
  Evaluated next_poll() { return poll(now += kMinute); }
  RemovalCount next_total() { return next_poll().removals.total(); }
  Evaluated next_poll_without_topics() {
    snapshot.topics.clear();
    return poll_without_data(now += kMinute);
  }

  // Replaces the history with what its state file holds.
  void restart() {
    std::string bytes;
    history::write_state_stream({.history = history.save(), .poll_ms = now, .damage_found_ms = {}},
                                [&](std::string_view piece) { return !bytes.append(piece).empty(); });
    std::string_view rest = bytes;
    auto read = history::read_state_stream([&](std::span<char> buffer) {
      const std::size_t size = rest.copy(buffer.data(), buffer.size());
      rest.remove_prefix(size);
      return size;
    });
    REQUIRE(read);
    history.restore(std::move(read.value().history));
  }

  TimeMs now = kStart;
};

std::vector<model::RemovedCursor> all_removed(const results::Evaluation& evaluation) {
  return evaluation.find_removed([](const model::RemovedCursor&) { return true; });
}

}  // namespace

TEST_CASE("a removal counts once, with the predicted bytes, across polls and restarts") {
  LeakyCluster cluster;
  cluster.add_leak("old", kInFirstLedger, "search");
  const Evaluated before = cluster.next_poll();
  REQUIRE(before.cursors.at(0).reclaimable_bytes == kClosedLedgerBytes);
  CHECK(before.removals.by_owner.empty());
  const bool restarts = GENERATE(false, true);
  cluster.remove("old");
  // The broker deletes the ledgers before the next poll.
  cluster.topic.ledgers = model::Ledgers{{{.id = 103, .entries = 50, .bytes = 500}}};
  const results::Removals expected{.since_ms = before.at_ms, .by_owner = {{"search", {1, kAllLedgerBytes}}}};
  for (int poll = 0; poll < 3; ++poll) {
    if (restarts) cluster.restart();
    CHECK(cluster.next_poll().removals == expected);
  }
  CHECK(cluster.poll(cluster.now).removals == expected);
  CHECK(cluster.poll(cluster.now + (100 * kDay)).removals == expected);
}

TEST_CASE("ledgers that several removed subscriptions pin count once, in any order") {
  LeakyCluster cluster;
  cluster.add_leak("a", kInFirstLedger);
  cluster.add_leak("b", kInFirstLedger);
  cluster.add_leak("c", kInSecondLedger);
  const std::string order = GENERATE("abc", "acb", "bac", "bca", "cab", "cba");
  const int polls_between = GENERATE(0, 1, 2);
  const bool reads_positions = GENERATE(false, true);
  cluster.next_poll();
  cluster.broker_stats_only = !reads_positions;
  for (const char name : order) {
    cluster.remove(std::string(1, name));
    for (int poll = 0; poll < polls_between; ++poll) cluster.next_poll();
  }
  CHECK(cluster.next_total() == RemovalCount{3, kAllLedgerBytes});
}

TEST_CASE("each owner gets the bytes that its removal frees") {
  LeakyCluster cluster;
  cluster.add_leak("slow", kInFirstLedger, "search");
  cluster.add_leak("fast", kInSecondLedger);
  cluster.next_poll();
  std::map<std::string, RemovalCount> expected{{"search", {1, kLedgerBytes}},
                                               {"", {1, kLedgerBytes + kOpenLedgerBytes}}};
  SECTION("in one poll") {}
  SECTION("the slowest first") {
    cluster.remove("slow");
    CHECK(cluster.next_total() == RemovalCount{1, kLedgerBytes});
  }
  SECTION("the slowest last") {
    cluster.remove("fast");
    CHECK(cluster.next_total() == RemovalCount{1, 0});
    expected = {{"search", {1, kAllLedgerBytes}}, {"", {1, 0}}};
  }
  cluster.topic.cursors.clear();
  CHECK(cluster.next_poll().removals.by_owner == expected);
}

TEST_CASE("a consumer that advances in the poll of a removal does not change the freed bytes") {
  LeakyCluster cluster;
  cluster.add_leak("slow", kInFirstLedger);
  cluster.add_leak("fast", kInSecondLedger);
  cluster.add_cursor({.name = "live", .mark_delete = kInSecondLedger, .consumers = 1, .flow_ms = kStart});
  cluster.next_poll();
  cluster.topic.cursors.back().mark_delete = kCaughtUp;
  cluster.remove("slow");
  CHECK(cluster.next_total() == RemovalCount{1, kLedgerBytes});
  cluster.remove("fast");
  CHECK(cluster.next_total() == RemovalCount{2, kAllLedgerBytes});
}

TEST_CASE("a removal that frees nothing counts no bytes") {
  LeakyCluster cluster;
  cluster.add_leak("old", kInFirstLedger);
  SECTION("another cursor needs the ledgers") {
    cluster.add_cursor({.name = "live", .mark_delete = kInFirstLedger, .consumers = 1, .flow_ms = kStart});
  }
  SECTION("retention keeps them") { cluster.ns.retention = model::Retention{.minutes = -1, .megabytes = -1}; }
  cluster.next_poll();
  cluster.remove("old");
  CHECK(cluster.next_total() == RemovalCount{1, 0});
}

TEST_CASE("only an abandoned, unused or suspect subscription counts as removed") {
  LeakyCluster cluster;
  cluster.add_leak("old", kInFirstLedger);
  SECTION("it is idle") { cluster.topic.cursors[0].flow_ms = kStart - kDay; }
  SECTION("its consumer has returned") {
    cluster.next_poll();
    cluster.topic.cursors[0].consumers = 1;
  }
  SECTION("it is a replicator") { cluster.topic.cursors[0].kind = model::CursorKind::kReplicator; }
  cluster.next_poll();
  cluster.remove("old");
  CHECK(cluster.next_poll().removals.by_owner.empty());
}

TEST_CASE("a partitioned subscription counts once, when its last cursor is gone") {
  LeakyCluster cluster;
  cluster.add_leak("old", kInFirstLedger);
  const bool is_used_on_last = GENERATE(false, true);
  const auto poll_after_removal_from = [&](int partitions) {
    return cluster.poll_partitions(cluster.now += kMinute, 3, [&](int index, model::TopicView& view) {
      if (index == 2 && is_used_on_last) view.cursors[0].consumers = 1;
      if (index < partitions) view.cursors.clear();
    });
  };
  poll_after_removal_from(0);
  CHECK(poll_after_removal_from(2).removals.total() == RemovalCount{0, 2 * kAllLedgerBytes});
  const RemovalCount expected{1, (is_used_on_last ? 2 : 3) * kAllLedgerBytes};
  CHECK(poll_after_removal_from(3).removals.total() == expected);
  const Evaluated later = poll_after_removal_from(3);
  CHECK(later.removals.total() == expected);
  REQUIRE(all_removed(later).size() == 1);
  CHECK(all_removed(later)[0].topic == cluster.topic.name);
}

TEST_CASE("a topic that is deleted after its last subscription counts that removal once") {
  LeakyCluster cluster;
  cluster.add_leak("old", kInFirstLedger);
  cluster.next_poll();
  cluster.remove("old");
  const bool sees_empty_topic = GENERATE(false, true);
  if (sees_empty_topic) cluster.next_poll();
  for (int poll = 0; poll < 2; ++poll)
    CHECK(cluster.next_poll_without_topics().removals.total() == RemovalCount{1, kAllLedgerBytes});
}

TEST_CASE("a topic that is no longer monitored is no removal") {
  LeakyCluster cluster;
  cluster.add_leak("old", kInFirstLedger);
  cluster.next_poll();
  const Poll monitored = cluster.snapshot;
  SECTION("another shard has it") {
    cluster.snapshot.shard.count = 2;
    cluster.snapshot.shard.index = 1 - cluster.snapshot.shard.index_of_owner(cluster.topic.ns);
  }
  SECTION("it does not fit in memory") { cluster.snapshot.namespaces[cluster.topic.ns].untracked_topics = 1; }
  const Evaluated without = cluster.next_poll_without_topics();
  CHECK(without.removals.by_owner.empty());
  CHECK(all_removed(without).empty());
  // Its namespace is monitored again, but has not been listed yet.
  cluster.snapshot = monitored;
  CHECK(cluster.next_poll_without_topics().removals.by_owner.empty());
}

TEST_CASE("a removed subscription is remembered for five weeks, also without its topic") {
  LeakyCluster cluster;
  cluster.add_leak("old", kInFirstLedger);
  const TimeMs seen_ms = cluster.next_poll().at_ms;
  const TimeMs removed_ms = cluster.next_poll_without_topics().at_ms;
  cluster.restart();
  const TimeMs end_ms = removed_ms + history::RemovalLog::kRememberFor.count();
  const std::vector<model::RemovedCursor> found = all_removed(cluster.poll_without_data(end_ms - 1));
  REQUIRE(found.size() == 1);
  CHECK(found[0].cursor == "old");
  CHECK(found[0].state == model::State::kAbandoned);
  CHECK(found[0].seen_ms == seen_ms);
  CHECK(found[0].removed_ms == removed_ms);
  CHECK(found[0].pinned_bytes == kBacklogBytes);
  CHECK(all_removed(cluster.poll_without_data(end_ms)).empty());
}

TEST_CASE("the removal log keeps the totals of surplus owners, and the newest subscriptions") {
  history::RemovalLog log;
  history::RemovalLog::Subscriptions removed;
  constexpr std::int64_t kCount = 3000;
  for (std::int64_t i = 0; i < kCount; ++i) {
    log.count(std::to_string(i), {.subscriptions = 1, .freed_bytes = 2});
    model::RemovedCursor& one = removed.emplace_back();
    one.cursor = std::string(history::RemovalLog::kMaxBytes / 1000, 'x');
    one.removed_ms = kStart - i;
  }
  log.remember(std::move(removed));
  CHECK(log.totals().by_owner.size() == history::RemovalLog::kMaxOwners + 1);
  CHECK(log.totals().total() == RemovalCount{kCount, 2 * kCount});
  CHECK(log.subscriptions()->size() < 1000);
  CHECK(log.subscriptions()->back().removed_ms == kStart);
}

}  // namespace removals_test
