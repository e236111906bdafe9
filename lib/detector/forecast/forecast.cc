#include "detector/forecast/forecast.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <tuple>

#include "base/optional_time.h"
#include "base/rounded.h"
#include "base/units.h"
#include "detector/forecast/disk_history.h"
#include "detector/forecast/disks.h"
#include "detector/forecast/extra_growth.h"
#include "detector/forecast/growth.h"
#include "detector/forecast/peaks.h"
#include "detector/forecast/projected_size.h"
#include "detector/forecast/rates.h"
#include "detector/forecast/topic_projection.h"
#include "detector/forecast/trend.h"
#include "detector/rules/constants.h"
#include "detector/rules/rule_state.h"

namespace tidemark::detector {
namespace {

using model::Severity;
using results::DiskForecast;
using results::Scenario;

// The state file has these numbers.
static_assert(static_cast<int>(Severity::kInfo) == 0 && static_cast<int>(Severity::kWarning) == 1 &&
              static_cast<int>(Severity::kCritical) == 2);

struct LastForecast : RuleState {
  std::int64_t severity = 0;
  Timestamp full;
  std::int64_t alerts_for_recent_trend = 0;

  auto fields() { return std::tie(severity, full, alerts_for_recent_trend); }
};
// Each disk's forecast from the previous poll, keyed by disk_series_name().
constexpr StateTable<LastForecast> kLastForecast{"forecast"};

// Returns the disk's predicted usage ratio in `days`, if the topics grow by `gained_bytes` until then.
double usage_after(const DiskForecast& disk, double gained_bytes, double days) {
  return disk.usage + gained_bytes * disk.usage_per_new_byte + disk.extra_per_day.value_or(0) * days;
}

// Returns how far short-lived peaks, such as from open ledgers, lift the disk usage above its trend on the day
// forecast_days()[step]. Without measured peaks, assumes at most a part of the growth, so that a disk that does not
// grow is never forecast to fill.
double peak_above_trend(const DiskForecast& disk, const results::Growth& growth, double gained_bytes,
                        std::size_t step) {
  if (!disk.peaks.empty()) return disk.peaks[step];
  return std::clamp(gained_bytes * kMaxPeakShareOfGrowth, 0.0, growth.fluctuation_bytes) * disk.usage_per_new_byte;
}

// Returns the days until the disk reaches the usage `level`, or kUnlimited if that is beyond the horizon.
// A disk that does not grow has no date, even if it is above `level`.
double days_until(double level, const DiskForecast& disk, const results::Growth& growth, Scenario scenario) {
  const std::span<const double> days = forecast_days();
  const std::vector<double>& gained_bytes = growth.gained_in(scenario);
  double previous_usage = disk.usage;
  for (std::size_t step = 1; step < days.size(); ++step) {
    const double peak = peak_above_trend(disk, growth, gained_bytes[step], step);
    const double usage = usage_after(disk, gained_bytes[step], days[step]) + peak;
    if (usage >= level && usage > disk.usage) {
      if (disk.usage >= level) return 0;
      const double share_of_step = (level - previous_usage) / (usage - previous_usage);
      const double days_left = std::lerp(days[step - 1], days[step], share_of_step);
      return days_left <= in_days(kForecastHorizon) ? days_left : results::kUnlimited;
    }
    previous_usage = usage;
  }
  return results::kUnlimited;
}

// Returns for how many days the disk is assumed to have grown since its usage was read, so that its date does not
// recede while the bookie is unreachable. The limit lets every warning reach its date, but keeps a dead bookie with
// ample space from ever paging. The backlogs that only the last scenario counts are at most a day old.
double unobserved_days(const DiskForecast& disk, Scenario scenario) {
  const double max_days = scenario == Scenario::kAllBacklogsGrow ? 1 : kOutlookDays;
  return std::min(in_days(disk.usage_age), max_days);
}

// Returns the days from now until the disk reaches its usage limit.
double days_left(const DiskForecast& disk, const results::Growth& growth, Scenario scenario) {
  const double days_after_last_read = days_until(disk.limit, disk, growth, scenario);
  return std::max(0.0, days_after_last_read - unobserved_days(disk, scenario));
}

Severity severity_for_days_left(double days, const SeverityThresholds& day_limits, Severity before) {
  const double critical_days = day_limits.critical * (before >= Severity::kCritical ? kHysteresis : 1);
  const double warning_days = before >= Severity::kWarning ? day_limits.warning_end : day_limits.warning;
  if (days < critical_days) return Severity::kCritical;
  if (days <= warning_days) return Severity::kWarning;
  return Severity::kInfo;
}

void set_fill_date(DiskForecast& disk, double days, TimeMs now) {
  disk.full_ms = now + rounded(days * kDayMs);
  if (days > 0) disk.per_day = (disk.limit - disk.usage) / (days + unobserved_days(disk, disk.scenario));
}

// True if recent backlogs whose consumers may still return (Permanence::kYoung) cause a notable part of the growth.
// Backlogs under a day old are left out of the comparison.
bool depends_on_young_backlogs(const results::Growth& growth) {
  double young = 0;
  double lasting = 0;
  for (const auto& source : growth.sources) {
    if (source.permanence == results::Permanence::kYoung) young += source.bytes_per_day;
    if (source.permanence == results::Permanence::kLasting) lasting += std::max(0.0, source.bytes_per_day);
  }
  return young > kMinConditionalShare * (young + lasting);
}

// The days until a disk is full in one forecast scenario, and the resulting severity.
struct ScenarioOutcome {
  Scenario scenario;
  double days;
  Severity severity;
};

ScenarioOutcome outcome_of(Scenario scenario, const SeverityThresholds& day_limits, const DiskForecast& disk,
                           const results::Growth& growth, Severity before) {
  const double days = days_left(disk, growth, scenario);
  return {scenario, days, severity_for_days_left(days, day_limits, before)};
}

// Chooses between two forecasts: in `jobs`, periodic jobs consume the recent backlogs; in `young`, those backlogs keep
// growing. Returns true to show the likelier `jobs` although `young` fills the disk earlier. This requires that `jobs`
// also fills the disk soon, and that `young` is neither critical nor far earlier.
bool prefers_jobs_return_outcome(const ScenarioOutcome& jobs, const ScenarioOutcome& young) {
  const bool fills_anyway = jobs.days <= std::min(kHysteresis * kOutlookDays, kFarLaterFactor * young.days);
  return fills_anyway && young.days < kNoticeablyEarlierRatio * jobs.days && young.severity != Severity::kCritical;
}

// Chooses the scenario to show, and sets the disk's fill dates, growth rate and severity. `before` is the disk's
// severity in the previous poll.
void forecast_fill_date(DiskForecast& disk, const results::Growth& growth, TimeMs now, Severity before) {
  const ScenarioOutcome jobs = outcome_of(Scenario::kJobsReturn, kLikelyThresholds, disk, growth, before);
  const ScenarioOutcome young = outcome_of(Scenario::kYoungBacklogsGrow, kYoungBacklogThresholds, disk, growth, before);
  const ScenarioOutcome all = outcome_of(Scenario::kAllBacklogsGrow, kSameDayBacklogThresholds, disk, growth, before);
  disk.severity = std::max({jobs.severity, young.severity, all.severity});

  ScenarioOutcome shown = prefers_jobs_return_outcome(jobs, young) ? jobs : young;
  if (!depends_on_young_backlogs(growth) && shown.days >= kNoticeablyEarlierRatio * jobs.days) shown = jobs;
  // The worst-case scenario `all` assumes that even backlogs under a day old keep growing, although nightly jobs nearly
  // always consume them. Show it only if it is the only critical scenario, or if it fills the disk soon while the
  // chosen scenario looks safe.
  const bool only_worst_case_is_critical =
      all.severity == Severity::kCritical && std::max(jobs.severity, young.severity) < all.severity;
  if (only_worst_case_is_critical || (all.days <= kOutlookDays && shown.days > in_days(kForecastHorizon))) shown = all;
  disk.scenario = shown.scenario;
  const auto earlier = all.severity > std::max(shown.severity, young.severity) ? all : young;
  disk.pessimistic_scenario = earlier.scenario;
  disk.pessimistic_full_ms.reset();
  if (earlier.days < kNoticeablyEarlierRatio * shown.days)
    disk.pessimistic_full_ms = now + rounded(earlier.days * kDayMs);
  const auto later = std::max(shown.days, days_left(disk, growth, Scenario::kNone));
  disk.optimistic_full_ms.reset();
  if (shown.scenario != Scenario::kJobsReturn && later <= in_days(kForecastHorizon))
    disk.optimistic_full_ms = now + rounded(later * kDayMs);

  const auto outlook =
      static_cast<std::size_t>(std::ranges::lower_bound(forecast_days(), kOutlookDays) - forecast_days().begin());
  const auto outlook_days = forecast_days()[outlook];
  disk.per_day =
      (usage_after(disk, growth.gained_in(shown.scenario)[outlook], outlook_days) - disk.usage) / outlook_days;
  disk.full_ms.reset();
  // A date that counts only some topics can be far too late, so it is given only if it already is a warning.
  if (disk.lacks_trend() && disk.severity == Severity::kInfo) return;
  if (shown.days != results::kUnlimited) set_fill_date(disk, shown.days, now);
}

// Sets `disk.near_limit_ms`. A peak that is forecast to miss the limit narrowly may well reach it.
void add_near_limit_date(DiskForecast& disk, const results::Growth& growth, TimeMs now) {
  const double level = disk.limit - kNearLimitMargin;
  if (disk.severity != Severity::kInfo || disk.usage >= level) return;
  const double days = days_until(level, disk, growth, disk.scenario);
  if (days > kSafeDays) return;
  const TimeMs near_limit_ms = now + rounded(days * kDayMs);
  disk.near_limit_ms = std::min(near_limit_ms, disk.near_limit_ms.value_or(near_limit_ms));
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

// Uses the date at which the disk fills if it keeps rising by `per_day`, unless it has an earlier date.
void use_recent_rise(DiskForecast& disk, double per_day, double days, TimeMs now) {
  if (disk.full_ms && *disk.full_ms <= now + rounded(days * kDayMs)) return;
  set_fill_date(disk, days, now);
  disk.per_day = per_day;
  disk.scenario = Scenario::kJobsReturn;
  disk.pessimistic_full_ms.reset();
  disk.optimistic_full_ms.reset();
  disk.rises_fast = true;
}

// Applies the disk's trend over hours. A steady rise counts if repeating it twice fills the disk, and starts a page if
// that is soon. That alert lasts as long as the rise, also if the disk is enlarged. `was_alerting` is the
// result for the previous poll. Returns whether the trend causes an alert.
bool add_recent_trend(DiskForecast& disk, const history::TimeSeriesStore& store, TimeMs now, bool was_alerting) {
  const std::vector<RecentRise> rises = find_recent_rises(recent_usage_history(disk, store));
  if (rises.empty() || is_daily_peak(disk, rises.front().size(), store)) return false;
  bool alerts = false;
  for (const RecentRise& rise : rises) {
    const double days_after_last_read = (disk.limit - disk.usage) / rise.per_day;
    const double days = std::max(0.0, days_after_last_read - unobserved_days(disk, Scenario::kJobsReturn));
    const bool counts = rise.is_steady && days <= 2 * in_days(rise.length);
    const Duration alert_within = std::min(rise.length * 3 / 2, kRecentTrendWindow);
    // A batch rises steeply too, but for less than the whole window, and rarely to a new height.
    const bool may_be_batch = rise.length < kRecentTrendWindow && was_as_full_last_week(disk, store);
    const bool starts_alert = rise.is_steady && !may_be_batch && days <= in_days(alert_within);
    const bool keeps_alert = was_alerting && days <= kLikelyThresholds.critical;
    if (counts || (keeps_alert && !alerts)) use_recent_rise(disk, rise.per_day, days, now);
    if (!starts_alert && !keeps_alert) continue;
    alerts = true;
    const Severity severity = rise.continues ? Severity::kCritical : Severity::kWarning;
    disk.severity = std::max(disk.severity, severity);
  }
  return alerts;
}

// Applies the last day's steady growth. It never pages, because the placement of ledgers can cause it by chance.
void add_last_day_trend(DiskForecast& disk, double per_day, TimeMs now, Severity before) {
  if (disk.severity != Severity::kInfo || per_day < kMinRecentRise) return;
  const double room = std::max(0.0, disk.limit - disk.usage);
  const double days = room / per_day;
  const double warning_days = kLastDayWarningDays * (before >= Severity::kWarning ? kHysteresis : 1);
  if (days <= warning_days) {
    use_recent_rise(disk, per_day, days, now);
    disk.severity = Severity::kWarning;
  } else if (days <= kLikelyThresholds.critical) {
    const double days_until_near_limit = std::max(0.0, room - kNearLimitMargin) / per_day;
    disk.near_limit_ms = now + rounded(days_until_near_limit * kDayMs);
  }
}

// Returns the used bytes that are neither in a known topic nor deleted.
double bytes_outside_topics(double used_bytes, const results::Evaluation& evaluation) {
  const double topic_bytes = static_cast<double>(evaluation.totals().topics.disk_bytes());
  const std::optional<results::DiskUse>& use = evaluation.storage.disks;
  const double deleted_bytes = use ? static_cast<double>(use->deleted_bytes.value_or(0)) : 0;
  return std::max(0.0, used_bytes - topic_bytes - deleted_bytes);
}

// Returns a warning, with no trailing full stop, if the forecast omits much data. Returns an empty string otherwise, or
// if the disks have enough usage history, because their trend includes all data.
std::string omitted_data_warning(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  if (!snapshot.covers_all_topics()) {
    if (std::ranges::none_of(evaluation.disks, &DiskForecast::lacks_trend)) return {};
    return "Without more disk history, this counts only some of the cluster's topics";
  }
  const auto is_measured = [](const DiskForecast& disk) { return disk.extra_per_day || disk.usage_per_new_byte == 0; };
  if (std::ranges::all_of(evaluation.disks, is_measured)) return {};

  double used_bytes = 0;
  double room_bytes = results::kUnlimited;  // what can be written to the cluster until the first disk is full
  for (const DiskForecast& disk : evaluation.disks) {
    used_bytes += disk.usage * disk.size_bytes;
    if (disk.usage_per_new_byte == 0) continue;
    room_bytes = std::min(room_bytes, std::max(0.0, disk.limit - disk.usage) / disk.usage_per_new_byte);
  }
  const double unknown_topic_bytes = evaluation.growth.unknown_bytes + partly_read_bytes(snapshot, evaluation);
  const double unknown_bytes = std::min(used_bytes, unknown_topic_bytes + bytes_outside_topics(used_bytes, evaluation));
  const bool has_warning = most_urgent_disk(evaluation)->severity != Severity::kInfo;
  bool needs_caveat = false;
  if (!has_warning) {
    needs_caveat = unknown_bytes > kMaxUnknownShare * used_bytes || unknown_bytes * kMaxUnknownGrowth > room_bytes;
  } else {
    const double possible_topic_bytes = evaluation.storage.may_omit_topics() ? unknown_bytes : unknown_topic_bytes;
    needs_caveat = possible_topic_bytes > kMaxUnknownShare * used_bytes || unknown_bytes > kMaxOtherShare * used_bytes;
  }
  if (used_bytes == 0) return {};
  const auto percent_of_used = [&](double bytes) { return std::ceil(kPercent * std::min(1.0, bytes / used_bytes)); };
  if (needs_caveat)
    return fmt::format("The growth rate is unknown for {:.0f}% of the stored data", percent_of_used(unknown_bytes));
  const double short_history_bytes = evaluation.growth.short_history_bytes;
  if (has_warning || short_history_bytes * kMaxUnknownGrowth <= room_bytes) return {};
  return fmt::format("Less than a week of traffic is known for {:.0f}% of the stored data",
                     percent_of_used(short_history_bytes));
}

// True if any of `disks` had a warning or a page in the previous poll.
bool had_warning(std::span<const DiskForecast> disks, const history::TimeSeriesStore& store) {
  for (const DiskForecast& disk : disks) {
    const LastForecast last = kLastForecast.load(store, disk_series_name(disk.bookie, disk.dir));
    if (static_cast<Severity>(last.severity) != Severity::kInfo) return true;
  }
  return false;
}

// True if disk `a` needs attention before `b`.
bool is_more_urgent(const DiskForecast& a, const DiskForecast& b) {
  if (a.severity != b.severity) return a.severity > b.severity;
  if (a.full_ms != b.full_ms) return a.full_ms.value_or(INT64_MAX) < b.full_ms.value_or(INT64_MAX);
  return a.limit - a.usage < b.limit - b.usage;
}

}  // namespace

void forecast_disks(const model::Snapshot& snapshot, const Thresholds& thresholds, history::TimeSeriesStore& store,
                    results::Evaluation& evaluation) {
  const auto now = snapshot.at_ms;
  for (const model::BookieView& bookie : snapshot.bookies) {
    // An unregistered bookie receives no writes, and may have been decommissioned.
    if (bookie.status == kUnregistered) continue;
    for (const results::Disk& disk : evaluation.measured_disks.of(bookie.name).directories) {
      DiskForecast& forecast = evaluation.disks.emplace_back();
      static_cast<results::Disk&>(forecast) = disk;
      forecast.has_unmonitored_topics = !snapshot.covers_all_topics();
    }
  }
  add_extra_growth(store, thresholds, evaluation);
  // Ledgers land on random bookies, so the disk that fills first changes. The cluster's warning must outlast that.
  const Severity cluster_before = had_warning(evaluation.disks, store) ? Severity::kWarning : Severity::kInfo;
  for (auto& disk : evaluation.disks) {
    const auto key = disk_series_name(disk.bookie, disk.dir);
    auto last = kLastForecast.load(store, key);
    disk.peaks = daily_peaks(disk, evaluation.growth, store, daily_cycle_length(thresholds));
    const Severity before = std::max(static_cast<Severity>(last.severity), cluster_before);
    forecast_fill_date(disk, evaluation.growth, now, before);
    add_last_day_trend(disk, last_day_growth_per_day(disk, store, thresholds), now, before);
    const bool alerts = add_recent_trend(disk, store, now, last.alerts_for_recent_trend != 0);
    add_near_limit_date(disk, evaluation.growth, now);
    add_large_swing(disk, store, thresholds.disk_window / 2);
    last.alerts_for_recent_trend = alerts ? 1 : 0;
    last.severity = static_cast<std::int64_t>(disk.severity);
    last.full = {disk.full_ms.value_or(0)};
    kLastForecast.save(store, key, now, last);
  }
  evaluation.growth.caveat = omitted_data_warning(snapshot, evaluation);
}

std::optional<TimeMs> earliest_warned_fill_ms(const history::TimeSeriesStore& store, const model::Snapshot& snapshot) {
  OptionalTime first;
  for (const auto& bookie : snapshot.bookies) {
    for (const auto& [dir, usage] : all_directories(bookie)) {
      const auto last = kLastForecast.load(store, disk_series_name(bookie.name, dir));
      if (static_cast<Severity>(last.severity) != Severity::kInfo) first = earlier_of(first, last.full.ms);
    }
  }
  return first.get();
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
  auto disks = evaluation.disks;
  for (auto& disk : disks) {
    disk.usage = usage_after_freeing(disk, freed).value_or(disk.usage);
    // Assume that a read-only bookie becomes writable once the space is freed.
    if (disk.usage_per_new_byte == 0) disk.usage_per_new_byte = disk.usage_per_old_byte;
    if (assumed_cleanup.stops_unexplained && disk.unexplained_per_day()) disk.extra_per_day = 0;
    if (disk.rises_fast) {
      // The topics' projections do not explain the fast rise, so assume that it continues after the cleanup.
      const double days = std::max(0.0, disk.limit - disk.usage) / disk.per_day;
      set_fill_date(disk, days, evaluation.at_ms);
    } else {
      forecast_fill_date(disk, growth, evaluation.at_ms, Severity::kInfo);
    }
  }
  return disks;
}

bool disks_are_safe_for_now(const results::Evaluation& evaluation) {
  for (const DiskForecast& disk : evaluation.disks) {
    const TimeMs full_ms = disk.pessimistic_full_ms.value_or(disk.full_ms.value_or(INT64_MAX));
    if (in_days(Duration{full_ms - evaluation.at_ms}) <= kSafeDays) return false;
    if (disk.near_limit_ms || disk.large_swing) return false;
    if (disk.usage < kSafeUsage) continue;
    const bool assumes_size = disk.size_estimated && !disk.extra_per_day;
    if (!disk.is_known() || assumes_size || !evaluation.growth.caveat.empty()) return false;
  }
  return true;
}

const DiskForecast* most_urgent_disk(const results::Evaluation& evaluation, std::string_view bookie) {
  const DiskForecast* first = nullptr;
  for (const auto& disk : evaluation.disks) {
    if (!bookie.empty() && disk.bookie != bookie) continue;
    if (first == nullptr || is_more_urgent(disk, *first)) first = &disk;
  }
  return first;
}

}  // namespace tidemark::detector
