#include "detect/rules/disk/disks.h"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <span>
#include <string>
#include <string_view>

#include "base/rounded.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/filling.h"
#include "detect/trend/slopes.h"
#include "history/series/series_handle.h"

namespace tidemark::detect {
namespace {

constexpr double kDefaultLimit = 0.95;  // BookKeeper's diskUsageThreshold

using PointSpan = std::span<const history::Point>;

std::string figure_name(std::string_view bookie, std::string_view dir) {
  return "disk " + std::string(bookie) + " " + std::string(dir);
}

// When the usage at `from` reaches `limit` at `per_day`, of which each filling takes its share along when it ends.
std::optional<TimeMs> full_at(double usage, double limit, double per_day, std::span<const Filling> fillings,
                              TimeMs from) {
  constexpr double kFarMs = 3650 * kDayMs;
  auto at = static_cast<double>(from);
  auto rate = per_day / kDayMs;
  for (const auto& filling : fillings) {
    const auto until = std::max(static_cast<double>(filling.ends_ms), at);
    if (usage + rate * (until - at) >= limit) break;
    usage += rate * (until - at);
    at = until;
    rate -= per_day / kDayMs * filling.share;
  }
  if (usage >= limit) return rounded(at);
  if (rate <= 0) return std::nullopt;
  at += (limit - usage) / rate;
  if (at - static_cast<double>(from) > kFarMs) return std::nullopt;
  return rounded(at);
}

struct Known {
  const model::Snapshot& snapshot;
  const history::TimeSeriesStore& figures;
  const Thresholds& limits;
  const model::BookieView& bookie;
  TimeMs read_ms;  // when the usage was; a bookie that is silent fills on
};

// What a disk that is emptier than all together grows by beyond them, as that of a new bookie does: it ends once it is
// as full as they are.
std::optional<Filling> levelling(const model::DiskForecast& outlook, const Known& known) {
  const auto* series = known.figures.find(kAllDisks);
  if (series == nullptr) return std::nullopt;
  TrendNeeds needs;
  needs.points = 8;
  const auto all = trend_of(from(series->points(), outlook.from_ms), needs);
  if (!all) return std::nullopt;
  const auto missing = all->start + all->rise - outlook.usage * kMillion;
  const auto beyond = outlook.per_day * kMillion - std::max(0.0, all->per_day.middle);
  if (missing < -kLeastUsageRise || beyond <= 0) return std::nullopt;
  const auto lasts = std::max(0.0, missing) / beyond * kDayMs;
  return Filling{outlook.to_ms + rounded(lasts), beyond / (outlook.per_day * kMillion), {}, false};
}

void add_forecast(model::DiskForecast& outlook, const Known& known) {
  auto filling = fillings(known.snapshot, known.figures, outlook.from_ms);
  const auto level = levelling(outlook, known);
  for (auto& one : filling) {
    if (level) one.share *= 1 - level->share;  // they have a share of what it grows by as all do
    outlook.filling_share = std::min(1.0, outlook.filling_share + one.share);
  }
  if (level) {
    const auto later = [&](const auto& one) { return one.ends_ms > level->ends_ms; };
    filling.insert(std::find_if(filling.begin(), filling.end(), later), *level);
  }
  const auto full = [&](double per_day) {
    return full_at(outlook.usage, outlook.limit, per_day, filling, known.read_ms);
  };
  outlook.full_earliest_ms = full(outlook.per_day_high);
  outlook.full_ms = full(outlook.per_day);
  outlook.full_latest_ms = full(outlook.per_day_low);
}

void take(model::DiskForecast& outlook, const Trend& trend, const Known& known) {
  outlook.from_ms = trend.from_ms;
  outlook.to_ms = trend.to_ms;
  outlook.grows = trend.grows && trend.per_day.middle > 0;
  outlook.per_day_low = trend.per_day.low / kMillion;
  outlook.per_day = trend.per_day.middle / kMillion;
  outlook.per_day_high = trend.per_day.high / kMillion;
  if (outlook.grows) add_forecast(outlook, known);
}

// Most of what it rose by are a lost bookie's ledgers, which end within hours. Where no admin API tells the size of the
// disks, they are taken to hold what is alive and no more.
bool was_copied(PointSpan points, const Known& known) {
  const auto* copies = known.figures.find(recovered_name(known.bookie.name));
  if (copies == nullptr) return false;
  const auto usage = static_cast<double>(points.back().value);
  const auto used = known.bookie.capacity_bytes ? static_cast<double>(*known.bookie.capacity_bytes) * usage / kMillion
                                                : static_cast<double>(known.bookie.live_bytes.value_or(0));
  const auto risen = used * (1 - static_cast<double>(lowest(points)) / usage);
  return risen > 0 && 2 * static_cast<double>(copied_bytes(from(copies->points(), points.front().at))) > risen;
}

// False: too little history.
bool look_ahead(model::DiskForecast& outlook, PointSpan points, const Known& known) {
  const auto whole = whole_slope(points, known.limits);
  if (!whole) return false;
  const auto blank = outlook;
  take(outlook, *whole, known);
  for (const auto& recent : recent_slopes(points, outlook.limit * kMillion, is_within_horizon(outlook), known.limits)) {
    if (was_copied(from(points, recent.from_ms), known)) continue;
    auto present = blank;
    take(present, recent, known);
    if (is_within_horizon(present) && (!is_within_horizon(outlook) || present.full_ms < outlook.full_ms))
      outlook = std::move(present);
  }
  return true;
}

}  // namespace

std::string recovered_name(std::string_view bookie) { return "recovered " + std::string(bookie); }

std::int64_t copied_bytes(PointSpan points) {
  std::int64_t sum = 0;
  for (std::size_t i = 1; i < points.size(); ++i)
    sum += std::max<std::int64_t>(0, points[i].value - points[i - 1].value);
  return sum;
}

bool is_within_horizon(const model::DiskForecast& outlook) {
  return outlook.full_ms && *outlook.full_ms - outlook.to_ms <= outlook.to_ms - outlook.from_ms;
}

void keep_in_sight(std::vector<model::DiskForecast>& outlooks, const model::Snapshot& snapshot,
                   const Thresholds& limits, history::TimeSeriesStore& figures) {
  constexpr Duration kDay{86400000};
  const auto weekend = limits.disk_min_history + kDay;
  for (auto& outlook : outlooks) {
    SeriesHandle seen(figures, "in sight", outlook.bookie + " " + outlook.dir, snapshot.at_ms, limits.disk_window);
    const auto usage = rounded(outlook.usage * kMillion);
    if (is_within_horizon(outlook)) {
      // Copies or an import of some hours are over when their slope is.
      if (outlook.to_ms - outlook.from_ms > limits.disk_min_history.count() / 2) seen.put(usage);
      outlook.fills = true;
    } else if (seen.before() && snapshot.at_ms - seen.before_ms() <= weekend.count()) {
      const auto points = disk_points(figures, outlook.bookie, outlook.dir);
      outlook.fills = usage >= *seen.before() - highest_wave(until(points, seen.before_ms()), limits.disk_min_history);
    }
  }
}

const model::DiskForecast* outlook_of(const model::BookieView& bookie, std::span<const model::DiskForecast> outlooks) {
  constexpr auto kNever = std::numeric_limits<TimeMs>::max();
  const auto limit = usage_limit_of(bookie);
  const auto& dirs = bookie.dir_usage_ratio;
  const auto open = std::count_if(dirs.begin(), dirs.end(), [&](const auto& dir) { return dir.second < limit; });
  const model::DiskForecast* last = nullptr;
  std::ptrdiff_t watched = 0;
  for (const auto& one : outlooks) {
    if (one.bookie != bookie.name || (open > 0 && one.usage >= limit)) continue;
    ++watched;
    if (last == nullptr || one.full_ms.value_or(kNever) > last->full_ms.value_or(kNever)) last = &one;
  }
  return watched >= open ? last : nullptr;
}

std::optional<TimeMs> first_full_ms(std::span<const model::BookieView> bookies,
                                    std::span<const model::DiskForecast> outlooks) {
  std::optional<TimeMs> first;
  for (const auto& bookie : bookies) {
    const auto* one = outlook_of(bookie, outlooks);
    if (one != nullptr && is_within_horizon(*one) && (!first || *one->full_ms < *first)) first = one->full_ms;
  }
  return first;
}

double usage_limit_of(const model::BookieView& bookie) { return bookie.usage_threshold.value_or(kDefaultLimit); }

std::optional<double> usage_of(const model::BookieView& bookie) {
  std::optional<double> most;
  for (const auto& [dir, ratio] : bookie.dir_usage_ratio) most = std::max(most.value_or(0), ratio);
  return most;
}

std::vector<history::Point> disk_points(const history::TimeSeriesStore& figures, std::string_view bookie,
                                        std::string_view dir) {
  const auto* series = figures.find(figure_name(bookie, dir));
  return series != nullptr ? series->points() : std::vector<history::Point>{};
}

void observe_disks(const model::Snapshot& snapshot, const Thresholds& limits, history::TimeSeriesStore& figures) {
  for (const auto& bookie : snapshot.bookies) {
    if (!bookie.reachable) continue;
    for (const auto& [dir, ratio] : bookie.dir_usage_ratio) {
      figures.add(figure_name(bookie.name, dir), snapshot.at_ms, rounded(ratio * kMillion), limits.disk_window);
    }
  }
}

std::vector<model::DiskForecast> disk_outlooks(const model::Snapshot& snapshot, const history::TimeSeriesStore& figures,
                                               const Thresholds& limits) {
  std::vector<model::DiskForecast> outlooks;
  for (const auto& bookie : snapshot.bookies) {
    if (bookie.status == kUnregistered) continue;  // nobody writes there
    for (const auto& [dir, ratio] : bookie.dir_usage_ratio) {
      const auto* series = figures.find(figure_name(bookie.name, dir));
      if (series == nullptr) continue;
      model::DiskForecast outlook;
      outlook.bookie = bookie.name;
      outlook.dir = dir;
      outlook.usage = ratio;
      outlook.limit = usage_limit_of(bookie);
      if (look_ahead(outlook, series->points(), {snapshot, figures, limits, bookie, series->last_ms()}))
        outlooks.push_back(std::move(outlook));
    }
  }
  return outlooks;
}

}  // namespace tidemark::detect
