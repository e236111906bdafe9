#include "detect/rules/bookie/garbage.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "base/rounded.h"
#include "base/units.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/disks.h"

namespace tidemark::detect {
namespace {

constexpr double kDefaultSuspendsAt = 0.90;         // default of BookKeeper's diskUsageWarnThreshold
constexpr Duration kTwoGcRuns{30LL * 60000};        // Pulsar runs bookie garbage collection every 15 minutes by default
constexpr Duration kMinorCompaction{90LL * 60000};  // default minor compaction interval plus garbage collection
// Maximum time to wait for bookie garbage collection before reporting unreclaimed space.
constexpr Duration kMaxWait{2LL * 3600000};

double suspends_at(const model::BookieView& bookie) {
  return std::min(bookie.compaction.suspends_at.value_or(kDefaultSuspendsAt), usage_limit_of(bookie));
}

bool is_nearly_full(const model::BookieView& bookie) {
  return bookie.status == kReadOnly || usage_of(bookie).value_or(0) >= suspends_at(bookie);
}

// Returns the used space of the ledger disks as of the bookie's last response.
std::optional<double> used_bytes_of(const model::BookieView& bookie) {
  if (!bookie.capacity_bytes || bookie.dir_usage_ratio.empty()) return std::nullopt;
  double sum = 0;
  for (const auto& [dir, ratio] : bookie.dir_usage_ratio) sum += ratio;
  return sum / static_cast<double>(bookie.dir_usage_ratio.size()) * static_cast<double>(*bookie.capacity_bytes);
}

bool is_most_of_used_space(const model::BookieView& bookie, double bytes) {
  const auto used = used_bytes_of(bookie);
  return used && 2 * bytes >= *used;
}

// Returns the size that the closed entry logs have if all of them are full.
double max_logs_bytes(const model::BookieView& bookie) {
  constexpr std::int64_t kDefaultLogBytes = 1LL << 30;  // default of BookKeeper's logSizeLimit
  return static_cast<double>(bookie.logs.count.value_or(0)) *
         static_cast<double>(bookie.compaction.max_log_bytes.value_or(kDefaultLogBytes));
}

// Estimates the size of the closed entry logs from one sample. The used disk space is only an upper bound, because it
// includes indexes, other files and the data written since the last garbage collection.
std::optional<std::int64_t> estimate_logs_bytes(const model::BookieView& bookie, std::int64_t live_bytes) {
  const auto& logs = bookie.logs;
  if (!logs.count || !logs.written_bytes || !logs.reclaimed_bytes) return std::nullopt;
  const auto used = used_bytes_of(bookie);
  const auto max = max_logs_bytes(bookie);
  // The counters start at zero after a restart, so use them only if they account for the live data. The margin allows
  // for entry headers, which they leave out.
  const auto kept = static_cast<double>(*logs.written_bytes - *logs.reclaimed_bytes);
  if (kept >= 0.9 * static_cast<double>(live_bytes)) {
    const auto closed = static_cast<double>(*logs.count);
    const auto open = static_cast<double>(std::max<std::size_t>(1, bookie.dir_usage_ratio.size()));
    return rounded(std::min({kept * closed / (closed + open), max, used.value_or(max)}));
  }
  // Otherwise assume full entry logs if that agrees with the used space. A nearly full bookie closes its logs early.
  if (!is_nearly_full(bookie) && is_most_of_used_space(bookie, max) && max <= *used) return rounded(max);
  return std::nullopt;
}

// Unlike a plain request to the bookie, this checks the free space first. On BookKeeper 4.17.2, a compaction that ran
// out of space damaged an entry log.
constexpr const char* kCompactionCommand = "tidemark-cleanup --url BROKER_URL --apply --compact";

struct GarbageState : RuleState {
  // Lower bound for the size of the entry logs. When the live data shrinks, this size stays until the bookie reports
  // reclaimed space or its disk usage drops.
  std::int64_t stored_bytes = 0;
  // The bookie's reclaimed-bytes counter at the last poll.
  std::optional<std::int64_t> reclaimed_bytes;
  std::optional<std::int64_t> usage;  // mean usage of the ledger directories, in millionths
  // Number of ledger directories included in the mean disk usage.
  std::int64_t dirs = 0;
  // Time since which the entry logs have been at least half garbage without significant space being reclaimed.
  Timestamp since;
  std::optional<std::int64_t> reclaimed_at_start;
  std::optional<std::int64_t> collections_at_start;
  std::int64_t predates_monitoring = 0;  // 1 if Garbage::predates_monitoring is true

  auto fields() {
    return std::tie(stored_bytes, reclaimed_bytes, usage, dirs, since, reclaimed_at_start, collections_at_start,
                    predates_monitoring);
  }
};
constexpr StateTable<GarbageState> kGarbage{"garbage"};

void update_stored_bytes(const model::BookieView& bookie, GarbageState& state) {
  auto stored = state.stored_bytes - counter_increase(state.reclaimed_bytes, *bookie.logs.reclaimed_bytes);
  if (const auto mean = mean_usage(bookie)) {
    const auto usage = rounded(*mean * kMillion);
    // Some BookKeeper releases undercount reclaimed bytes, so a drop in disk usage also lowers the estimated entry log
    // size.
    if (state.dirs == std::ssize(bookie.dir_usage_ratio) && usage < state.usage) {
      const auto ratio = static_cast<double>(usage) / static_cast<double>(*state.usage);
      stored = std::min<std::int64_t>(stored, rounded(static_cast<double>(state.stored_bytes) * ratio));
    }
    state.usage = usage;
    state.dirs = std::ssize(bookie.dir_usage_ratio);
  }
  state.stored_bytes = std::max(bookie.live_bytes.value_or(0), bookie.logs.total_bytes.value_or(stored));
  state.reclaimed_bytes = bookie.logs.reclaimed_bytes;
}

std::optional<DeletedBytes> deleted_bytes(const model::BookieView& bookie, const GarbageState& state,
                                          std::int64_t uncounted = 0) {
  if (!bookie.live_bytes) return std::nullopt;
  const auto live = *bookie.live_bytes;
  if (bookie.logs.total_bytes) return DeletedBytes{std::max(live, *bookie.logs.total_bytes) - live, false};
  const auto estimate = estimate_logs_bytes(bookie, live);
  if (!estimate && state.stored_bytes <= live) return std::nullopt;
  return DeletedBytes{std::max({live, estimate.value_or(0) - uncounted, state.stored_bytes}) - live, true};
}

// Tracks how long a bookie's entry logs have been at least half garbage. The timer restarts when the bookie restarts or
// reclaims 10% of the garbage. Less does not count, because a bookie reclaims a little even with compaction suspended.
void update_timer(const model::BookieView& bookie, TimeMs now, GarbageState& state) {
  constexpr std::int64_t kDefaultMinBytes = 1LL << 30;
  const auto min_bytes = bookie.capacity_bytes ? *bookie.capacity_bytes / 20 : kDefaultMinBytes;
  const auto garbage = deleted_bytes(bookie, state).value_or(DeletedBytes{}).bytes;
  const bool restarted = bookie.logs.collections < state.collections_at_start;
  const bool progressed = 10 * counter_increase(state.reclaimed_at_start, *bookie.logs.reclaimed_bytes) >= garbage;
  if (!bookie.live_bytes || garbage < *bookie.live_bytes || garbage < min_bytes) {
    state.since = {};
  } else if (state.since.ms == 0 || restarted || progressed) {
    state.since = {now};
    state.reclaimed_at_start = bookie.logs.reclaimed_bytes;
    state.collections_at_start = bookie.logs.collections;
    state.predates_monitoring =
        state.updated_ms == 0 && is_most_of_used_space(bookie, static_cast<double>(garbage)) ? 1 : 0;
  }
}

}  // namespace

void observe_garbage(const model::Snapshot& snapshot, history::TimeSeriesStore& store) {
  for (const auto& bookie : snapshot.bookies) {
    if (!bookie.reachable || !bookie.logs.reclaimed_bytes) continue;
    auto state = kGarbage.load(store, bookie.name);
    update_stored_bytes(bookie, state);
    update_timer(bookie, snapshot.at_ms, state);
    kGarbage.save(store, bookie.name, snapshot.at_ms, state);
  }
}

std::optional<std::int64_t> uncounted_live_bytes(const model::Snapshot& snapshot,
                                                 const results::Evaluation& evaluation) {
  if (evaluation.storage.lacks_topics() && evaluation.is_mostly_unknown()) return std::nullopt;
  const auto& topics = evaluation.totals().topics;
  auto bytes = topics.stored.total() + topics.extra_copies_bytes;
  for (const auto& bookie : snapshot.bookies) bytes -= std::min(bytes, bookie.live_bytes.value_or(0));
  return bytes / std::max<std::int64_t>(1, std::ssize(snapshot.bookies));
}

std::optional<DeletedBytes> deleted_bytes_of(const model::BookieView& bookie, const history::TimeSeriesStore& store,
                                             std::optional<std::int64_t> uncounted) {
  const auto deleted = deleted_bytes(bookie, kGarbage.load(store, bookie.name), uncounted.value_or(0));
  // An estimate would count the new data of unread topics as deleted.
  return deleted && deleted->estimated && !uncounted ? std::nullopt : deleted;
}

std::string compaction_hint(const model::BookieView& bookie, const ClusterContext& c) {
  const auto used = used_bytes_of(bookie);
  if (!used || !bookie.live_bytes || usage_of(bookie) < suspends_at(bookie)) return {};
  const auto uncounted = uncounted_live_bytes(c.snapshot, c.evaluation);
  const auto deleted = deleted_bytes_of(bookie, c.store, uncounted);
  if (deleted && is_most_of_used_space(bookie, static_cast<double>(deleted->bytes)))
    return " Most of the used space is deleted data that awaits compaction.";
  // The estimate misses data that was written before the bookie's last restart.
  const auto max_deleted =
      std::min(max_logs_bytes(bookie), *used) - static_cast<double>(*bookie.live_bytes + uncounted.value_or(0));
  if (bookie.logs.total_bytes || !is_most_of_used_space(bookie, max_deleted)) return {};
  return fmt::format(
      " Live data was only {} at the last garbage collection. If the rest is deleted data, force a compaction: {}",
      format_bytes(*bookie.live_bytes), kCompactionCommand);
}

std::vector<Garbage> find_garbage(const ClusterContext& c) {
  std::vector<Garbage> found;
  const auto uncounted = uncounted_live_bytes(c.snapshot, c.evaluation);
  for (const auto& bookie : c.snapshot.bookies) {
    const auto state = kGarbage.load(c.store, bookie.name);
    const auto deleted = deleted_bytes_of(bookie, c.store, uncounted);
    if (state.since.ms == 0 || !deleted || !bookie.logs.reclaimed_bytes) continue;
    // The timer is updated before the topics are known, so it can count new data as garbage.
    const auto new_bytes = deleted_bytes(bookie, state)->bytes - deleted->bytes;
    if (new_bytes > 0 && deleted->bytes < *bookie.live_bytes + new_bytes) continue;
    // Time during which the bookie is unreachable does not count toward the age of its garbage, because the bookie may
    // be reclaiming space.
    const auto since_ms = state.since.ms + c.snapshot.at_ms - state.updated_ms;
    found.push_back({bookie, *bookie.live_bytes, *deleted, since_ms, {}, state.predates_monitoring != 0});
    if (bookie.logs.collections && state.collections_at_start)
      found.back().collections = *bookie.logs.collections - *state.collections_at_start;
  }
  return found;
}

std::optional<bool> is_suspended(const model::BookieView& bookie) {
  const auto& compaction = bookie.compaction;
  if (compaction.major_suspended || compaction.minor_suspended)
    return compaction.major_suspended.value_or(false) || compaction.minor_suspended.value_or(false);
  return compaction.forced_when_full == true ? std::optional(false) : std::nullopt;
}

bool had_two_gc_runs(const Garbage& garbage, TimeMs now) {
  const auto dirs = std::max<std::size_t>(1, garbage.bookie.dir_usage_ratio.size());
  if (garbage.collections) return *garbage.collections >= static_cast<std::int64_t>(2 * dirs);
  return now - garbage.since_ms >= kTwoGcRuns.count();
}

bool is_reclaim_stuck(const Garbage& garbage, TimeMs now) {
  const auto& bookie = garbage.bookie;
  const auto suspended = is_suspended(bookie);
  if (!is_nearly_full(bookie) || suspended == false) return false;
  const Duration elapsed{now - garbage.since_ms};
  if (garbage.predates_monitoring || elapsed >= kMaxWait) return true;
  return had_two_gc_runs(garbage, now) && (suspended || elapsed >= kMinorCompaction);
}

model::Finding& add_garbage_finding(const Garbage& garbage, std::string_view explanation, RuleOutput& out) {
  const auto& bookie = garbage.bookie;
  auto& finding = out.add(bookie.name);
  const auto stored = garbage.live_bytes + garbage.deleted.bytes;
  finding.summary =
      fmt::format("Deleted data takes up {}{} of {} in entry logs. {}", garbage.deleted.estimated ? "about " : "",
                  format_bytes(garbage.deleted.bytes), format_bytes(stored), explanation);
  if (is_nearly_full(bookie)) finding.summary.append(" Force a compaction: ").append(kCompactionCommand);
  finding.since_ms = garbage.since_ms;
  auto percent = usage_of(bookie);
  if (percent) *percent *= kPercent;
  finding.usage_percent = percent;
  finding.evidence = {{"usage_percent", fact_of(percent)},
                      {"live_bytes", garbage.live_bytes},
                      {"stored_bytes", stored},
                      {"garbage_bytes", garbage.deleted.bytes},
                      {"estimated", garbage.deleted.estimated},
                      {"command", std::string(kCompactionCommand)},
                      {"garbage_collections", fact_of(garbage.collections)},
                      {"major_compaction_suspended", fact_of(bookie.compaction.major_suspended)},
                      {"minor_compaction_suspended", fact_of(bookie.compaction.minor_suspended)},
                      {"isForceGCAllowWhenNoSpace", fact_of(bookie.compaction.forced_when_full)}};
  return finding;
}

}  // namespace tidemark::detect
