#include <cmath>

#include "unit/builders/cluster_builder.h"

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

constexpr Minute kThrash{.hits = 3'000,
                         .misses = 60'000,
                         .fills = 60'000,
                         .entries = 6'000'000};  // each miss prefetches 100 entries, and few are read
constexpr Minute kIdle{};

struct BookieWithReadCache : ClusterBuilder {
  TimeMs now = kStart;

  BookieWithReadCache() {
    add_bookie({.status = kWritable}).read_cache = {
        .hits = 1'000'000, .misses = 1'000, .fills = 1'000, .entries = 100'000};
    next_findings();
  }

  model::BookieView& bookie() { return snapshot.bookies.at(0); }

  std::vector<model::Finding> next_findings() {
    auto found = findings_of(poll(now), "read_cache_thrash");
    now += kMinute;
    return found;
  }

  std::vector<model::Finding> findings_after(const Minute& minute, int minutes) {
    std::vector<model::Finding> found;
    for (int i = 0; i < minutes; ++i) {
      auto& cache = bookie().read_cache;
      *cache.hits += minute.hits;
      *cache.misses += minute.misses;
      *cache.fills += minute.fills;
      *cache.entries += minute.entries;
      found = next_findings();
    }
    return found;
  }
};

}  // namespace

TEST_CASE("read_cache_thrash fires after ten minutes of wasted prefetching") {
  BookieWithReadCache cluster;
  CHECK(cluster.findings_after(kThrash, /*minutes=*/9).empty());
  const auto found = cluster.findings_after(kThrash, /*minutes=*/1);
  REQUIRE(found.size() == 1);
  const auto& finding = found.front();
  CHECK(finding.level == model::Level::kBookie);
  CHECK(finding.severity == model::Severity::kWarning);
  CHECK(finding.subject == "bookie-1:8000");
  CHECK(finding.since_ms == kStart);
  CHECK(finding.summary ==
        "Bookie prefetches 99950 entries per second that are never read. "
        "On average, it prefetches 100 entries after a cache miss, but clients read only 0.1 entries.");
  CHECK(std::abs(detail_of<double>(finding, "reads_per_fill").value_or(0) - 0.05) < 1e-9);
  CHECK(std::abs(detail_of<double>(finding, "hit_percent").value_or(0) - 100.0 / 21) < 1e-9);
  CHECK(cluster.findings_after(kIdle, /*minutes=*/1).empty());
  CHECK(cluster.findings_after(kThrash, /*minutes=*/9).empty());
}

TEST_CASE("read_cache_thrash fires for unread prefetched entries even with few misses or a high hit ratio") {
  CHECK(BookieWithReadCache()
            .findings_after({.hits = 480, .misses = 960, .fills = 960, .entries = 960'000}, /*minutes=*/10)
            .size() == 1);
  CHECK(BookieWithReadCache()
            .findings_after({.hits = 2'760, .misses = 780, .fills = 780, .entries = 780'000}, /*minutes=*/10)
            .size() == 1);
}

TEST_CASE("read_cache_thrash ignores effective and idle caches") {
  struct Row {
    const char* why;
    Minute minute;
  };
  const std::vector<Row> rows{
      {"consumers that catch up read nearly all of each batch",
       {.hits = 5'940'000, .misses = 60'000, .fills = 60'000, .entries = 6'000'000}},
      {"half of each batch is enough", {.hits = 3'000'000, .misses = 60'000, .fills = 60'000, .entries = 6'000'000}},
      {"only tailing reads", {.hits = 0, .misses = 0, .fills = 0, .entries = 0}},
      {"few unread entries", {.hits = 0, .misses = 2'000, .fills = 2'000, .entries = 200'000}},
      {"prefetching is disabled", {.hits = 0, .misses = 600'000, .fills = 600'000, .entries = 600'000}},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    BookieWithReadCache cluster;
    CHECK(cluster.findings_after(row.minute, /*minutes=*/20).empty());
  }
}

TEST_CASE("read_cache_thrash handles bookie restarts, outages and missing metrics") {
  BookieWithReadCache restarted;
  CHECK(restarted.findings_after(kThrash, /*minutes=*/9).empty());
  restarted.bookie().read_cache = {.hits = 0, .misses = 0, .fills = 0, .entries = 0};
  CHECK(restarted.findings_after(kIdle, /*minutes=*/1).empty());
  CHECK(restarted.findings_after(kThrash, /*minutes=*/9).empty());
  CHECK(restarted.findings_after(kThrash, /*minutes=*/1).size() == 1);

  BookieWithReadCache silent;
  CHECK(silent.findings_after(kThrash, /*minutes=*/12).size() == 1);
  silent.bookie().reachable = false;
  CHECK(silent.findings_after(kIdle, /*minutes=*/1).empty());
  silent.bookie().reachable = true;
  CHECK(
      silent.findings_after({.hits = 6'000, .misses = 120'000, .fills = 120'000, .entries = 12'000'000}, /*minutes=*/1)
          .size() == 1);

  BookieWithReadCache other;
  other.bookie().read_cache = {};
  CHECK(other.next_findings().empty());
}

}  // namespace read_cache_thrash_test
