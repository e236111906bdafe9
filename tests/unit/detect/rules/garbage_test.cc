#include "detect/rules/bookie/garbage.h"

#include "unit/detect/rules/bookie_bench.h"

namespace garbage_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// A BookKeeper 4.17 bookie that has never restarted. It uses 92 GB, of which 89 GB are in closed entry logs and 2 GB
// are live.
void fill_with_deleted_data(model::BookieView& bookie) {
  bookie.live_bytes = 2 * kGb;
  bookie.logs.count = 89;
  bookie.logs.written_bytes = 100 * kGb;
  bookie.logs.reclaimed_bytes = 10 * kGb;
  bookie.compaction.max_log_bytes = kGb;
}

void restart(model::BookieView& bookie) { bookie.logs.written_bytes = bookie.logs.reclaimed_bytes = 0; }

}  // namespace

TEST_CASE("one poll tells deleted data from other uses of a full disk") {
  struct Row {
    const char* why;
    void (*change)(model::BookieView&);
    std::int64_t deleted_gb;  // -1 if unknown
    bool stuck;
    std::string hint;  // how the sentence about compaction starts; empty for none
  };
  const std::string certain = " Most of the used space is deleted data";
  const std::string possible = " Live data was only 2.0 GB";
  const std::vector<Row> rows{
      {"deleted data", [](auto&) {}, 87, true, certain},
      {"deleted data on 4.18", [](auto& b) { restart(b), b.logs.total_bytes = 80 * kGb; }, 78, true, certain},
      {"compaction is not suspended",
       [](auto& b) { b.compaction.major_suspended = b.compaction.minor_suspended = false; }, 87, false, certain},
      {"live data", [](auto& b) { b.live_bytes = 89 * kGb; }, 0, false, ""},
      {"other files", [](auto& b) { b.logs.count = 3, b.logs.written_bytes = 14 * kGb; }, 1, false, ""},
      {"other files on 4.18", [](auto& b) { b.logs.total_bytes = 12 * kGb; }, 10, false, ""},
      {"other files and many small entry logs", [](auto& b) { b.logs.written_bytes = 12 * kGb; }, 0, false, possible},
      {"data written since the last garbage collection", [](auto& b) { b.logs.count = 2; }, 0, false, ""},
      {"no garbage collection yet", [](auto& b) { b.live_bytes.reset(), b.logs.count = 0; }, -1, false, ""},
      {"restarted on a full disk", restart, -1, false, possible},
      {"restarted with space left", [](auto& b) { restart(b), b.dir_usage_ratio["_a"] = 0.5, b.logs.count = 45; }, 43,
       false, ""},
      {"restarted with many small entry logs", [](auto& b) { restart(b), b.dir_usage_ratio["_a"] = 0.5; }, -1, false,
       ""},
      {"the disk size is unknown", [](auto& b) { b.capacity_bytes.reset(); }, 87, false, ""},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    BookieBench bench;
    fill_with_deleted_data(bench.bookie());
    row.change(bench.bookie());
    CHECK(bench.after(1, "reclaim_stuck").empty() != row.stuck);
    const auto& store = bench.bench.history.series();
    const auto deleted = detect::deleted_bytes_of(bench.bookie(), store);
    CHECK((deleted ? deleted->bytes : -kGb) == row.deleted_gb * kGb);
    if (deleted) CHECK(deleted->estimated != bench.bookie().logs.total_bytes.has_value());
    const history::History history;
    const auto hint = detect::compaction_hint(bench.bookie(), {{}, {}, history, store, {}});
    CHECK((row.hint.empty() ? hint : hint.substr(0, row.hint.size())) == row.hint);
  }
}

TEST_CASE("findings about a full disk name compaction, and one gives the command") {
  const bool read_only = GENERATE(true, false);
  const bool suspended = GENERATE(true, false);
  BookieBench bench;
  fill_with_deleted_data(bench.bookie());
  bench.bookie().status = read_only ? 0 : 1;
  bench.bookie().compaction.major_suspended = bench.bookie().compaction.minor_suspended = suspended;
  const auto evaluation = bench.run();
  CHECK(findings_of(evaluation, read_only ? "bookie_read_only" : "disk_full_forecast")
            .at(0)
            .summary.ends_with("awaits compaction."));
  CHECK(findings_of(evaluation, suspended ? "reclaim_stuck" : "reclaim_pending")
            .at(0)
            .summary.ends_with("--apply --compact"));
}

}  // namespace garbage_test
