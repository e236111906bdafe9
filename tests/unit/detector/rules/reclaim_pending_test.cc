#include "unit/detector/rules/full_bookie.h"

namespace reclaim_pending_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("reclaim_pending reports why a bookie has not yet freed its deleted data") {
  struct Row {
    const char* why;
    void (*change)(model::BookieView&);
    const char* pending;  // expected cause; empty for no finding
  };
  const std::vector<Row> rows{
      {"most data is live", [](auto& b) { b.live_bytes = 41 * kGb, b.compaction = {}; }, ""},
      {"most data is live, but compaction is suspended", [](auto& b) { b.live_bytes = 41 * kGb; },
       "compaction_suspended"},
      {"the disk is not full: its logs wait for compaction",
       [](auto& b) {
         b.dir_usage_ratio["_a"] = 0.8;
         b.compaction.major_suspended = b.compaction.minor_suspended = false;
       },
       "garbage"},
      {"compaction is not suspended",
       [](auto& b) { b.compaction.major_suspended = b.compaction.minor_suspended = false; }, "garbage"},
      {"isForceGCAllowWhenNoSpace is set",
       [](auto& b) {
         b.compaction = {};
         b.compaction.forced_when_full = true;
       },
       "garbage"},
      {"its compaction is suspended, and its disk is not full any more", [](auto& b) { b.dir_usage_ratio["_a"] = 0.8; },
       "compaction_suspended"},
      {"usage is below a custom suspension threshold", [](auto& b) { b.compaction.suspension_usage_ratio = 0.93; },
       "compaction_suspended"},
      {"garbage is a small part of the disk", [](auto& b) { b.capacity_bytes = 2000 * kGb, b.compaction = {}; }, ""},
      {"live bytes are unknown", [](auto& b) { b.live_bytes.reset(), b.compaction = {}; }, ""},
      {"reclaimed bytes are unknown", [](auto& b) { b.logs.reclaimed_bytes.reset(), b.compaction = {}; }, ""},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    FullBookie cluster;
    cluster.delete_data_and(row.change);
    cluster.findings_after_polls(3, "reclaim_pending");
    CHECK(cause(cluster.findings_after_polls(1, "reclaim_pending")) == row.pending);
  }
}

TEST_CASE("reclaim_pending does not fire if disk usage drops together with the live data") {
  FullBookie cluster;
  cluster.next_poll();
  cluster.delete_data();
  cluster.bookie().dir_usage_ratio["_a"] = 0.0010;
  cluster.bookie().compaction = {};
  const auto evaluation = cluster.next_poll();
  CHECK(findings_of(evaluation, "reclaim_pending").empty());
}

TEST_CASE("a ledger directory that disappears from the metrics does not lower the estimate of deleted data") {
  FullBookie cluster;
  cluster.bookie().dir_usage_ratio["_b"] = 0.1;
  cluster.next_poll();
  cluster.delete_data();
  cluster.bookie().dir_usage_ratio.erase("_a");
  const auto found = cluster.findings_after_polls(1, "reclaim_pending");
  REQUIRE(found.size() == 1);
  CHECK(detail_of<std::int64_t>(found[0], "stored_bytes") == 80 * kGb);
}

}  // namespace reclaim_pending_test
