// Tests bookie restarts, replacement and compaction. Disk growth is tested in world_test.cc.
#include "sim/broker/bookies.h"

#include "support/catch.h"

namespace bookies_test {

using namespace tidemark;
using namespace tidemark::sim;

namespace {

constexpr TimeMs kStart = 1'700'000'000'000;
constexpr TimeMs kMinute = 60'000;
constexpr TimeMs kHour = 60 * kMinute;

SimBookie make_bookie() {
  BookieOptions options;
  options.capacity_bytes = 1'000'000;
  BookieSettings settings;
  settings.overhead_disk_share = 0;
  return {"b:8000", options, settings, kStart};
}

void collect_until(SimBookie& bookie, TimeMs from, TimeMs until) {
  for (auto at = from + 15 * kMinute; at <= until; at += 15 * kMinute) bookie.run_background_work(at);
}

}  // namespace

TEST_CASE("suspended compaction keeps garbage in entry logs that contain live data") {
  for (const bool suspended : {false, true}) {
    auto bookie = make_bookie();
    bookie.suspend_compaction(suspended);
    bookie.add(/*written=*/600'000, /*deleted=*/0, /*entries=*/10);
    bookie.add(/*written=*/0, /*deleted=*/400'000, /*entries=*/0);
    collect_until(bookie, kStart, kStart + 48 * kHour);
    CHECK(bookie.used_bytes() == (suspended ? 400'000 : 200'000));
    CHECK(bookie.active_bytes() == 200'000);
  }
}

TEST_CASE("a restarted bookie reports no active bytes until its first garbage collection") {
  auto bookie = make_bookie();
  bookie.add(/*written=*/600'000, /*deleted=*/0, /*entries=*/10);
  collect_until(bookie, kStart, kStart + 2 * kHour);
  REQUIRE(bookie.active_bytes() == 600'000);
  bookie.restart(kStart + 2 * kHour);
  CHECK(bookie.active_bytes() == 0);
  CHECK(bookie.used_bytes() == 600'000);
  collect_until(bookie, kStart + 2 * kHour, kStart + 3 * kHour);
  CHECK(bookie.active_bytes() == 600'000);
}

TEST_CASE("a replacement bookie recovers all ledgers except those deleted in the meantime") {
  auto bookie = make_bookie();
  bookie.add(/*written=*/600'000, /*deleted=*/0, /*entries=*/10);
  bookie.replace("other:8000", kStart);
  CHECK(bookie.address() == "other:8000");
  CHECK(bookie.used_bytes() == 0);
  collect_until(bookie, kStart, kStart + 12 * kHour);  // Autorecovery copies half a disk per day.
  CHECK(bookie.recovered_bytes() > 240'000);
  CHECK(bookie.recovered_bytes() < 260'000);
  bookie.add(/*written=*/0, /*deleted=*/300'000, /*entries=*/0);
  collect_until(bookie, kStart + 12 * kHour, kStart + 96 * kHour);
  CHECK(bookie.used_bytes() > 290'000);
  CHECK(bookie.used_bytes() < 310'000);
  const auto text = bookie.metrics(kStart + 96 * kHour, /*ledgers=*/1, /*ledgers_deleted=*/0);
  CHECK(text.find("bookie_BOOKIE_RECOVERY_ADD_ENTRY_count{success=\"true\"} 0") == std::string::npos);
}

TEST_CASE("a full disk with live data in every entry log frees space only after forced compaction") {
  BookieOptions options;
  options.capacity_bytes = 1'000'000;
  options.all_entry_logs_have_live_data = true;
  BookieSettings settings;
  settings.overhead_disk_share = 0;
  SimBookie bookie("b:8000", options, settings, kStart);
  bookie.add(/*written=*/960'000, /*deleted=*/0, /*entries=*/10);
  collect_until(bookie, kStart, kStart + kHour);
  REQUIRE_FALSE(bookie.writable());
  CHECK(bookie.compaction_suspension_response().find(R"("isMajorGcSuspended" : "true")") != std::string::npos);
  bookie.add(/*written=*/0, /*deleted=*/900'000, /*entries=*/0);
  collect_until(bookie, kStart + kHour, kStart + 30 * kHour);
  CHECK(bookie.used_bytes() == 960'000);
  bookie.force_compaction();
  collect_until(bookie, kStart + 30 * kHour, kStart + 31 * kHour);
  CHECK(bookie.used_bytes() == 60'000);
  CHECK(bookie.writable());
  CHECK(bookie.compaction_suspension_response().find("true") == std::string::npos);
}

TEST_CASE("an unregistered bookie reports status -1 and is not writable") {
  auto bookie = make_bookie();
  bookie.set_registered(false);
  CHECK_FALSE(bookie.writable());
  CHECK(bookie.metrics(kStart + kHour, /*ledgers=*/1, /*ledgers_deleted=*/0).find("bookie_SERVER_STATUS -1\n") !=
        std::string::npos);
  bookie.set_registered(true);
  CHECK(bookie.writable());
}

TEST_CASE("backlog reads count as cache misses and read-ahead batches") {
  auto bookie = make_bookie();
  bookie.simulate_backlog_reads(/*fills_per_second=*/10, /*hits_per_fill=*/3);
  bookie.run_background_work(kStart + kMinute);
  const auto text = bookie.metrics(kStart + kMinute, /*ledgers=*/1, /*ledgers_deleted=*/0);
  CHECK(text.find("bookie_read_cache_misses{indexDir=\"/pulsar/data/bookkeeper/ledgers/current\",ledgerDir=\"/pulsar/"
                  "data/bookkeeper/ledgers/current\"} 600\n") != std::string::npos);
  CHECK(text.find("bookie_readahead_batch_count_count{success=\"true\"} 600\n") != std::string::npos);
}

}  // namespace bookies_test
