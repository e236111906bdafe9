// The storage totals of an evaluation. The default topic has the ledgers 101 and 102 with 100 entries and the open
// ledger 103 with 50. Every entry has 10 bytes, so its header counts with the maximum: the size of the entry itself.
#include <map>
#include <string_view>

#include "unit/builders/cluster_builder.h"

namespace storage_test {

using namespace tidemark;
using namespace tidemark::testing;
using Causes = std::map<std::string_view, std::int64_t>;

namespace {

Causes causes_of(const results::StoredBytes& stored) {
  Causes causes;
  for (const auto& [name, bytes] : stored.by_size_name()) {
    if (bytes != 0) causes[name] = bytes;
  }
  return causes;
}

Causes causes_of(const results::Evaluation& evaluation) { return causes_of(evaluation.storage.stored); }

ClusterBuilder storing_2500_bytes() {
  ClusterBuilder cluster;
  cluster.topic.total_bytes = 2500;
  return cluster;
}

// Two copies of 1,000 entries of 50 bytes. With their headers, they take 180,000 bytes.
ClusterBuilder storing_small_entries() {
  ClusterBuilder cluster;
  cluster.ns.write_quorum = 2;
  cluster.topic.ledgers = model::Ledgers{{{.id = 101, .entries = 1000, .bytes = 50'000}}};
  cluster.topic.total_bytes = 50'000;
  cluster.topic.bytes_in = 50'000;
  cluster.topic.messages_in = 1000;
  return cluster;
}

bool mentions(const results::Storage& storage, std::string_view words) {
  return std::ranges::any_of(
      storage.notes, [&](const results::StorageNote& note) { return note.text.find(words) != std::string::npos; });
}

}  // namespace

TEST_CASE("the storage of an inspected topic is attributed to causes exactly, from its ledger list") {
  auto cluster = storing_2500_bytes();
  Causes expected;
  SECTION("a cursor in a closed ledger") {
    cluster.add_cursor({.name = "sub", .mark_delete = {102, 29}});
    expected = {{"awaiting_trim", 1000}, {"partial_ledger", 300}, {"idle", 1200}};
  }
  SECTION("a connected consumer in the open ledger, with retention") {
    cluster.ns.retention = model::Retention{.minutes = -1, .megabytes = -1};
    cluster.add_cursor({.name = "sub", .mark_delete = {103, 39}, .consumers = 1});
    expected = {{"retention", 2400}, {"lagging", 100}};
  }
  SECTION("no cursor") { expected = {{"awaiting_trim", 2000}, {"open_ledger", 500}}; }
  SECTION("a replicator") {
    cluster.add_cursor({.name = "pulsar.repl.west", .mark_delete = {101, -1}}).kind = model::CursorKind::kReplicator;
    expected = {{"replication", 2500}};
  }
  SECTION("the retention policy is unknown") {
    cluster.ns.retention.reset();
    cluster.add_cursor({.name = "sub", .mark_delete = kCaughtUp});
    expected = {{"unknown", 2000}, {"open_ledger", 500}};
  }
  SECTION("an offloaded ledger is left out") {
    cluster.ns.retention = model::Retention{.minutes = -1, .megabytes = -1};
    cluster.topic.ledgers = model::Ledgers{{{.id = 101, .entries = 100, .bytes = 1000, .offloaded = true},
                                            {.id = 102, .entries = 100, .bytes = 1000},
                                            {.id = 103, .entries = 50, .bytes = 500}}};
    cluster.add_cursor({.name = "sub", .mark_delete = kCaughtUp});
    expected = {{"retention", 1500}};
  }
  SECTION("messages were published between the requests") {
    cluster.topic.total_bytes = 2530;
    cluster.add_cursor({.name = "sub", .mark_delete = {101, -1}});
    expected = {{"idle", 2500}, {"open_ledger", 30}};
  }
  const auto evaluation = cluster.poll(kStart);
  CHECK(causes_of(evaluation) == expected);
  CHECK(evaluation.storage.stored.estimated == 0);
}

TEST_CASE("the storage causes of an uninspected topic are estimated from its backlog size and retention policy") {
  auto cluster = storing_2500_bytes();
  cluster.broker_stats_only = true;
  cluster.topic.ledgers = {};
  cluster.topic.backlog_bytes = 100;
  auto& cursor = cluster.add_cursor({.name = "sub", .mark_delete = {}});
  cursor.mark_delete.reset();
  cursor.consumers = 1;
  CHECK(causes_of(cluster.poll(kStart)) == Causes{{"lagging", 100}, {"open_ledger", 2400}});
  cluster.ns.retention = model::Retention{.minutes = 60, .megabytes = -1};
  const auto evaluation = cluster.poll(kStart + kMinute);
  CHECK(causes_of(evaluation) == Causes{{"lagging", 100}, {"retention", 2400}});
  CHECK(evaluation.storage.stored.estimated == 2400);
  cluster.ns.retention.reset();
  CHECK(causes_of(cluster.poll(kStart + 2 * kMinute)) == Causes{{"lagging", 100}, {"unknown", 2400}});
}

TEST_CASE("the storage of an unloaded topic excludes its last ledger, whose size is unknown") {
  auto cluster = storing_2500_bytes();
  cluster.topic.loaded = model::Loaded::kNo;
  cluster.topic.total_bytes.reset();
  cluster.topic.ledgers = model::Ledgers{
      {{.id = 101, .entries = 100, .bytes = 1000}, {.id = 102, .entries = 100, .bytes = 1000}, {.id = 103}}};
  auto& cursor = cluster.add_cursor({.name = "sub", .mark_delete = {101, 49}});
  SECTION("the position is known") {
    const auto evaluation = cluster.poll(kStart);
    CHECK(causes_of(evaluation) == Causes{{"idle", 1500}, {"partial_ledger", 500}});
    CHECK(evaluation.storage.unmeasured_last_ledgers == 1);
    CHECK(mentions(evaluation.storage, "The last ledger of 1 topic"));
    CHECK(evaluation.cursors.at(0).reclaimable_bytes == 2000);
  }
  SECTION("a crash left the position unknown") {
    cursor.position_is_lower_bound = true;
    CHECK(causes_of(cluster.poll(kStart)) == Causes{{"unknown", 2000}});
  }
}

TEST_CASE("a topic without any size is counted as unmeasured") {
  auto cluster = storing_2500_bytes();
  cluster.topic.total_bytes.reset();
  cluster.topic.ledgers = {};
  const auto evaluation = cluster.poll(kStart);
  CHECK(evaluation.storage.unmeasured_topics == 1);
  CHECK(mentions(evaluation.storage, "The size of 1 topic could not be read"));
}

TEST_CASE("the backlog belongs to the owner of the slowest cursor, and the rest to the owner of the topic") {
  auto cluster = storing_2500_bytes();
  cluster.ns.properties["owner"] = "platform";
  cluster.add_cursor({.name = "sub", .mark_delete = {102, 29}}).properties["owner"] = "billing";
  const auto evaluation = cluster.poll_partitions(kStart, 2);
  const auto& storage = evaluation.storage;
  REQUIRE(storage.owners.size() == 2);
  CHECK(storage.owners[0].name == "platform");
  CHECK(causes_of(storage.owners[0].stored) == Causes{{"awaiting_trim", 2000}, {"partial_ledger", 600}});
  CHECK(causes_of(storage.owners[1].stored) == Causes{{"idle", 2400}});
  REQUIRE(storage.largest_topics.size() == 1);
  CHECK((storage.largest_topics[0].name == cluster.topic.name && storage.largest_topics[0].stored.total() == 5000));
}

TEST_CASE("largest_topics lists the 20 largest topics, largest first") {
  auto cluster = storing_2500_bytes();
  const auto evaluation = cluster.poll_partitions(kStart, 30, [](int i, model::TopicView& view) {
    view.name = "persistent://acme/shop/t" + std::to_string(100 + i);
    view.total_bytes = 1000 + i * 7 % 30;
  });
  const auto& topics = evaluation.storage.largest_topics;
  REQUIRE(topics.size() == 20);
  CHECK((topics.front().stored.total() == 1029 && topics.back().stored.total() == 1010));
}

TEST_CASE("used disk space is all copies of the topic data and its entry headers, deleted data and a remainder") {
  auto cluster = storing_2500_bytes();
  cluster.ns.write_quorum = 2;
  for (const double usage : {0.1, 0.2}) {
    auto& bookie = cluster.add_bookie({.usage = usage, .capacity_bytes = 100'000});
    bookie.live_bytes = 2000;
    bookie.logs.total_bytes = 6000;
  }
  SECTION("all bookies report") {
    const auto storage = cluster.poll(kStart).storage;
    const auto disks = storage.disks.value();
    CHECK((disks.capacity_bytes == 200'000 && disks.used_bytes == 30'000));
    CHECK((disks.topic_bytes.at_least() == 10'000 && disks.deleted_bytes == 8000 && disks.remainder_bytes == 12'000));
    CHECK((!disks.deleted_is_estimate && storage.notes.empty()));
  }
  SECTION("a bookie does not report deleted data") {
    cluster.add_bookie({.usage = 0.1, .capacity_bytes = 100'000});
    const auto storage = cluster.poll(kStart).storage;
    CHECK((storage.disks.value().remainder_bytes == 22'000 && storage.disks.value().deleted_is_estimate));
    CHECK(mentions(storage, "1 bookie has not measured it"));
  }
}

TEST_CASE("entry headers count toward a topic's disk space, but not toward its size") {
  ClusterBuilder cluster = storing_small_entries();
  // A batch has one header.
  const std::int64_t messages_per_entry = GENERATE(1, 5);
  cluster.topic.messages_in = 1000 * messages_per_entry;
  cluster.add_bookie({.usage = 0.5, .capacity_bytes = 400'000}).live_bytes = 180'000;
  const results::Storage storage = cluster.poll(kStart).storage;
  const results::DiskUse disks = storage.disks.value();
  CHECK(storage.stored.total() == 50'000);
  CHECK(disks.topic_bytes.at_least() == 180'000);
  CHECK(disks.unreferenced_bytes == 0);
  CHECK(disks.remainder_bytes == 20'000);
}

TEST_CASE("a topic's entry headers count only toward the causes of its own data") {
  ClusterBuilder cluster = storing_small_entries();
  const Evaluated evaluation = cluster.poll_partitions(kStart, 2, [](int i, model::TopicView& view) {
    if (i == 0) return;
    view.compacted_bytes = 1'000'000;
    view.compacted_entries = 10;
  });
  const results::TopicTotals& totals = evaluation.totals().topics;
  CHECK(totals.disk_bytes(model::Cause::kOpenLedger) == 2 * 180'000);
  CHECK(totals.disk_bytes(model::Cause::kCompacted) == 2 * (1'000'000 + 10 * 40));
}

TEST_CASE("the possible entry headers of an uninspected topic are not taken for orphan ledgers or deleted data") {
  ClusterBuilder cluster = storing_small_entries();
  cluster.broker_stats_only = true;
  cluster.topic.ledgers = {};
  model::BookieView& bookie = cluster.add_bookie({.usage = 0.75, .capacity_bytes = 400'000});
  SECTION("the headers explain the live data") {
    bookie.live_bytes = 180'000;
    const results::Storage storage = cluster.poll(kStart).storage;
    CHECK(storage.disks.value().topic_bytes.at_least() == 100'000);
    CHECK(storage.disks.value().unreferenced_bytes == 0);
    CHECK(mentions(storage, "Up to 27% of the used space may be entry headers"));
  }
  SECTION("the live data exceeds one header per message") {
    bookie.live_bytes = 280'000;
    CHECK(cluster.poll(kStart).storage.disks.value().unreferenced_bytes == 100'000);
  }
  SECTION("the data was written after the last garbage collection") {
    bookie.live_bytes = 2000;
    bookie.logs.count = 9;
    bookie.logs.written_bytes = 180'000;
    bookie.logs.reclaimed_bytes = 0;
    CHECK(cluster.poll(kStart).storage.disks.value().deleted_bytes == 0);
  }
}

TEST_CASE("data written since the last garbage collection is not taken for deleted data") {
  auto cluster = storing_2500_bytes();
  cluster.ns.write_quorum = 1;
  cluster.topic.total_bytes = 80'000;
  auto& bookie = cluster.add_bookie({.usage = 0.93, .capacity_bytes = 100'000});
  bookie.live_bytes = 2000;
  bookie.logs.count = 9;
  bookie.logs.written_bytes = 80'000;
  bookie.logs.reclaimed_bytes = 0;
  const auto evaluation = cluster.poll(kStart);
  CHECK(evaluation.storage.disks.value().deleted_bytes == 0);
  for (const auto& finding : evaluation.findings) CHECK(finding.summary.find("compaction") == std::string::npos);
}

TEST_CASE("disk usage is not broken down if topics or bookie data are missing, and the reason is given") {
  auto cluster = storing_2500_bytes();
  cluster.ns.write_quorum = 2;
  auto& bookie = cluster.add_bookie({.usage = 0.1, .capacity_bytes = 100'000});
  std::string_view reason = "only part of the cluster";
  SECTION("a filter") { cluster.snapshot.filtered = true; }
  SECTION("a shard") { cluster.snapshot.shard.count = 2; }
  SECTION("no bookie") {
    cluster.snapshot.bookies.clear();
    reason = "no bookie was found";
  }
  SECTION("an unreachable bookie") {
    bookie.reachable = false;
    reason = "bookie-1:8000 could not be read";
  }
  SECTION("no disk size") {
    bookie.capacity_bytes.reset();
    reason = "to report its disk size";
  }
  SECTION("no write quorum") {
    cluster.ns.write_quorum.reset();
    reason = "write quorum of namespace acme/shop";
  }
  const auto storage = cluster.poll(kStart).storage;
  CHECK_FALSE(storage.disks);
  CHECK(storage.shared_disks.has_value() == !cluster.snapshot.covers_all_topics());
  CHECK(mentions(storage, reason));
}

// The topic has two copies of 2500 bytes. The rest of the disk is in other namespaces, and most of it was written after
// the bookie's last garbage collection.
TEST_CASE("the data of unmonitored topics counts as remainder, not as deleted data or orphan ledgers") {
  auto cluster = storing_2500_bytes();
  cluster.ns.write_quorum = 2;
  const bool is_shard = GENERATE(true, false);
  cluster.snapshot.shard.count = is_shard ? 2 : 1;
  cluster.snapshot.filtered = !is_shard;
  model::BookieView& bookie = cluster.add_bookie({.usage = 0.8, .capacity_bytes = 100'000});
  bookie.live_bytes = 30'000;
  bookie.logs.count = 9;
  bookie.logs.written_bytes = 80'000;
  bookie.logs.reclaimed_bytes = 0;
  SECTION("with a disk size") {
    const results::DiskUse disks = cluster.poll(kStart).storage.shared_disks.value();
    CHECK(disks.topic_bytes.at_least() == 10'000);
    CHECK(disks.remainder_bytes == 70'000);
    CHECK_FALSE(disks.deleted_bytes);
    CHECK_FALSE(disks.unreferenced_bytes);
  }
  SECTION("the advice gets no remainder, also without a disk size") {
    if (GENERATE(false, true)) bookie.capacity_bytes.reset();
    CHECK_FALSE(cluster.poll(kStart).storage.known_disk_use().remainder_bytes);
  }
}

// Retention keeps 2500 bytes in each partition, including the open ledger.
TEST_CASE("a partitioned topic gets one held_without_cursor finding once its partitions add up to the threshold") {
  auto cluster = storing_2500_bytes();
  cluster.ns.retention = model::Retention{.minutes = -1, .megabytes = -1};
  cluster.add_cursor({.name = "sub", .mark_delete = kCaughtUp, .consumers = 1});
  cluster.thresholds.held_min_bytes = 6000;
  CHECK(findings_of(cluster.poll_partitions(kStart, 2), "held_without_cursor").empty());
  const auto findings = findings_of(cluster.poll_partitions(kStart + kMinute, 3), "held_without_cursor");
  REQUIRE(findings.size() == 1);
  CHECK((findings[0].subject == cluster.topic.name && detail_of<std::int64_t>(findings[0], "bytes") == 7500));
  CHECK(findings[0].cause == model::FindingCause::kRetention);
}

}  // namespace storage_test
