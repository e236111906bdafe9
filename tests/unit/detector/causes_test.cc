// The cause of each byte. The default topic stores 60 GB in ledgers of 0.5 GB, and gains 3 GB per day. All of it is the
// backlog of the leaked subscription 'crm-sync'.
#include <cstdint>
#include <map>
#include <string_view>

#include "model/cause.h"
#include "model/finding.h"
#include "model/results/storage.h"
#include "support/catch.h"
#include "support/evaluate.h"
#include "unit/detector/forecast/test_cluster.h"
#include "unit/detector/rules/full_bookie.h"

namespace causes_test {

using namespace tidemark;
using forecast_test::LeakingCluster;
using forecast_test::retention;
using model::Cause;
using testing::Evaluated;
using testing::kGb;
using Gigabytes = std::map<Cause, double>;

namespace {

// Returns the stored data by cause, in gigabytes. Checks that every sum of causes has each byte once.
Gigabytes stored_gb(const LeakingCluster& cluster, const Evaluated& evaluation) {
  const results::Storage& storage = evaluation.storage;
  std::int64_t topic_bytes = 0;
  for (const auto& topic : cluster.snapshot.topics) topic_bytes += topic->total_bytes.value();
  CHECK(storage.stored.total() == topic_bytes);
  for (const auto* shares : {&storage.namespaces, &storage.owners, &storage.largest_topics}) {
    results::StoredBytes sum;
    for (const results::StorageShare& share : *shares) sum += share.stored;
    CHECK(sum.by_cause == storage.stored.by_cause);
  }
  Gigabytes causes;
  for (const model::CauseDescriptor& row : model::kCauses) {
    if (row.cause == Cause::kDeleted) break;
    CHECK(storage.stored[row.cause] >= 0);
    if (storage.stored[row.cause] != 0) causes[row.cause] = static_cast<double>(storage.stored[row.cause]) / kGb;
  }
  return causes;
}

Gigabytes scan_gb(LeakingCluster& cluster) { return stored_gb(cluster, cluster.scan()); }

std::int64_t held_bytes(const model::CursorVerdict& cursor) { return cursor.held.value_or(model::HeldBytes{}).bytes; }

// Adds up the rows of the space outside topics by their part of results::DiskUse.
std::map<std::string_view, std::int64_t> outside_parts(const results::Storage& storage) {
  std::map<std::string_view, std::int64_t> parts;
  for (const results::OutsideBytes& row : storage.outside_topics)
    parts[descriptor_of(row.cause).size_name] += row.disk_bytes;
  return parts;
}

}  // namespace

TEST_CASE("the backlog that retention would keep after a removal belongs to retention") {
  LeakingCluster cluster;
  Gigabytes expected;
  SECTION("no retention") { expected = {{Cause::kLeak, 60}}; }
  SECTION("retention keeps a part") {
    cluster.topics[0].set_policies = retention({.days = 5});
    expected = {{Cause::kLeak, 44.5}, {Cause::kRetainedBacklog, 15.5}};  // a ledger closed exactly five days ago
  }
  SECTION("a time limit keeps all") {
    cluster.topics[0].set_policies = retention({.days = 30});
    expected = {{Cause::kRetainedBacklog, 60}};
  }
  SECTION("retention is unlimited") {
    cluster.topics[0].set_policies = forecast_test::unlimited_retention();
    expected = {{Cause::kRetainedBacklog, 60}};
  }
  const Evaluated evaluation = cluster.scan();
  CHECK(stored_gb(cluster, evaluation) == expected);
  const model::CursorVerdict& leak = evaluation.cursors.at(0);
  CHECK(leak.cause == Cause::kLeak);
  CHECK(held_bytes(leak) == evaluation.storage.stored[Cause::kLeak]);
  CHECK(held_bytes(leak) == leak.reclaimable_bytes);
}

TEST_CASE("a stuck cursor behind a leak keeps its share of the backlog") {
  LeakingCluster cluster;
  const auto add_ack_hole = [](model::CursorView& cursor) {
    const std::int64_t ledger = cursor.mark_delete.value().ledger_id;
    cursor.consumers = 1;
    cursor.acked = {{.after = {ledger, 9}, .through = {ledger, 99}}};
  };
  cluster.topics[0].other_cursors = {{.name = "billing", .backlog_days = 4, .edit = add_ack_hole}};
  Gigabytes expected{{Cause::kLeak, 48}, {Cause::kUnacknowledged, 12}};
  if (GENERATE(false, true)) {
    cluster.topics[0].set_policies = retention({.days = 1});
    expected = {{Cause::kLeak, 48}, {Cause::kUnacknowledged, 8.5}, {Cause::kRetainedBacklog, 3.5}};
  }
  cluster.scan();
  const Evaluated evaluation = cluster.scan(1.0 / 24);
  const model::CursorVerdict& stuck = evaluation.cursors.at(1);
  REQUIRE(stuck.state == model::State::kAckHole);
  CHECK(stored_gb(cluster, evaluation) == expected);
  CHECK(held_bytes(stuck) == evaluation.storage.stored[Cause::kUnacknowledged]);
}

TEST_CASE("a leak does not hold the backlog that a subscription with a consumer needs too") {
  LeakingCluster cluster;
  const auto consume = [](model::CursorView& cursor) { cursor.consumers = 1; };
  cluster.topics[0].other_cursors = {{.name = "billing", .backlog_days = 4, .edit = consume}};
  const Gigabytes causes = scan_gb(cluster);
  CHECK(causes.at(Cause::kLeak) == 48);
  CHECK(causes.size() == 2);
}

TEST_CASE("the totals give the backlog of all partitions the cause of their subscription") {
  LeakingCluster cluster;
  cluster.topics = {{.name = "orders-partition-0"}, {.name = "orders-partition-1"}};
  Gigabytes expected;
  Cause on_second_partition = Cause::kLeak;
  SECTION("both partitions leak") { expected = {{Cause::kLeak, 120}}; }
  SECTION("one partition has only a young backlog, which a plan removes too") {
    cluster.topics[1].stored_days = 2;
    cluster.topics[1].backlog_days = 2;
    on_second_partition = Cause::kIdle;
    expected = {{Cause::kLeak, 66}};
  }
  SECTION("one partition has a consumer") {
    cluster.topics[1].stored_days = 0;
    cluster.topics[1].backlog_days = 0;
    cluster.topics[1].consumed_share = 1;
    on_second_partition = Cause::kActiveBacklog;
    expected = {{Cause::kPartlyConsumed, 60}};
  }
  const Evaluated evaluation = cluster.scan();
  CHECK(evaluation.cursors.at(0).cause == Cause::kLeak);
  CHECK(evaluation.cursors.at(1).cause == on_second_partition);
  CHECK(stored_gb(cluster, evaluation) == expected);
}

TEST_CASE("the causes add up to the stored bytes for any backlogs and retention") {
  LeakingCluster cluster;
  const std::int64_t retention_days = GENERATE(0, 3, 12, 40);
  cluster.topics[0].set_policies = retention({.days = retention_days});
  cluster.topics[0].backlog_days = GENERATE(1.0, 10.0, 20.0);
  const int consumers = GENERATE(0, 1);
  cluster.topics[0].other_cursors = {{.name = "billing",
                                      .backlog_days = GENERATE(0.0, 5.0, 15.0),
                                      .edit = [=](model::CursorView& cursor) { cursor.consumers = consumers; }}};
  cluster.topics.push_back(cluster.topics[0]);
  cluster.topics[0].name = "orders-partition-0";
  cluster.topics[1].name = "orders-partition-1";
  cluster.topics[1].backlog_days = 10;
  CHECK_FALSE(scan_gb(cluster).empty());
}

// Each disk has 60 GB of topic data, and is 86 GB full.
TEST_CASE("the rows of the space outside topics add up to the parts of the used space") {
  LeakingCluster cluster;
  Cause cause = Cause::kOtherFiles;
  const auto report_entry_logs = [&](std::int64_t live_gb, std::int64_t total_gb) {
    for (model::BookieView& bookie : cluster.snapshot.bookies) {
      bookie.live_bytes = live_gb * kGb;
      bookie.logs.total_bytes = total_gb * kGb;
    }
  };
  SECTION("the bookies report no entry logs") {}
  SECTION("deleted data") {
    report_entry_logs(60, 80);
    cause = Cause::kDeleted;
  }
  SECTION("deleted data, and one bookie has suspended compaction") {
    report_entry_logs(60, 80);
    cluster.snapshot.bookies[0].compaction.major_suspended = true;
    cause = Cause::kDeleted;
  }
  SECTION("deleted data and ledgers of no topic") {
    report_entry_logs(80, 84);
    cause = Cause::kUnreferenced;
  }
  const Evaluated evaluation = cluster.scan();
  const results::DiskUse disks = evaluation.storage.disks.value();
  auto parts = outside_parts(evaluation.storage);
  CHECK(parts["deleted"] == disks.deleted_bytes.value_or(0));
  CHECK(parts["unreferenced"] == disks.unreferenced_bytes.value_or(0));
  CHECK(parts["remainder"] == disks.remainder_bytes);
  CHECK(disks.topic_bytes.at_least().value() + parts["deleted"] + parts["unreferenced"] + parts["remainder"] ==
        disks.used_bytes);
  CHECK(parts[descriptor_of(cause).size_name] > 39 * kGb);
}

}  // namespace causes_test
