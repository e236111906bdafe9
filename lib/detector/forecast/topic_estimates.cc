#include <algorithm>
#include <cmath>

#include "detector/forecast/compaction_stop.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/estimates.h"
#include "detector/forecast/growth.h"
#include "detector/forecast/rates.h"

namespace tidemark::detector {
namespace {

using results::Assumption;
using results::DiskForecast;
using results::Scenario;

// Returns how far short-lived peaks, such as from open ledgers, lift the disk usage above its trend in
// `days`. A measured peak comes within a day. Without measured peaks, assumes at most a part of the growth, so that a
// disk that does not grow is never forecast to fill.
double peak_above_trend(const DiskForecast& disk, const results::Growth& growth, double gained_bytes, double days) {
  if (disk.daily_peak) return *disk.daily_peak * std::min(1.0, days);
  return std::clamp(gained_bytes * kMaxPeakShareOfGrowth, 0.0, growth.fluctuation_bytes) * disk.usage_per_new_byte;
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

}  // namespace

double days_until(double level, const DiskForecast& disk, const results::Growth& growth, Scenario scenario,
                  double factor) {
  const std::span<const double> days = forecast_days();
  const std::vector<double>& gained_bytes = growth.gained_in(scenario);
  double previous_usage = disk.usage;
  for (std::size_t step = 1; step < days.size(); ++step) {
    const double peak = peak_above_trend(disk, growth, gained_bytes[step], days[step]);
    const double usage = disk.usage + factor * gained_bytes[step] * disk.usage_per_new_byte + peak;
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

std::vector<results::Estimate> estimate_from_topics(const DiskForecast& disk, const results::Growth& growth) {
  std::vector<results::Estimate> estimates;
  const auto add = [&](Scenario scenario, Assumption assumption, double factor = 1) {
    const double days =
        days_until_full(disk, [&](double level) { return days_until(level, disk, growth, scenario, factor); });
    if (days == results::kUnlimited) return;
    const double per_day = days > 0 ? (disk.limit - disk.usage) / days : 0;
    estimates.push_back({assumption, days, per_day});
  };
  if (depends_on_young_backlogs(growth)) add(Scenario::kYoungBacklogsGrow, Assumption::kYoungBacklogsGrow);
  add(Scenario::kJobsReturn, Assumption::kTrafficRepeats);
  add(Scenario::kAllBacklogsGrow, Assumption::kAllBacklogsGrow);
  // Growth that is forecast to end just short of the limit may well reach it. A disk with a history shows that
  // by its own peaks and trends.
  if (estimates.empty() && !disk.daily_peak)
    add(Scenario::kJobsReturn, Assumption::kProjectionIsLow, /*factor=*/4.0 / 3);
  return estimates;
}

}  // namespace tidemark::detector
