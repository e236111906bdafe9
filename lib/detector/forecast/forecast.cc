// The forecast has these steps:
// 1. project_topic() estimates a topic's future size: the larger of its retained data and its largest backlog, within
//    its TTL and quota. TopicPools projects the topics that have no ledger list.
// 2. GrowthSum adds up the growth of all topics, with entry headers and all copies.
// 3. forecast_disks() spreads that growth evenly over the writable bookies, and adds each disk's own trends as further,
//    independent estimates.
// 4. decide() sets the severity, and hold_alert() holds it.
// 5. choose_date() and choose_caveats() select each disk's one date and one caveat.
//
// Traffic and compaction are assumed to repeat every 24 hours. A detect.disk_window under two days is meant for tests,
// and shortens that day to 1/14 of the window. Without a disk size, each bookie's emptiest disk is assumed to hold only
// topic data.
#include "detector/forecast/forecast.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>

#include "base/lookup.h"
#include "detector/bookie/disks.h"
#include "detector/constants.h"
#include "detector/forecast/compaction_stop.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/decision.h"
#include "detector/forecast/estimates.h"
#include "detector/forecast/growth.h"
#include "detector/forecast/hold.h"
#include "detector/forecast/outlook.h"
#include "detector/forecast/peaks.h"
#include "detector/forecast/projected_size.h"
#include "detector/forecast/rates.h"

namespace tidemark::detector {
namespace {

using model::Severity;
using results::Assumption;
using results::DiskForecast;
using results::Estimate;
using results::Scenario;

// Drops the estimates beyond their horizon, and counts the others from now instead of from the last reading. That
// keeps a date from receding while the bookie is unreachable. The limit lets every warning reach its date, but keeps a
// dead bookie with ample space from ever paging.
void set_estimates(DiskForecast& disk, std::vector<Estimate> estimates) {
  std::erase_if(estimates, [](const Estimate& estimate) {
    using enum Assumption;
    const bool is_short_term = equals_any(estimate.assumption, {kProjectionIsLow, kLastDayRepeats, kRiseContinues});
    return estimate.days_left > (is_short_term ? kSafeDays : in_days(kForecastHorizon));
  });
  for (Estimate& estimate : estimates) {
    const double unobserved_days = std::min(in_days(disk.usage_age), kOutlookDays / doubt_about(estimate.assumption));
    estimate.days_left = std::max(0.0, estimate.days_left - unobserved_days);
  }
  std::ranges::stable_sort(estimates, {}, &Estimate::days_left);
  disk.estimates = std::move(estimates);
}

// Sets `disk.near_limit_ms`. A peak that is forecast to miss the limit narrowly may well reach it.
void add_near_limit_date(DiskForecast& disk, const results::Growth& growth, TimeMs now) {
  if (disk.severity != Severity::kInfo || is_near_limit(disk)) return;
  const double level = disk.limit - kNearLimitMargin;
  double days = days_until(level, disk, growth, Scenario::kYoungBacklogsGrow);
  if (disk.trend_per_day > 0) days = std::min(days, (level - disk.usage) / *disk.trend_per_day);
  if (days <= kSafeDays) disk.near_limit_ms = days_after(now, days);
}

// Sets `disk.large_swing`. Batches, compactions and the placement of ledgers do not repeat exactly, so the forecast
// cannot rule out that such a disk fills.
void add_large_swing(DiskForecast& disk, const history::TimeSeriesStore& store, Duration week) {
  const UsageSeries usage = usage_history(disk, store);
  if (disk.severity != Severity::kInfo || usage.empty()) return;
  const double swing = largest_rise(last_points(usage, week));
  const double room = disk.limit - kNearLimitMargin - disk.usage;
  if (swing > std::max(room, kNearLimitMargin)) disk.large_swing = swing;
}

// Returns 0 for the bookies that need attention first. `disk` is the bookie's most urgent disk, or null.
int urgency_class(const model::BookieView& bookie, const DiskForecast* disk) {
  const model::BookieState state = bookie.state();
  if (equals_any(state, {model::BookieState::kWritable, model::BookieState::kUnknown}))
    return disk != nullptr && disk->severity != Severity::kInfo ? 1 : 3;
  const bool may_be_drained = state == model::BookieState::kReadOnly && disk != nullptr && disk->usage < disk->limit;
  return may_be_drained ? 2 : 0;
}

}  // namespace

void forecast_disks(const model::Snapshot& snapshot, const Thresholds& thresholds, history::TimeSeriesStore& store,
                    results::Evaluation& evaluation) {
  const auto now = snapshot.at_ms;
  for (const model::BookieView& bookie : snapshot.bookies) {
    if (bookie.is_unregistered()) continue;
    for (const results::Disk& disk : evaluation.measured_disks.of(bookie.name).directories) {
      DiskForecast& forecast = evaluation.disks.emplace_back();
      static_cast<results::Disk&>(forecast) = disk;
      forecast.has_unmonitored_topics = !snapshot.covers_all_topics();
      forecast.is_read_only = bookie.status == kReadOnly;
      forecast.compaction_stop = find_compaction_stop(bookie, disk, evaluation, store, thresholds);
    }
  }
  const results::Growth& growth = evaluation.growth;
  const TrendEstimator trends(evaluation.disks, store, thresholds);
  for (DiskForecast& disk : evaluation.disks) {
    disk.daily_peak = daily_peak(disk, growth, store, thresholds.day());
    std::vector<Estimate> estimates = estimate_from_topics(disk, growth);
    disk.trend_per_day = trends.add_estimates(disk, estimates);
    set_estimates(disk, std::move(estimates));
    disk.last_day_rise = trends.last_day_rise(disk);

    drop_stopped_rise(disk, now, store);
    decide(disk);
    choose_date(disk, growth, now);
    hold_alert(disk, now, store);

    add_near_limit_date(disk, growth, now);
    add_large_swing(disk, store, thresholds.week());
  }
  choose_caveats(snapshot, evaluation);
}

std::vector<DiskForecast> forecast_after_cleanup(const results::Evaluation& evaluation,
                                                 const AssumedCleanup& assumed_cleanup) {
  auto growth = evaluation.growth;
  double freed = 0;
  const auto may_lose_backlog = [&](const results::TopicFlags& flags) {
    return flags.has_projected_backlog && assumed_cleanup.is_removed != nullptr;
  };
  evaluation.for_each_topic_where(may_lose_backlog, [&](const results::Topic& topic) {
    const results::TopicProjection& before = *topic.projection;
    const auto is_removed = [&](const auto& backlog) {
      return assumed_cleanup.is_removed(topic.cursors[backlog.cursor]);
    };
    if (std::ranges::none_of(before.backlogs, is_removed)) return;
    auto after = before;
    std::erase_if(after.backlogs, is_removed);
    freed += disk_bytes(before, Scenario::kNone, {}) - disk_bytes(after, Scenario::kNone, {});
    add_projected_growth(before, -1, growth);
    add_projected_growth(after, 1, growth);
  });
  if (assumed_cleanup.freed_bytes) freed = static_cast<double>(*assumed_cleanup.freed_bytes);
  if (const auto* source = assumed_cleanup.stopped_retention) {
    for (auto& gained : growth.gained_bytes) {
      for (std::size_t step = 0; step < gained.size(); ++step)
        gained[step] -= std::min(source->bytes_per_day * forecast_days()[step], source->bytes_in_a_year);
    }
  }
  // A removal can leave a younger backlog as the one that grows.
  const double lasting_per_day = outlook_bytes_per_day(growth, Scenario::kNone);
  const double young_per_day = outlook_bytes_per_day(growth) - lasting_per_day;
  growth.sources = {
      {.permanence = results::Permanence::kLasting, .ns = "", .group = "", .bytes_per_day = lasting_per_day},
      {.permanence = results::Permanence::kYoung, .ns = "", .group = "", .bytes_per_day = young_per_day}};
  // The trends over days slow down as much as the growth whose causes are known.
  const double unexplained_per_day = evaluation.extra_growth.unexplained_bytes_per_day.value_or(0);
  const double before_per_day = std::max(0.0, outlook_bytes_per_day(evaluation.growth)) + unexplained_per_day;
  double after_per_day = std::max(0.0, outlook_bytes_per_day(growth));
  if (!assumed_cleanup.stops_unexplained) after_per_day += unexplained_per_day;
  const double remaining_share = before_per_day > 0 ? std::min(1.0, after_per_day / before_per_day) : 1;

  std::vector<DiskForecast> disks = evaluation.disks;
  for (DiskForecast& disk : disks) {
    disk.usage = usage_after_freeing(disk, freed).value_or(disk.usage);
    // Assume that a read-only bookie becomes writable once the space is freed.
    if (disk.usage_per_new_byte == 0) disk.usage_per_new_byte = disk.usage_per_old_byte;
    disk.is_read_only = false;
    if (disk.trend_per_day) *disk.trend_per_day *= remaining_share;
    std::vector<Estimate> estimates = estimate_from_topics(disk, growth);
    for (Estimate trend : disk.estimates) {
      if (!is_trend(trend.assumption)) continue;
      // The topics' projections do not explain a fast rise, so assume that it continues after the cleanup.
      if (trend.assumption != Assumption::kRiseContinues) trend.per_day *= remaining_share;
      if (trend.per_day <= 0) continue;
      trend.days_left =
          days_until_full(disk, [&](double level) { return std::max(0.0, level - disk.usage) / trend.per_day; });
      estimates.push_back(trend);
    }
    set_estimates(disk, std::move(estimates));
    decide(disk);
    choose_date(disk, growth, evaluation.at_ms);
  }
  return disks;
}

bool disks_are_safe_for_now(const results::Evaluation& evaluation) {
  for (const DiskForecast& disk : evaluation.disks) {
    if (!disk.estimates.empty() && disk.estimates.front().days_left <= kSafeDays) return false;
    if (disk.near_limit_ms || disk.large_swing) return false;
    if (disk.usage < kSafeUsage) continue;
    const bool assumes_size = disk.size_estimated && !disk.trend_per_day;
    if (!disk.is_known() || assumes_size || evaluation.growth.is_incomplete()) return false;
  }
  return true;
}

bool has_much_unread_data(const results::Evaluation& evaluation) {
  const auto topic_bytes = static_cast<double>(evaluation.totals().topics.disk_bytes());
  return evaluation.growth.is_incomplete() && evaluation.growth.unread_bytes > kMaxUnknownShare * topic_bytes;
}

bool is_more_urgent(const DiskForecast& a, const DiskForecast& b) {
  if (a.severity != b.severity) return a.severity > b.severity;
  if (a.full_ms != b.full_ms) return a.full_ms.value_or(INT64_MAX) < b.full_ms.value_or(INT64_MAX);
  return a.limit - a.usage < b.limit - b.usage;
}

const DiskForecast* most_urgent_disk(const results::Evaluation& evaluation, std::string_view bookie) {
  const DiskForecast* first = nullptr;
  for (const auto& disk : evaluation.disks) {
    if (!bookie.empty() && disk.bookie != bookie) continue;
    if (first == nullptr || is_more_urgent(disk, *first)) first = &disk;
  }
  return first;
}

std::vector<const model::BookieView*> bookies_by_urgency(const model::Snapshot& snapshot,
                                                         const results::Evaluation& evaluation) {
  std::vector<const model::BookieView*> bookies;
  std::map<const model::BookieView*, const DiskForecast*> disks;
  for (const model::BookieView& bookie : snapshot.bookies)
    disks[bookies.emplace_back(&bookie)] = most_urgent_disk(evaluation, bookie.name);
  std::ranges::stable_sort(bookies, [&](const auto* a, const auto* b) {
    if (const int order = urgency_class(*a, disks[a]) - urgency_class(*b, disks[b])) return order < 0;
    return disks[a] != nullptr && (disks[b] == nullptr || is_more_urgent(*disks[a], *disks[b]));
  });
  return bookies;
}

}  // namespace tidemark::detector
