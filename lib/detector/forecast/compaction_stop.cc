#include "detector/forecast/compaction_stop.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <ranges>
#include <span>
#include <vector>

#include "base/time.h"
#include "base/units.h"
#include "detector/bookie/settings.h"
#include "detector/constants.h"
#include "detector/forecast/disk_history.h"
#include "detector/forecast/rates.h"
#include "detector/forecast/trend.h"
#include "detector/rule_state.h"
#include "detector/thresholds.h"
#include "history/series/series.h"
#include "history/series/time_series_store.h"
#include "model/results/evaluation.h"
#include "model/results/forecast.h"

namespace tidemark::detector {
namespace {

// Returns the bytes that all bookies received in the last day, or 0 with less history.
double measured_bytes_per_day(const results::Evaluation& evaluation, const history::TimeSeriesStore& store,
                              Duration day) {
  const std::vector<history::Point> rates = points_in(store, kPublishRateSeries);
  if (time_covered_by(rates) < day) return 0;
  const std::span<const history::Point> last_day = last_points(rates, day);
  double sum = 0;
  for (const history::Point& rate : last_day) sum += static_cast<double>(rate.value);
  const double published = sum / static_cast<double>(last_day.size()) * kSecondsPerDay;
  return published * evaluation.totals().topics.disk_bytes_per_stored_byte();
}

// Returns the days after which fewer than `live_bytes` of one day's writes are still stored. Traffic without a
// projection is not stored for long.
int days_until_fewer_are_live(double live_bytes, const results::Growth& growth) {
  double longer_lived = 0;
  for (const auto& [days, bytes] : growth.written_by_lifetime | std::views::reverse) {
    longer_lived += bytes;
    if (longer_lived >= live_bytes) return days;
  }
  return 0;
}

}  // namespace

std::optional<results::CompactionStop> find_compaction_stop(const model::BookieView& bookie, const results::Disk& disk,
                                                            const results::Evaluation& evaluation,
                                                            const history::TimeSeriesStore& store,
                                                            const Thresholds& thresholds) {
  constexpr double kMinorCompactionThreshold = 0.2;
  if (compacts_when_full(bookie)) return std::nullopt;
  const results::Growth& growth = evaluation.growth;
  double written = 0;
  for (const double bytes : std::views::values(growth.written_by_lifetime)) written += bytes;
  written = std::max(written, measured_bytes_per_day(evaluation, store, thresholds.day()));
  const results::CompactionStop stop{.usage = suspension_usage_ratio(bookie),
                                     .written_per_day = written * disk.usage_per_new_byte};

  // Minor compaction continues, and frees each entry log by this many days later. That is no delay if all data is
  // stored for equally long.
  const int delay_days = days_until_fewer_are_live(kMinorCompactionThreshold * written, growth) -
                         days_until_fewer_are_live(compaction_threshold(bookie) * written, growth);
  if (delay_days * stop.written_per_day <= disk.limit - stop.usage) return std::nullopt;

  const UsageSeries usage = usage_history(disk, store);
  const auto is_above = [&](const history::Point& point) {
    return static_cast<double>(point.value) >= stop.usage * kMillion;
  };
  if (time_covered_by(usage) >= thresholds.day() && std::ranges::all_of(last_points(usage, thresholds.day()), is_above))
    return std::nullopt;
  return stop;
}

double days_until_full(const results::DiskForecast& disk, const std::function<double(double usage)>& days_until) {
  const double days = days_until(disk.limit);
  if (!disk.compaction_stop) return days;
  const auto [usage, written_per_day] = *disk.compaction_stop;
  const double days_until_stop = disk.usage >= usage ? 0 : days_until(usage);
  const double room = std::max(0.0, disk.limit - std::max(usage, disk.usage));
  return std::min(days, days_until_stop + room / written_per_day);
}

}  // namespace tidemark::detector
