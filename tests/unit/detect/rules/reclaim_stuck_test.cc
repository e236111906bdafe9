#include "unit/detect/rules/bookie_bench.h"

namespace reclaim_stuck_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("reclaim_stuck fires if a full disk of garbage is not reclaimed") {
  BookieBench full;
  CHECK(full.after(3, "reclaim_stuck").empty());
  full.free();
  CHECK(cause(full.after(1, "reclaim_pending")) == "compaction_suspended");
  CHECK(full.after(1, "reclaim_stuck").empty());
  const auto found = full.after(1, "reclaim_stuck");
  REQUIRE(found.size() == 1);
  const auto& finding = found.front();
  const std::string command = "tidemark-cleanup --url BROKER_URL --apply --compact";
  CHECK(finding.level == model::Level::kBookie);
  CHECK(finding.severity == model::Severity::kWarning);
  CHECK(finding.subject == "bookie-1:8000");
  CHECK(finding.since_ms == kStart + 3 * kRun);
  CHECK(finding.summary ==
        "Deleted data takes up about 79.9 GB of 80.0 GB in entry logs. Compaction is suspended. "
        "To free deleted data, run: " +
            command);
  CHECK(fact<std::int64_t>(finding, "live_bytes") == kGb / 10);
  CHECK(fact<std::int64_t>(finding, "stored_bytes") == 80 * kGb);
  CHECK(fact<std::int64_t>(finding, "garbage_collections") == 2);
  CHECK(fact<bool>(finding, "major_compaction_suspended") == true);
  CHECK(fact<std::string>(finding, "command") == command);
  CHECK(findings_of(full.run(), "reclaim_pending").empty());

  full.bookie().logs.reclaimed_bytes = 79 * kGb;
  full.bookie().dir_usage_ratio["_a"] = 0.13;
  full.bookie().compaction.major_suspended = full.bookie().compaction.minor_suspended = false;
  const auto freed = full.run();
  CHECK(findings_of(freed, "reclaim_stuck").empty());
  CHECK(findings_of(freed, "reclaim_pending").empty());
}

TEST_CASE("reclaim_stuck requires a full disk and suspended compaction") {
  struct Row {
    const char* why;
    void (*change)(model::BookieView&);
    bool stuck;
  };
  const std::vector<Row> rows{
      {"both compactions are suspended", [](auto&) {}, true},
      {"only minor compaction is suspended", [](auto& b) { b.compaction.major_suspended = false; }, true},
      {"no compaction is suspended",
       [](auto& b) { b.compaction.major_suspended = b.compaction.minor_suspended = false; }, false},
      {"disk is 80% full", [](auto& b) { b.dir_usage_ratio["_a"] = 0.8; }, false},
      {"disk is 80% full and read-only", [](auto& b) { b.dir_usage_ratio["_a"] = 0.8, b.status = 0; }, true},
      {"usage is below a custom suspension threshold", [](auto& b) { b.compaction.suspends_at = 0.93; }, false},
      {"isForceGCAllowWhenNoSpace is set", [](auto& b) { b.compaction = {}, b.compaction.forced_when_full = true; },
       false},
      {"half of the data is live", [](auto& b) { b.live_bytes = 41 * kGb; }, false},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    BookieBench bench;
    bench.free_but(row.change);
    CHECK(bench.after(4, "reclaim_stuck").empty() != row.stuck);
  }
}

TEST_CASE("reclaim_stuck does not fire while space is steadily reclaimed") {
  BookieBench bench;
  (void)bench.run();
  bench.free();
  for (int i = 0; i < 8; ++i) {
    const auto evaluation = bench.run();
    CHECK(findings_of(evaluation, "reclaim_stuck").empty());
    CHECK(cause(findings_of(evaluation, "reclaim_pending")) == "compaction_suspended");
    *bench.bookie().logs.reclaimed_bytes += 5 * kGb;
  }
}

TEST_CASE("reclaiming small amounts does not resolve reclaim_stuck") {
  BookieBench bench;
  (void)bench.run();
  bench.free();
  int stuck = 0;
  for (int i = 0; i < 20; ++i) {
    stuck += findings_of(bench.run(), "reclaim_stuck").empty() ? 0 : 1;
    *bench.bookie().logs.reclaimed_bytes += kGb / 100;
  }
  CHECK(stuck == 18);
}

TEST_CASE("reclaim_stuck waits one compaction interval if suspension is unknown") {
  BookieBench bench;
  bench.bookie().compaction = {};
  (void)bench.run();
  bench.free();
  CHECK(bench.after(6, "reclaim_stuck").empty());
  const auto found = bench.after(1, "reclaim_stuck");
  REQUIRE(found.size() == 1);
  CHECK_FALSE(fact<bool>(found.front(), "major_compaction_suspended"));
  CHECK(found.front().summary.find("probably suspended") != std::string::npos);
}

TEST_CASE("reclaim_stuck uses elapsed time if the GC counter is missing or constant") {
  BookieBench uncounted;
  uncounted.bookie().logs.collections.reset();
  (void)uncounted.run();
  uncounted.free();
  CHECK(uncounted.after(2, "reclaim_stuck").empty());
  CHECK(uncounted.after(1, "reclaim_stuck").size() == 1);

  BookieBench still;
  (void)still.run();
  still.free();
  const auto evaluation = [&] {
    const auto result = still.run();
    --*still.bookie().logs.collections;
    return result;
  };
  for (int i = 0; i < 8; ++i) CHECK(findings_of(evaluation(), "reclaim_stuck").empty());
  CHECK(findings_of(evaluation(), "reclaim_stuck").size() == 1);
}

TEST_CASE("a bookie restart resets the reclaim_stuck timer") {
  BookieBench bench;
  (void)bench.run();
  bench.free();
  CHECK(bench.after(2, "reclaim_stuck").empty());
  bench.bookie().live_bytes.reset();
  bench.bookie().logs = {};
  bench.bookie().logs.reclaimed_bytes = 0;
  bench.bookie().logs.collections = 0;
  CHECK(bench.after(2, "reclaim_stuck").empty());
  bench.free();
  CHECK(bench.after(2, "reclaim_stuck").empty());
  CHECK(bench.after(1, "reclaim_stuck").size() == 1);
  bench.bookie().reachable = false;
  CHECK(findings_of(bench.bench.poll(bench.now), "reclaim_stuck").size() == 1);
}

TEST_CASE("the reclaim_stuck timer pauses while a bookie is unreachable") {
  for (const auto reclaimed : {std::int64_t{0}, 79 * kGb}) {
    INFO(reclaimed);
    BookieBench bench;
    bench.free_but([](auto&) {});
    CHECK(bench.after(1, "reclaim_stuck").empty());
    bench.bookie().reachable = false;
    for (int i = 0; i < 12; ++i, bench.now += kRun) {
      CHECK(findings_of(bench.bench.poll(bench.now), "reclaim_stuck").empty());
    }
    bench.bookie().reachable = true;
    bench.bookie().logs.reclaimed_bytes = reclaimed;
    CHECK(bench.after(1, "reclaim_stuck").empty() == (reclaimed != 0));
  }
}

TEST_CASE("a reported entry log size replaces the estimate") {
  BookieBench bench;
  bench.free();
  bench.bookie().logs.total_bytes = 90 * kGb;
  const auto found = bench.after(1, "reclaim_stuck");
  REQUIRE(found.size() == 1);
  CHECK(fact<std::int64_t>(found.front(), "stored_bytes") == 90 * kGb);
  CHECK(fact<bool>(found.front(), "estimated") == false);
}

TEST_CASE("a reclaim_stuck finding from the first poll lasts until the bookie reclaims space") {
  BookieBench bench;
  bench.free();
  bench.bookie().logs.total_bytes = 90 * kGb;
  for (int i = 0; i < 3; ++i) CHECK(bench.after(1, "reclaim_stuck").size() == 1);
  bench.bookie().logs.total_bytes = 70 * kGb;
  bench.bookie().logs.reclaimed_bytes = 20 * kGb;
  CHECK(bench.after(1, "reclaim_stuck").empty());
}

}  // namespace reclaim_stuck_test
