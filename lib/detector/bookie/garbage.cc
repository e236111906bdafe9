#include "detector/bookie/garbage.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "base/rounded.h"
#include "base/units.h"
#include "detector/bookie/disks.h"
#include "detector/constants.h"
#include "detector/rule_state.h"

namespace tidemark::detector {
namespace {

using results::DeletedBytes;

constexpr Duration kTwoGcRuns{30LL * 60000};  // Pulsar runs bookie garbage collection every 15 minutes by default
constexpr Duration kMinorCompactionWait{90LL * 60000};  // default minor compaction interval plus garbage collection
// Maximum time to wait for bookie garbage collection before reporting unreclaimed space.
constexpr Duration kMaxWait{2LL * 3600000};

// Returns the used space of the ledger disks as of the bookie's last response.
std::optional<double> last_known_used_bytes(const model::BookieView& bookie) {
  if (!bookie.capacity_bytes || bookie.dir_usage_ratio.empty()) return std::nullopt;
  double sum = 0;
  for (const auto& [dir, ratio] : bookie.dir_usage_ratio) sum += ratio;
  return sum / static_cast<double>(bookie.dir_usage_ratio.size()) * static_cast<double>(*bookie.capacity_bytes);
}

bool is_most_of_used_space(const model::BookieView& bookie, double bytes) {
  const auto used = last_known_used_bytes(bookie);
  return used && 2 * bytes >= *used;
}

// Returns the size that the closed entry logs have if all of them are full.
double max_logs_bytes(const model::BookieView& bookie) {
  return static_cast<double>(bookie.logs.count.value_or(0)) * static_cast<double>(entry_log_size_limit(bookie));
}

// Estimates the size of the closed entry logs from one sample. The used disk space is only an upper bound, because it
// includes indexes, other files and the data written since the last garbage collection.
std::optional<std::int64_t> estimate_logs_bytes(const model::BookieView& bookie, std::int64_t live_bytes) {
  const auto& logs = bookie.logs;
  if (!logs.count || !logs.written_bytes || !logs.reclaimed_bytes) return std::nullopt;
  const auto used = last_known_used_bytes(bookie);
  const auto max = max_logs_bytes(bookie);
  // The written and reclaimed byte counters reset when the bookie restarts, so use them only if their difference covers
  // the live data. The 10% margin allows for entry headers, which the counters omit.
  const auto kept = static_cast<double>(*logs.written_bytes - *logs.reclaimed_bytes);
  if (kept >= 0.9 * static_cast<double>(live_bytes)) {
    const auto closed = static_cast<double>(*logs.count);
    const auto open = static_cast<double>(std::max<std::size_t>(1, bookie.dir_usage_ratio.size()));
    return rounded(std::min({kept * closed / (closed + open), max, used.value_or(max)}));
  }
  // Without usable counters, assume that every closed entry log has the maximum size, if that agrees with the used
  // space. Do not assume so for a nearly full bookie, which closes its logs early.
  if (!is_nearly_full(bookie) && is_most_of_used_space(bookie, max) && max <= *used) return rounded(max);
  return std::nullopt;
}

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
  OptionalTime since;
  std::optional<std::int64_t> reclaimed_at_start;
  std::optional<std::int64_t> collections_at_start;
  std::int64_t predates_monitoring = 0;  // 1 if most of the used space was already garbage in the first poll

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
                                          std::optional<std::int64_t> uncounted = 0) {
  if (!bookie.live_bytes) return std::nullopt;
  const auto live = *bookie.live_bytes;
  if (bookie.logs.total_bytes) return DeletedBytes{std::max(live, *bookie.logs.total_bytes) - live, false};
  // If the size of the newly written data (`uncounted`) is unknown, the estimate would mistake that data for deleted
  // data. Only a drop in the live data then counts.
  std::optional<std::int64_t> estimate;
  if (uncounted) estimate = estimate_logs_bytes(bookie, live);
  if (!estimate && state.stored_bytes <= live) return std::nullopt;
  const std::int64_t estimated_logs_bytes = estimate.value_or(0) - uncounted.value_or(0);
  return DeletedBytes{std::max({live, estimated_logs_bytes, state.stored_bytes}) - live, true};
}

// Tracks how long a bookie's entry logs have been at least half garbage. The timer restarts when the bookie restarts or
// reclaims 10% of the garbage. Less does not count, because a bookie reclaims a little even with compaction suspended.
void update_garbage_timer(const model::BookieView& bookie, TimeMs now, GarbageState& state) {
  constexpr std::int64_t kDefaultMinBytes = 1LL << 30;
  const auto min_bytes = bookie.capacity_bytes ? *bookie.capacity_bytes / 20 : kDefaultMinBytes;
  const auto garbage = deleted_bytes(bookie, state).value_or(DeletedBytes{}).bytes;
  const bool restarted = bookie.logs.collections < state.collections_at_start;
  const bool progressed = 10 * counter_increase(state.reclaimed_at_start, *bookie.logs.reclaimed_bytes) >= garbage;
  if (!bookie.live_bytes || garbage < *bookie.live_bytes || garbage < min_bytes) {
    state.since = {};
  } else if (!state.since || restarted || progressed) {
    state.since = {now};
    state.reclaimed_at_start = bookie.logs.reclaimed_bytes;
    state.collections_at_start = bookie.logs.collections;
    state.predates_monitoring =
        !state.updated_ms && is_most_of_used_space(bookie, static_cast<double>(garbage)) ? 1 : 0;
  }
}

// True if at least half of the bookie's entry logs is deleted data. `state` alone can mistake newly written data for
// garbage, so `deleted`, which excludes that data, must confirm it.
bool is_half_garbage(const model::BookieView& bookie, const DeletedBytes& deleted, const GarbageState& state) {
  if (!state.since || !bookie.logs.reclaimed_bytes) return false;
  const std::int64_t new_bytes = deleted_bytes(bookie, state)->bytes - deleted.bytes;
  return new_bytes <= 0 || deleted.bytes >= *bookie.live_bytes + new_bytes;
}

// Returns true if garbage collection has run twice per directory. Uses elapsed time if the bookie has no run counter.
bool had_two_gc_runs(const model::BookieView& bookie, std::optional<std::int64_t> collections, Duration elapsed) {
  const auto dirs = std::max<std::int64_t>(1, std::ssize(bookie.dir_usage_ratio));
  return collections ? *collections >= 2 * dirs : elapsed >= kTwoGcRuns;
}

// True if a nearly full bookie has, or probably has, suspended compaction, and has had time to reclaim the space but
// did not.
bool is_reclaim_stuck(const model::BookieView& bookie, const GarbageState& state, bool was_collected_twice,
                      Duration elapsed) {
  const std::optional<bool> suspended = is_compaction_suspended(bookie);
  if (!is_nearly_full(bookie) || suspended == false) return false;
  if (state.predates_monitoring != 0 || elapsed >= kMaxWait) return true;
  return was_collected_twice && (suspended || elapsed >= kMinorCompactionWait);
}

}  // namespace

bool has_several_ledger_directories(const model::BookieView& bookie) {
  return std::max(bookie.collector.directories, bookie.dir_usage_ratio.size()) > 1;
}

std::optional<bool> known_suspension(const model::BookieView& bookie, std::optional<bool> flag) {
  if (flag == false && has_several_ledger_directories(bookie)) return std::nullopt;
  return flag;
}

std::optional<bool> is_compaction_suspended(const model::BookieView& bookie) {
  const auto& compaction = bookie.compaction;
  const std::optional<bool> either = std::max(compaction.major_suspended, compaction.minor_suspended);
  if (known_suspension(bookie, either).has_value()) return either;
  return compaction.forced_when_full == true ? std::optional(false) : std::nullopt;
}

bool is_nearly_full(const model::BookieView& bookie) {
  return bookie.status == kReadOnly ||
         highest_usage(bookie.dir_usage_ratio).value_or(0) >= suspension_usage_ratio(bookie);
}

void observe_garbage(const model::Snapshot& snapshot, history::TimeSeriesStore& store) {
  for (const auto& bookie : snapshot.bookies) {
    if (!bookie.reachable || !bookie.logs.reclaimed_bytes) continue;
    auto state = kGarbage.load(store, bookie.name);
    update_stored_bytes(bookie, state);
    update_garbage_timer(bookie, snapshot.at_ms, state);
    kGarbage.save(store, bookie.name, snapshot.at_ms, state);
  }
}

std::optional<std::int64_t> uncounted_live_bytes(const model::Snapshot& snapshot,
                                                 const results::Evaluation& evaluation) {
  if (!snapshot.covers_all_topics() || (evaluation.storage.may_omit_topics() && evaluation.is_mostly_unknown()))
    return std::nullopt;
  const results::TopicTotals& topics = evaluation.totals().topics;
  std::int64_t bytes = topics.disk_bytes() + topics.max_uncounted_header_bytes;
  for (const auto& bookie : snapshot.bookies) bytes -= std::min(bytes, bookie.live_bytes.value_or(0));
  return bytes / std::max<std::int64_t>(1, std::ssize(snapshot.bookies));
}

std::optional<DeletedBytes> measure_deleted_bytes(const model::BookieView& bookie,
                                                  const history::TimeSeriesStore& store,
                                                  std::optional<std::int64_t> uncounted) {
  return deleted_bytes(bookie, kGarbage.load(store, bookie.name), uncounted);
}

std::optional<results::UnreclaimedSpace> measure_unreclaimed_space(const model::BookieView& bookie,
                                                                   const DeletedBytes& deleted,
                                                                   const history::TimeSeriesStore& store, TimeMs now) {
  const GarbageState state = kGarbage.load(store, bookie.name);
  if (!is_half_garbage(bookie, deleted, state)) return std::nullopt;
  // Time during which the bookie is unreachable does not count, because it may be reclaiming space.
  const Duration elapsed{*state.updated_ms - *state.since};
  results::UnreclaimedSpace space;
  space.since_ms = now - elapsed.count();
  if (bookie.logs.collections && state.collections_at_start)
    space.collections = *bookie.logs.collections - *state.collections_at_start;
  const bool was_collected_twice = had_two_gc_runs(bookie, space.collections, elapsed);
  space.awaits_compaction = state.predates_monitoring != 0 || was_collected_twice;
  space.is_stuck = is_reclaim_stuck(bookie, state, was_collected_twice, elapsed);
  return space;
}

std::string compaction_hint(const model::BookieView& bookie, const model::Snapshot& snapshot,
                            const results::MeasuredDisks& measured) {
  const auto used = last_known_used_bytes(bookie);
  const results::BookieDisks& disks = measured.of(bookie.name);
  if (!used || !bookie.live_bytes || disks.fullest_ledger_usage < suspension_usage_ratio(bookie)) return {};
  const std::optional<std::int64_t> uncounted = measured.uncounted_live_bytes;
  const std::optional<DeletedBytes>& deleted = disks.deleted;
  if (deleted && is_most_of_used_space(bookie, static_cast<double>(deleted->bytes)))
    return " Most of the used space is deleted data that awaits compaction.";
  // The estimate `deleted` omits data written before the bookie's last restart, so also compute the most that could be
  // deleted data.
  const auto max_deleted =
      std::min(max_logs_bytes(bookie), *used) - static_cast<double>(*bookie.live_bytes + uncounted.value_or(0));
  if (bookie.logs.total_bytes || !is_most_of_used_space(bookie, max_deleted)) return {};
  return fmt::format(
      " Live data was only {} at the last garbage collection. If the rest is deleted data, force a compaction: {}",
      format_bytes(*bookie.live_bytes), force_compaction_command(snapshot));
}

std::string force_compaction_command(const model::Snapshot& snapshot) {
  return snapshot.compact_command.value_or("tidemark-cleanup --url BROKER_URL --apply --compact");
}

std::string resume_compaction_curl(const model::Snapshot& snapshot) {
  return snapshot.curl_command + R"( --fail -X PUT -d '{"resumeMajor":true,"resumeMinor":true}')";
}

std::string resume_compaction_url(std::string_view bookie) {
  return fmt::format("http://{}/api/v1/bookie/gc/resume_compaction", bookie);
}

}  // namespace tidemark::detector
