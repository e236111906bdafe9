#include "detect/disks.h"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <span>
#include <string>
#include <string_view>

#include "base/rounded.h"
#include "detect/filling.h"
#include "detect/kept_figure.h"
#include "detect/trend.h"

namespace tidemark::detect {
namespace {

constexpr double kDefaultLimit = 0.95;  // BookKeeper's diskUsageThreshold
constexpr double kMillion = 1e6;        // usage is kept in millionths
constexpr double kLeastRise = 0.02 * kMillion;
constexpr double kDayMs = 86400000;
constexpr int kUnregistered = -1;

using Points = std::span<const history::Point>;

std::string figure_name(std::string_view bookie, std::string_view dir) {
  return "disk " + std::string(bookie) + " " + std::string(dir);
}

Points from(Points points, TimeMs at) {
  const auto first = std::find_if(points.begin(), points.end(), [&](const auto& point) { return point.at >= at; });
  return points.subspan(static_cast<std::size_t>(first - points.begin()));
}

Points until(Points points, TimeMs at) {
  const auto end = std::find_if(points.begin(), points.end(), [&](const auto& point) { return point.at > at; });
  return points.first(static_cast<std::size_t>(end - points.begin()));
}

std::int64_t highest(Points points) {
  std::int64_t most = 0;
  for (const auto& point : points) most = std::max(most, point.value);
  return most;
}

std::int64_t lowest(Points points) {
  return std::min_element(points.begin(), points.end(), [](const auto& a, const auto& b) { return a.value < b.value; })
      ->value;
}

// No week is quite like another: less than two waves is still one, and so is what ends less than one higher.
bool is_wave(Points points, Points recent, std::int64_t highest_before, Duration length) {
  const auto wave = highest_wave(points, length);
  const auto rise = points.back().value - lowest(recent);
  return rise < 2 * wave && points.back().value - highest_before < wave;
}

// A growth that ended within the window bends its slope for hours. By night and at weekends it may rise less.
bool still_rises(Points points, const Trend& trend) {
  TrendNeeds needs;
  needs.points = 3;
  const auto latest = trend_of(from(points, trend.to_ms - (trend.to_ms - trend.from_ms) / 3), needs);
  return !latest || latest->per_day.middle >= trend.per_day.middle / 4;
}

// Of the last `length`, where it leads to where the disk never was before, is no wave like those before and goes on.
// Of a disk that `fills` anyway a wave counts, too: one of them will be the last.
std::optional<Trend> steeper(Points points, Duration length, bool fills, const Limits& limits) {
  const auto recent = from(points, points.back().at - length.count());
  const auto before = points.first(points.size() - recent.size());
  if (before.empty() || static_cast<double>(points.back().value - highest(before)) < kLeastRise) return std::nullopt;
  if (!fills && is_wave(points, recent, highest(before), length)) return std::nullopt;
  auto needs = needs_over(length, limits);
  needs.least_rise = kLeastRise;
  const auto trend = trend_of(recent, needs);
  return trend && trend->grows && still_rises(recent, *trend) ? trend : std::nullopt;
}

// What slows down does not go on as it was: where what came since `begin` rises by less than `less` a day, beyond what
// chance explains, it is the present slope.
void slow_down(Trend& trend, Points points, TimeMs begin, double less) {
  TrendNeeds needs;
  needs.points = 8;
  const auto later = trend_of(from(points, begin), needs);
  if (later && later->per_day.high < less) trend.per_day = later->per_day;
}

TimeMs middle_of(const Trend& trend) { return trend.from_ms + (trend.to_ms - trend.from_ms) / 2; }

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
  const history::Figures& figures;
  const Limits& limits;
  const model::BookieView& bookie;
  TimeMs read_ms;  // when the usage was; a bookie that is silent fills on
};

// What a disk that is emptier than all together grows by beyond them, as that of a new bookie does: it ends once it is
// as full as they are.
std::optional<Filling> levelling(const model::DiskOutlook& outlook, const Known& known) {
  const auto* series = known.figures.find(kAllDisks);
  if (series == nullptr) return std::nullopt;
  TrendNeeds needs;
  needs.points = 8;
  const auto all = trend_of(from(series->points(), outlook.from_ms), needs);
  if (!all) return std::nullopt;
  const auto missing = all->start + all->rise - outlook.usage * kMillion;
  const auto beyond = outlook.per_day * kMillion - std::max(0.0, all->per_day.middle);
  if (missing < -kLeastRise || beyond <= 0) return std::nullopt;
  const auto lasts = std::max(0.0, missing) / beyond * kDayMs;
  return Filling{outlook.to_ms + rounded(lasts), beyond / (outlook.per_day * kMillion), {}, false};
}

void add_forecast(model::DiskOutlook& outlook, const Known& known) {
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

void take(model::DiskOutlook& outlook, Trend trend, Points points, const Known& known) {
  outlook.from_ms = trend.from_ms;
  outlook.to_ms = trend.to_ms;
  if (trend.grows) {
    slow_down(trend, points, middle_of(trend), trend.per_day.middle);
    // At a weekend it may rise less; what rested for longer than that, or falls, has turned.
    slow_down(trend, points, outlook.to_ms - known.limits.disk_min_history.count(), trend.per_day.middle / 4);
  }
  outlook.grows = trend.grows && trend.per_day.middle > 0;
  outlook.per_day_low = trend.per_day.low / kMillion;
  outlook.per_day = trend.per_day.middle / kMillion;
  outlook.per_day_high = trend.per_day.high / kMillion;
  if (outlook.grows) add_forecast(outlook, known);
}

TrendNeeds needs_of(const Limits& limits) {
  auto needs = needs_over(limits.disk_min_history, limits);
  needs.least_rise = kLeastRise;
  needs.least_span = limits.disk_min_history;
  return needs;
}

// Most of what it rose by are a lost bookie's ledgers, which end within hours. Where no admin API tells the size of the
// disks, they are taken to hold what is alive and no more.
bool was_copied(Points points, const Known& known) {
  const auto* copies = known.figures.find(recovered_name(known.bookie.name));
  if (copies == nullptr) return false;
  const auto usage = static_cast<double>(points.back().value);
  const auto used = known.bookie.capacity_bytes ? static_cast<double>(*known.bookie.capacity_bytes) * usage / kMillion
                                                : static_cast<double>(known.bookie.live_bytes.value_or(0));
  const auto risen = used * (1 - static_cast<double>(lowest(points)) / usage);
  return risen > 0 && 2 * static_cast<double>(copied_bytes(from(copies->points(), points.front().at))) > risen;
}

// Higher than ever in the earlier half, by more than a wave: no saw-tooth, though the later half may hold a trough.
bool has_left_its_waves(Points points, const Limits& limits) {
  if (points.empty()) return false;
  const auto above = points.back().value - highest(points.first(points.size() / 2));
  return above > highest_wave(points, limits.disk_window / 2);
}

// False: too little history.
bool look_ahead(model::DiskOutlook& outlook, Points points, const Known& known) {
  auto needs = needs_of(known.limits);
  if (has_left_its_waves(points, known.limits)) needs.lows = -1;
  const auto whole = trend_of(points, needs);
  if (!whole) return false;
  const auto blank = outlook;
  take(outlook, *whole, points, known);
  const bool fills = is_in_sight(outlook);
  // The faster it fills, the shorter is the slope that tells in time. Fewer than 8 points tell nothing.
  for (auto length = known.limits.disk_min_history; needs_over(length, known.limits).points >= 8; length /= 2) {
    const auto recent = steeper(points, length, fills, known.limits);
    if (!recent || was_copied(from(points, recent->from_ms), known)) continue;
    auto present = blank;
    take(present, *recent, from(points, recent->from_ms), known);
    if (is_in_sight(present) && (!is_in_sight(outlook) || present.full_ms < outlook.full_ms))
      outlook = std::move(present);
  }
  return true;
}

}  // namespace

std::string recovered_name(std::string_view bookie) { return "recovered " + std::string(bookie); }

std::int64_t copied_bytes(Points points) {
  std::int64_t sum = 0;
  for (std::size_t i = 1; i < points.size(); ++i)
    sum += std::max<std::int64_t>(0, points[i].value - points[i - 1].value);
  return sum;
}

bool is_in_sight(const model::DiskOutlook& outlook) {
  return outlook.full_ms && *outlook.full_ms - outlook.to_ms <= outlook.to_ms - outlook.from_ms;
}

void keep_in_sight(std::vector<model::DiskOutlook>& outlooks, const model::Snapshot& snapshot, const Limits& limits,
                   history::Figures& figures) {
  constexpr Duration kDay{86400000};
  const auto weekend = limits.disk_min_history + kDay;
  for (auto& outlook : outlooks) {
    KeptFigure seen(figures, "in sight", outlook.bookie + " " + outlook.dir, snapshot.at_ms, limits.disk_window);
    const auto usage = rounded(outlook.usage * kMillion);
    if (is_in_sight(outlook)) {
      // Copies or an import of some hours are over when their slope is.
      if (outlook.to_ms - outlook.from_ms > limits.disk_min_history.count() / 2) seen.put(usage);
      outlook.fills = true;
    } else if (seen.before() && snapshot.at_ms - seen.before_ms() <= weekend.count()) {
      const auto points = disk_points(figures, outlook.bookie, outlook.dir);
      outlook.fills = usage >= *seen.before() - highest_wave(until(points, seen.before_ms()), limits.disk_min_history);
    }
  }
}

const model::DiskOutlook* outlook_of(const model::BookieView& bookie, std::span<const model::DiskOutlook> outlooks) {
  constexpr auto kNever = std::numeric_limits<TimeMs>::max();
  const auto limit = usage_limit_of(bookie);
  const auto& dirs = bookie.dir_usage_ratio;
  const auto open = std::count_if(dirs.begin(), dirs.end(), [&](const auto& dir) { return dir.second < limit; });
  const model::DiskOutlook* last = nullptr;
  std::ptrdiff_t watched = 0;
  for (const auto& one : outlooks) {
    if (one.bookie != bookie.name || (open > 0 && one.usage >= limit)) continue;
    ++watched;
    if (last == nullptr || one.full_ms.value_or(kNever) > last->full_ms.value_or(kNever)) last = &one;
  }
  return watched >= open ? last : nullptr;
}

std::optional<TimeMs> first_full_ms(std::span<const model::BookieView> bookies,
                                    std::span<const model::DiskOutlook> outlooks) {
  std::optional<TimeMs> first;
  for (const auto& bookie : bookies) {
    const auto* one = outlook_of(bookie, outlooks);
    if (one != nullptr && is_in_sight(*one) && (!first || *one->full_ms < *first)) first = one->full_ms;
  }
  return first;
}

double usage_limit_of(const model::BookieView& bookie) { return bookie.usage_threshold.value_or(kDefaultLimit); }

std::optional<double> usage_of(const model::BookieView& bookie) {
  std::optional<double> most;
  for (const auto& [dir, ratio] : bookie.dir_usage_ratio) most = std::max(most.value_or(0), ratio);
  return most;
}

std::int64_t highest_wave(Points points, Duration length) {
  std::int64_t most = 0;
  std::size_t first = 0;
  for (std::size_t i = 0; i + 1 < points.size(); ++i) {
    while (points[i].at - points[first].at > length.count()) ++first;
    const auto rise = points[i].value - lowest(points.subspan(first, i - first + 1));
    const auto fall = points[i].value - lowest(points.subspan(i + 1));
    if (2 * fall >= rise) most = std::max(most, rise);
  }
  return most;
}

TrendNeeds needs_over(Duration length, const Limits& limits) {
  const auto slots = length.count() * history::Series::kSlots / std::max<std::int64_t>(1, limits.disk_window.count());
  TrendNeeds needs;
  needs.points = std::min(needs.points, static_cast<std::size_t>(slots * 9 / 10));
  needs.least_span = length * 5 / 6;  // the points are apart
  return needs;
}

std::optional<Trend> usage_trend(std::span<const history::Point> points, const Limits& limits) {
  auto trend = trend_of(points, needs_of(limits));
  if (!trend || !trend->grows) return std::nullopt;
  slow_down(*trend, points, middle_of(*trend), trend->per_day.middle);
  return trend->per_day.middle > 0 ? trend : std::nullopt;
}

std::vector<history::Point> disk_points(const history::Figures& figures, std::string_view bookie,
                                        std::string_view dir) {
  const auto* series = figures.find(figure_name(bookie, dir));
  return series != nullptr ? series->points() : std::vector<history::Point>{};
}

void observe_disks(const model::Snapshot& snapshot, const Limits& limits, history::Figures& figures) {
  for (const auto& bookie : snapshot.bookies) {
    if (!bookie.reachable) continue;
    for (const auto& [dir, ratio] : bookie.dir_usage_ratio) {
      figures.add(figure_name(bookie.name, dir), snapshot.at_ms, rounded(ratio * kMillion), limits.disk_window);
    }
  }
}

std::vector<model::DiskOutlook> disk_outlooks(const model::Snapshot& snapshot, const history::Figures& figures,
                                              const Limits& limits) {
  std::vector<model::DiskOutlook> outlooks;
  for (const auto& bookie : snapshot.bookies) {
    if (bookie.status == kUnregistered) continue;  // nobody writes there
    for (const auto& [dir, ratio] : bookie.dir_usage_ratio) {
      const auto* series = figures.find(figure_name(bookie.name, dir));
      if (series == nullptr) continue;
      model::DiskOutlook outlook;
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
