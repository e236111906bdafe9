#include <cmath>

#include "unit/detect/rules/topic_bench.h"

namespace read_cache_thrash_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// The increase of the read cache counters in one minute.
struct Minute {
  std::int64_t hits = 0;
  std::int64_t misses = 0;
  std::int64_t fills = 0;
  std::int64_t entries = 0;
};

constexpr Minute kThrash{3'000, 60'000, 60'000, 6'000'000};  // each miss prefetches 100 entries, and few are read
constexpr Minute kIdle{};

struct CacheBench {
  TopicBench bench;
  TimeMs now = kStart;

  CacheBench() {
    model::BookieView view;
    view.name = "bookie-1:8000";
    view.reachable = true;
    view.status = 1;
    view.read_cache = {1'000'000, 1'000, 1'000, 100'000};
    bench.snapshot.bookies = {view};
    (void)poll();
  }

  model::BookieView& bookie() { return bench.snapshot.bookies.at(0); }

  std::vector<model::Finding> poll() {
    auto found = findings_of(bench.poll(now), "read_cache_thrash");
    now += kMinute;
    return found;
  }

  std::vector<model::Finding> pass(const Minute& minute, int minutes) {
    std::vector<model::Finding> found;
    for (int i = 0; i < minutes; ++i) {
      auto& cache = bookie().read_cache;
      *cache.hits += minute.hits;
      *cache.misses += minute.misses;
      *cache.fills += minute.fills;
      *cache.entries += minute.entries;
      found = poll();
    }
    return found;
  }
};

}  // namespace

TEST_CASE("read_cache_thrash fires after ten minutes of wasted prefetching") {
  CacheBench bench;
  CHECK(bench.pass(kThrash, 9).empty());
  const auto found = bench.pass(kThrash, 1);
  REQUIRE(found.size() == 1);
  const auto& finding = found.front();
  CHECK(finding.level == model::Level::kBookie);
  CHECK(finding.severity == model::Severity::kWarning);
  CHECK(finding.subject == "bookie-1:8000");
  CHECK(finding.since_ms == kStart);
  CHECK(finding.summary ==
        "Bookie prefetches 99950 entries per second that are never read. "
        "An average cache miss prefetches 100 entries, of which 0.1 are read.");
  CHECK(std::abs(fact<double>(finding, "reads_per_fill").value_or(0) - 0.05) < 1e-9);
  CHECK(std::abs(fact<double>(finding, "hit_percent").value_or(0) - 100.0 / 21) < 1e-9);
  CHECK(bench.pass(kIdle, 1).empty());
  CHECK(bench.pass(kThrash, 9).empty());
}

TEST_CASE("read_cache_thrash depends on neither the miss rate nor the hit ratio") {
  CHECK(CacheBench().pass({480, 960, 960, 960'000}, 10).size() == 1);
  CHECK(CacheBench().pass({2'760, 780, 780, 780'000}, 10).size() == 1);
}

TEST_CASE("read_cache_thrash ignores effective and idle caches") {
  struct Row {
    const char* why;
    Minute minute;
  };
  const std::vector<Row> rows{
      {"consumers that catch up read nearly all of each batch", {5'940'000, 60'000, 60'000, 6'000'000}},
      {"half of each batch is enough", {3'000'000, 60'000, 60'000, 6'000'000}},
      {"only tailing reads", {0, 0, 0, 0}},
      {"few unread entries", {0, 2'000, 2'000, 200'000}},
      {"prefetching is disabled", {0, 600'000, 600'000, 600'000}},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    CacheBench bench;
    CHECK(bench.pass(row.minute, 20).empty());
  }
}

TEST_CASE("read_cache_thrash handles bookie restarts, outages and missing metrics") {
  CacheBench restarted;
  CHECK(restarted.pass(kThrash, 9).empty());
  restarted.bookie().read_cache = {0, 0, 0, 0};
  CHECK(restarted.pass(kIdle, 1).empty());
  CHECK(restarted.pass(kThrash, 9).empty());
  CHECK(restarted.pass(kThrash, 1).size() == 1);

  CacheBench silent;
  CHECK(silent.pass(kThrash, 12).size() == 1);
  silent.bookie().reachable = false;
  CHECK(silent.pass(kIdle, 1).empty());
  silent.bookie().reachable = true;
  CHECK(silent.pass({6'000, 120'000, 120'000, 12'000'000}, 1).size() == 1);

  CacheBench other;
  other.bookie().read_cache = {};
  CHECK(other.poll().empty());
}

}  // namespace read_cache_thrash_test
