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
#include "detector/forecast/growth.h"
#include "detector/forecast/rates.h"
#include "detector/forecast/topic_projection.h"
#include "detector/forecast/unexplained.h"
#include "detector/rules/constants.h"
#include "detector/rules/rule_state.h"

namespace tidemark::detector {
namespace {

using model::Severity;
using results::DiskForecast;
using results::Scenario;

// The severity thresholds of one scenario, in days until the disk is full.
struct SeverityThresholds {
  Scenario scenario;
  double warning;
  double critical;
};
// Each row has a scenario and the days left that cause a warning and a critical finding. Less likely scenarios have
// shorter thresholds, to avoid false alarms.
constexpr auto kSeverityThresholds =
    std::to_array<SeverityThresholds>({{Scenario::kJobsReturn, kOutlookDays, 3},
                                       {Scenario::kYoungBacklogsLevelOff, kOutlookDays, 0},
                                       {Scenario::kYoungBacklogsGrow, 5, 1.25},
                                       {Scenario::kAllBacklogsGrow, 2, 0.5}});
// To avoid flapping, a severity is lowered only when the days left exceed its threshold by this factor.
constexpr double kHysteresis = 1.5;

// One forecast is noticeably earlier than another if it leaves less than this fraction of the other's time.
constexpr double kNoticeablyEarlierRatio = 0.8;
// If two plausible forecasts differ by more than this factor, such as 4 days and 15 days, the earlier one is shown.
constexpr double kFarLaterFactor = 3;

// The state file has these numbers.
static_assert(static_cast<int>(Severity::kInfo) == 0 && static_cast<int>(Severity::kWarning) == 1 &&
              static_cast<int>(Severity::kCritical) == 2);

struct LastForecast : RuleState {
  std::int64_t severity = 0;
  Timestamp full;

  auto fields() { return std::tie(severity, full); }
};
// Each disk's forecast from the previous poll, keyed by disk_series_name().
constexpr StateTable<LastForecast> kLastForecast{"forecast"};

const std::vector<double>& gained_bytes_in_scenario(Scenario scenario, const results::Growth& growth) {
  return growth.gained_bytes.at(static_cast<std::size_t>(scenario));
}

// Returns the disk's predicted usage ratio in `days`, if the topics grow by `gained_bytes` until then.
double usage_after(const DiskForecast& disk, double gained_bytes, double days) {
  const double projected =
      disk.usage + gained_bytes * disk.usage_per_new_byte + disk.unexplained_per_day.value_or(0) * days;
  if (!disk.trend_per_day) return projected;
  // The trend already includes the past growth of the monitored topics, so the two must not be added.
  return std::max(projected, disk.usage + *disk.trend_per_day * days);
}

// Returns how far short-lived peaks, such as from open ledgers, lift the disk usage above its trend on the day
// forecast_days()[step]. Without measured peaks, assumes at most 10% of the growth, so that a disk that does not grow
// is never forecast to fill.
double peak_above_trend(const DiskForecast& disk, const results::Growth& growth, double gained_bytes,
                        std::size_t step) {
  if (!disk.peaks.empty()) return disk.peaks[step];
  return std::clamp(gained_bytes / 10, 0.0, growth.fluctuation_bytes) * disk.usage_per_new_byte;
}

// Returns the days until the disk reaches the usage `level`, or kUnlimited if that takes more than ten years.
double days_until(double level, const DiskForecast& disk, const results::Growth& growth, Scenario scenario) {
  constexpr double kMaxDays = 3650;
  const auto days = forecast_days();
  const auto& gained_bytes = gained_bytes_in_scenario(scenario, growth);
  const auto trend = [&](std::size_t step) { return usage_after(disk, gained_bytes[step], days[step]); };
  const auto usage = [&](std::size_t step) {
    return trend(step) + peak_above_trend(disk, growth, gained_bytes[step], step);
  };
  std::size_t step = 1;
  while (step + 1 < days.size() && usage(step) < level) ++step;
  // Interpolate within the step that reaches `level`. If no step does, extrapolate the trend of the last step.
  const auto rise = usage(step) >= level ? usage(step) - usage(step - 1) : trend(step) - trend(step - 1);
  if (rise <= 0) return results::kUnlimited;
  if (disk.usage >= level) return 0;
  const auto left = std::lerp(days[step - 1], days[step], (level - usage(step - 1)) / rise);
  return left <= kMaxDays ? left : results::kUnlimited;
}

// Returns for how many days the disk is assumed to have grown since its usage was read, so that its date does not
// recede while the bookie is unreachable. The limit lets every warning reach its date, but keeps a dead bookie with
// ample space from ever paging. The backlogs that only the last scenario counts are at most a day old.
double unobserved_days(const DiskForecast& disk, Scenario scenario) {
  const double max_days = scenario == Scenario::kAllBacklogsGrow ? 1 : kOutlookDays;
  return std::min(in_days(disk.usage_age), max_days);
}

// Returns the days until the disk reaches its usage limit. If a much earlier peak only narrowly misses the limit,
// returns the days until that peak, because the forecast is not exact.
double days_left(const DiskForecast& disk, const results::Growth& growth, Scenario scenario) {
  constexpr double kNearlyAll = 0.95;
  constexpr double kMaxGap = 0.01;
  const auto near_limit = std::max(disk.limit - kMaxGap, std::lerp(disk.usage, disk.limit, kNearlyAll));
  const auto full = days_until(disk.limit, disk, growth, scenario);
  const auto nearly_full = days_until(near_limit, disk, growth, scenario);
  const bool narrowly_misses_limit = nearly_full <= in_days(kForecastHorizon) && full > kFarLaterFactor * nearly_full;
  const double days_after_last_read = narrowly_misses_limit ? nearly_full : full;
  return std::max(0.0, days_after_last_read - unobserved_days(disk, scenario));
}

Severity severity_for_days_left(double days, const SeverityThresholds& day_limits, Severity before) {
  if (days < day_limits.critical * (before >= Severity::kCritical ? kHysteresis : 1)) return Severity::kCritical;
  if (days <= day_limits.warning * (before >= Severity::kWarning ? kHysteresis : 1)) return Severity::kWarning;
  return Severity::kInfo;
}

void set_fill_date(DiskForecast& disk, double days, TimeMs now) {
  disk.full_ms = now + rounded(days * kDayMs);
  if (days > 0) disk.per_day = (disk.limit - disk.usage) / (days + unobserved_days(disk, disk.scenario));
}

// True if recent backlogs whose consumers may still return (Permanence::kYoung) cause more than a tenth of the growth.
// Backlogs under a day old are left out of the comparison.
bool depends_on_young_backlogs(const results::Growth& growth) {
  double young = 0;
  double lasting = 0;
  for (const auto& source : growth.sources) {
    if (source.permanence == results::Permanence::kYoung) young += source.bytes_per_day;
    if (source.permanence == results::Permanence::kLasting) lasting += std::max(0.0, source.bytes_per_day);
  }
  return 10 * young > young + lasting;
}

// True if, among the backlogs up to a day old, the fastest-growing one has no consumer, as with a nightly job.
bool may_be_nightly_job(const results::Growth& growth) {
  const auto fastest =
      std::ranges::find(growth.sources, results::Permanence::kSameDay, &results::GrowthSource::permanence);
  return fastest != growth.sources.end() && fastest->cause == results::GrowthCause::kIdle;
}

// True if the largest source of growth is a recent backlog without a consumer, which may belong to a periodic job whose
// schedule is not known yet.
bool may_be_job_with_unknown_schedule(const results::Growth& growth) {
  return !growth.sources.empty() && growth.sources.front().cause == results::GrowthCause::kIdle &&
         growth.sources.front().permanence != results::Permanence::kLasting;
}

// True if the disk fills within kOutlookDays even if periodic jobs consume their backlogs and the growth is a third
// lower than predicted. The margin is needed because the first forecast of a job's backlog can be too high, for example
// if the known traffic includes no weekend.
bool fills_even_with_slower_growth(const DiskForecast& disk, const results::Growth& growth) {
  return days_until(std::lerp(disk.usage, disk.limit, 1.5), disk, growth, Scenario::kJobsReturn) <= kOutlookDays;
}

// Returns the number of days left below which a scenario is critical. While the disk is more than ten percentage points
// below its limit, the threshold is lowered if a periodic job may still return and consume the backlog.
double critical_days(const SeverityThresholds& day_limits, const DiskForecast& disk, const results::Growth& growth,
                     Severity before) {
  if (disk.limit - disk.usage <= 2 * kNearLimitMargin) return day_limits.critical;
  // Give a possible periodic job time to return, unless the disk is critical even without the job's backlog.
  const bool awaits_job = before != Severity::kCritical && may_be_job_with_unknown_schedule(growth) &&
                          days_left(disk, growth, Scenario::kNone) > day_limits.critical;
  switch (day_limits.scenario) {
    case Scenario::kJobsReturn:
      return awaits_job && !fills_even_with_slower_growth(disk, growth) ? 0 : day_limits.critical;
    case Scenario::kYoungBacklogsGrow:
      return awaits_job ? day_limits.critical / 2 : day_limits.critical;
    case Scenario::kAllBacklogsGrow:
      return may_be_nightly_job(growth) ? day_limits.critical / 2 : day_limits.critical;
    case Scenario::kNone:
    case Scenario::kYoungBacklogsLevelOff:
      break;
  }
  return day_limits.critical;
}

// The days until a disk is full in one forecast scenario, and the resulting severity.
struct ScenarioOutcome {
  Scenario scenario;
  double days;
  Severity severity;
};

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
  std::array<ScenarioOutcome, kSeverityThresholds.size()> outcomes{};
  std::ranges::transform(kSeverityThresholds, outcomes.begin(), [&](SeverityThresholds day_limits) {
    day_limits.critical = critical_days(day_limits, disk, growth, before);
    const auto days = days_left(disk, growth, day_limits.scenario);
    return ScenarioOutcome{day_limits.scenario, days, severity_for_days_left(days, day_limits, before)};
  });
  const auto [jobs, level_off, young, all] = outcomes;
  disk.severity = std::ranges::max(outcomes, {}, &ScenarioOutcome::severity).severity;

  auto shown = prefers_jobs_return_outcome(jobs, young) ? jobs : young;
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
      (usage_after(disk, gained_bytes_in_scenario(shown.scenario, growth)[outlook], outlook_days) - disk.usage) /
      outlook_days;
  disk.full_ms.reset();
  // A date that counts only some topics can be far too late, so it is given only if it already is a warning.
  if (disk.lacks_trend() && disk.severity == Severity::kInfo) return;
  const bool is_misleadingly_distant = !growth.caveat.empty() && shown.days > in_days(kForecastHorizon);
  if (shown.days != results::kUnlimited && !is_misleadingly_distant) set_fill_date(disk, shown.days, now);
}

// If a sudden rise in usage would fill the disk earlier than forecast, uses that date and makes the forecast critical.
void add_fast_rise(DiskForecast& disk, const history::TimeSeriesStore& store, TimeMs now) {
  const auto per_day = fast_rise_per_day(disk, store);
  if (!per_day) return;
  const double days_after_last_read = (disk.limit - disk.usage) / *per_day;
  const double days = std::max(0.0, days_after_last_read - unobserved_days(disk, Scenario::kJobsReturn));
  if (disk.full_ms && *disk.full_ms <= now + rounded(days * kDayMs)) return;
  set_fill_date(disk, days, now);
  disk.per_day = *per_day;
  disk.scenario = Scenario::kJobsReturn;
  disk.pessimistic_full_ms.reset();
  disk.optimistic_full_ms.reset();
  disk.rises_fast = true;
  disk.severity = Severity::kCritical;
}

// Returns a warning, with no trailing full stop, if the forecast omits much data. Returns an empty string otherwise, or
// if the disks have enough usage history, because their measured growth includes all data.
std::string omitted_data_warning(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  constexpr double kMuchTopicData = 0.2;
  constexpr double kMuchUsedSpace = 1.0 / 3;
  constexpr double kMuchPartlyReadData = 0.05;  // lower, because a small backlog can cause most of the growth
  if (!snapshot.covers_all_topics()) {
    if (std::ranges::none_of(evaluation.disks, &DiskForecast::lacks_trend)) return {};
    return "Without more disk history, this counts only some of the cluster's topics";
  }
  const auto is_measured = [](const auto& disk) { return disk.unexplained_per_day || disk.usage_per_new_byte == 0; };
  if (std::ranges::all_of(evaluation.disks, is_measured)) return {};
  double used = 0;
  for (const auto& disk : evaluation.disks) used += disk.usage * disk.size_bytes;
  const auto& topics = evaluation.totals().topics;
  const auto topic_bytes = static_cast<double>(topics.disk_bytes());
  const auto unknown_topics = evaluation.growth.unknown_bytes;
  const auto other = std::max(0.0, used - evaluation.growth.projected_bytes - unknown_topics);
  // If some topics could not be read, all used space beyond the known topics may belong to them.
  const auto unread = evaluation.storage.may_omit_topics() ? std::max(0.0, used - topic_bytes) : 0;
  const auto stored = std::max({1.0, used, topic_bytes});
  if (unknown_topics + unread > kMuchTopicData * used || unknown_topics + other > kMuchUsedSpace * used)
    return fmt::format("The growth rate is unknown for {:.0f}% of the stored data",
                       kPercent * (unknown_topics + other) / stored);
  const auto partly_read = partly_read_bytes(snapshot, evaluation) / stored;
  if (partly_read <= kMuchPartlyReadData) return {};
  return fmt::format("Topics with {:.0f}% of the stored data were only partly read", kPercent * partly_read);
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
  measure_unexplained_growth(evaluation.disks, store, thresholds);
  evaluation.growth.caveat = omitted_data_warning(snapshot, evaluation);
  for (auto& disk : evaluation.disks) {
    const auto key = disk_series_name(disk.bookie, disk.dir);
    auto last = kLastForecast.load(store, key);
    disk.peaks = daily_peaks(disk, gained_bytes_in_scenario(Scenario::kJobsReturn, evaluation.growth), store,
                             daily_cycle_length(thresholds));
    forecast_fill_date(disk, evaluation.growth, now, static_cast<Severity>(last.severity));
    add_fast_rise(disk, store, now);
    last.severity = static_cast<std::int64_t>(disk.severity);
    last.full = {disk.full_ms.value_or(0)};
    kLastForecast.save(store, key, now, last);
  }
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
    if (assumed_cleanup.stops_unexplained && disk.unexplained_per_day) disk.unexplained_per_day = 0;
    if (disk.rises_fast) {
      // The topics' projections do not explain the fast rise, so assume that it continues after the cleanup.
      set_fill_date(disk, std::max(0.0, disk.limit - disk.usage) / disk.per_day, evaluation.at_ms);
    } else if (assumed_cleanup.keeps_scenario) {
      const auto days = days_left(disk, growth, disk.scenario);
      disk.full_ms.reset();
      if (days != results::kUnlimited) set_fill_date(disk, days, evaluation.at_ms);
    } else {
      forecast_fill_date(disk, growth, evaluation.at_ms, Severity::kInfo);
    }
  }
  return disks;
}

bool fills_within_horizon(const DiskForecast& disk, TimeMs now) {
  return disk.full_ms && Duration{*disk.full_ms - now} <= kForecastHorizon;
}

bool is_more_urgent(const DiskForecast& a, const DiskForecast& b, TimeMs now) {
  const auto rank = [&](const DiskForecast& disk) {
    return std::tuple(-static_cast<int>(disk.severity), fills_within_horizon(disk, now) ? *disk.full_ms : INT64_MAX,
                      disk.limit - disk.usage);
  };
  return rank(a) < rank(b);
}

const DiskForecast* most_urgent_disk(const results::Evaluation& evaluation, std::string_view bookie) {
  const DiskForecast* first = nullptr;
  for (const auto& disk : evaluation.disks) {
    if (!bookie.empty() && disk.bookie != bookie) continue;
    if (first == nullptr || is_more_urgent(disk, *first, evaluation.at_ms)) first = &disk;
  }
  return first;
}

}  // namespace tidemark::detector
