#include <fmt/format.h>

#include "detector/constants.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::read_cache_thrash {
namespace {

// The read cache counts as thrashing only if at least this many entries per second are prefetched but never read.
// Thrashing bookies were measured at 7,500 to 25,000. The miss rate would not show the disk load, because one miss
// prefetches up to dbStorage_readAheadCacheBatchSize entries.
constexpr double kMinUnreadPerSecond = 4000;
// The read cache counts as thrashing only if clients read at most this fraction of the prefetched entries.
constexpr double kMaxUsedRatio = 0.1;

// A cumulative counter from the bookie's metrics.
struct Counter {
  std::optional<std::int64_t> total;
  // Increase of the counter since the previous poll.
  std::int64_t increase = 0;

  void update(std::int64_t value) {
    increase = counter_increase(total, value);
    total = value;
  }
};

struct ReadCacheState : RuleState {
  // Read cache counters. `fills` counts read-ahead operations, and `entries` the entries that they prefetched.
  Counter hits, misses, fills, entries;
  std::int64_t interval_ms = 0;  // time since the previous poll
  OptionalTime thrashing_since;

  auto fields() {
    return std::tie(hits.total, hits.increase, misses.total, misses.increase, fills.total, fills.increase,
                    entries.total, entries.increase, interval_ms, thrashing_since);
  }
};
constexpr StateTable<ReadCacheState> kState{"read_cache_thrash"};

double ratio(std::int64_t count, std::int64_t total) {
  return total == 0 ? 0 : static_cast<double>(count) / static_cast<double>(total);
}

double wasted_prefetches_per_second(const ReadCacheState& state) {
  return 1000 * ratio(state.entries.increase - state.hits.increase, state.interval_ms);
}

bool is_thrashing(const ReadCacheState& state) {
  const bool prefetches = state.entries.increase > state.fills.increase;
  return prefetches && wasted_prefetches_per_second(state) >= kMinUnreadPerSecond &&
         ratio(state.hits.increase, state.entries.increase) <= kMaxUsedRatio;
}

void update(const UpdateContext& c) {
  for (const auto& bookie : c.snapshot.bookies) {
    const auto& cache = bookie.read_cache;
    if (!bookie.reachable || !cache.hits || !cache.misses || !cache.fills || !cache.entries) continue;
    auto state = kState.load(c.store, bookie.name);
    state.hits.update(*cache.hits);
    state.misses.update(*cache.misses);
    state.fills.update(*cache.fills);
    state.entries.update(*cache.entries);
    state.interval_ms = c.snapshot.at_ms - state.updated_ms.value_or(c.snapshot.at_ms);
    // The counters cover the time since the previous poll.
    state.thrashing_since = is_thrashing(state) ? state.thrashing_since.or_else(state.updated_ms) : std::nullopt;
    kState.save(c.store, bookie.name, c.snapshot.at_ms, state);
  }
}

void check(const ClusterContext& c, RuleOutput& out) {
  // Report thrashing within detect.lag_window, so that it appears no later than the consumer lag that it causes.
  const auto min_duration = std::min<Duration>(std::chrono::minutes{10}, c.thresholds.lag_window);
  for (const auto& bookie : c.snapshot.bookies) {
    const auto state = kState.load(c.store, bookie.name);
    const OptionalTime since = state.thrashing_since;
    if (state.updated_ms != c.snapshot.at_ms || !is_at_or_before(since + min_duration, c.snapshot.at_ms)) continue;
    const auto hits = state.hits.increase;
    const auto misses_per_second = static_cast<double>(state.misses.increase) / ratio(state.interval_ms, 1000);
    const auto batch = ratio(state.entries.increase, state.fills.increase);
    const auto used = ratio(hits, state.fills.increase);
    auto& finding = out.add(bookie.name);
    finding.since_ms = since;
    finding.summary = fmt::format(
        "Bookie prefetches {:.0f} entries per second that are never read. "
        "On average, it prefetches {:.0f} entries after a cache miss, but clients read only {:.1f} entries.",
        wasted_prefetches_per_second(state), batch, used);
    finding.details = {{"unread_per_second", wasted_prefetches_per_second(state)},
                       {"hit_percent", kPercent * ratio(hits, hits + state.misses.increase)},
                       {"misses_per_second", misses_per_second},
                       {"entries_per_fill", batch},
                       {"reads_per_fill", used},
                       {"used_percent", kPercent * ratio(hits, state.entries.increase)}};
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kReadCacheThrash,
    .level = model::Level::kBookie,
    .severity = model::Severity::kWarning,
    .description = "A bookie evicts prefetched entries from its read cache before they are read.",
    .needs = "Ten minutes of polls, or detect.lag_window if that is shorter.",
    .remedy = "Raise dbStorage_readAheadCacheMaxSizeMb or lower dbStorage_readAheadCacheBatchSize.",
    .update = update,
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::read_cache_thrash
