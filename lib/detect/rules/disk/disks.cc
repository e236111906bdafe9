#include "detect/rules/disk/disks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <numeric>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/optional_time.h"
#include "base/rounded.h"
#include "base/units.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/temporary_growth.h"
#include "detect/rules/held_trend.h"
#include "detect/trend/slopes.h"
#include "model/reachable_bookies.h"

namespace tidemark::detect {
namespace {

constexpr double kDefaultLimit = 0.95;  // default of BookKeeper's diskUsageThreshold

// The key is filling_key(). The size of the cause is the disk usage, in millionths.
constexpr StateTable<HeldTrend> kFilling{"held_forecast"};

constexpr Duration kImminent = std::chrono::hours{24};
// Has a sample for the last poll in which a disk of the bookie was forecast to be full within kImminent.
constexpr SeriesTable kLastImminent{"disk_imminent"};

// The key is a disk_series(). Holds the same usage with one point per poll, for at most about three hours.
constexpr SeriesTable kLatestUsage{"latest"};
// The key is a disk_series(). Holds the peaks from which usage fell again, which the means of that series hide.
constexpr SeriesTable kUsualPeaks{"peaks"};
constexpr Duration kPeakWindow = 2 * kOneDay;  // two major compactions

using PointSpan = std::span<const history::Point>;

std::optional<double> fullest(const std::map<std::string, double>& dirs) {
  std::optional<double> max;
  for (const auto& [dir, ratio] : dirs) max = std::max(max.value_or(0), ratio);
  return max;
}

// Returns when disk `usage`, measured at `from` and growing by `per_day`, reaches `limit`. The rate drops as each of
// `temporary_growths` ends. Returns nullopt if the limit is more than ten years away.
std::optional<TimeMs> full_at(double usage, double limit, double per_day,
                              std::span<const TemporaryGrowth> temporary_growths, TimeMs from) {
  constexpr double kMaxForecastMs = 3650 * kDayMs;
  auto at = static_cast<double>(from);
  auto rate = per_day / kDayMs;
  for (const auto& temporary : temporary_growths) {
    const auto until = std::max(static_cast<double>(temporary.ends_ms), at);
    if (usage + rate * (until - at) >= limit) break;
    usage += rate * (until - at);
    at = until;
    rate -= per_day / kDayMs * temporary.share;
  }
  if (usage >= limit) return rounded(at);
  if (rate <= 0) return std::nullopt;
  at += (limit - usage) / rate;
  if (at - static_cast<double>(from) > kMaxForecastMs) return std::nullopt;
  return rounded(at);
}

struct ForecastInput {
  const model::Snapshot& snapshot;
  const history::TimeSeriesStore& store;
  const Thresholds& thresholds;
  const model::BookieView& bookie;
  TimeMs read_ms;  // time of the last usage sample, from which the forecast is extrapolated
};

// Returns the mean usage of the bookie's ledger directories in their first samples since `at`, in millionths.
double mean_usage_at(TimeMs at, const ForecastInput& input) {
  double sum = 0;
  for (const auto& [dir, ratio] : input.bookie.dir_usage_ratio) {
    const auto later = points_in(input.store, disk_series(input.bookie.name, dir), at);
    sum += later.empty() ? ratio * kMillion : static_cast<double>(later.front().value);
  }
  return sum / static_cast<double>(input.bookie.dir_usage_ratio.size());
}

// A bookie that is emptier than the cluster average, such as a new one, grows faster until it catches up. Returns that
// extra growth for one of its ledger directories. The directories of one bookie do not catch up with each other.
std::optional<TemporaryGrowth> catch_up_growth(const model::DiskForecast& forecast, const ForecastInput& input) {
  const auto cluster = points_in(input.store, kAllDisks, forecast.from_ms);
  if (cluster.empty() || is_index(forecast)) return std::nullopt;
  if (static_cast<double>(cluster.front().value) - mean_usage_at(cluster.front().at, input) < kMinUsageRise)
    return std::nullopt;
  const auto all = trend_of(cluster, {.points = 8});
  if (!all) return std::nullopt;
  const auto missing = all->start + all->rise - forecast.usage * kMillion;
  const auto excess = forecast.per_day * kMillion - std::max(0.0, all->per_day.middle);
  if (missing < -kMinUsageRise || excess <= 0) return std::nullopt;
  const auto catch_up_ms = std::max(0.0, missing) / excess * kDayMs;
  return TemporaryGrowth{forecast.to_ms + rounded(catch_up_ms), excess / (forecast.per_day * kMillion), {}, false};
}

void add_forecast(model::DiskForecast& forecast, const ForecastInput& input) {
  auto temporary = temporary_growths(input.snapshot, input.store, forecast.from_ms);
  const auto catch_up = catch_up_growth(forecast, input);
  for (auto& item : temporary) {
    if (catch_up) item.share *= 1 - catch_up->share;  // namespace shares apply only to the cluster-wide growth
    forecast.filling_share = std::min(1.0, forecast.filling_share + item.share);
  }
  if (catch_up) {
    const auto later = [&](const auto& item) { return item.ends_ms > catch_up->ends_ms; };
    temporary.insert(std::find_if(temporary.begin(), temporary.end(), later), *catch_up);
  }
  const auto full = [&](double per_day) {
    return full_at(forecast.usage, forecast.limit, per_day, temporary, input.read_ms);
  };
  forecast.full_earliest_ms = full(forecast.per_day_high);
  forecast.full_ms = full(forecast.per_day);
  forecast.full_latest_ms = full(forecast.per_day_low);
}

void apply_trend(model::DiskForecast& forecast, const Trend& trend, const ForecastInput& input) {
  forecast.from_ms = trend.from_ms;
  forecast.to_ms = trend.to_ms;
  forecast.grows = trend.grows && trend.per_day.middle > 0;
  forecast.per_day_low = trend.per_day.low / kMillion;
  forecast.per_day = trend.per_day.middle / kMillion;
  forecast.per_day_high = trend.per_day.high / kMillion;
  if (forecast.grows) add_forecast(forecast, input);
}

// Returns true if most of the disk usage increase in `points` came from re-replicating a lost bookie's ledgers, which
// ends within hours. If the disk size is unknown, the size of the live ledgers approximates the used space.
bool is_re_replication(PointSpan points, const ForecastInput& input) {
  const auto copies = points_in(input.store, kRecoveredBytes.name(input.bookie.name), points.front().at);
  const auto usage = static_cast<double>(points.back().value);
  const auto used = input.bookie.capacity_bytes ? static_cast<double>(*input.bookie.capacity_bytes) * usage / kMillion
                                                : static_cast<double>(input.bookie.live_bytes.value_or(0));
  const auto risen = used * (1 - static_cast<double>(lowest(points)) / usage);
  return risen > 0 && 2 * static_cast<double>(copied_bytes(copies)) > risen;
}

std::string filling_key(const model::DiskForecast& forecast) { return forecast.bookie + " " + forecast.dir; }

// The values of HeldTrend::cause. A short trend may be a one-time import.
enum TrendLength : std::uint8_t { kShortTrend, kLongTrend };

// A forecast is held for half of this time. For a long trend, that is more than a weekend.
Duration hold_window(const HeldTrend& held, const Thresholds& thresholds) {
  return held.cause == kShortTrend ? thresholds.disk_min_history / 24 : 2 * (thresholds.disk_min_history + kOneDay);
}

// Returns true if an earlier poll forecast the disk to fill, and no space has been freed since.
bool was_filling(const model::DiskForecast& forecast, TimeMs now, const Thresholds& thresholds,
                 const history::TimeSeriesStore& store) {
  const auto held = kFilling.load(store, filling_key(forecast));
  return held.is_held(now, hold_window(held, thresholds)) && rounded(forecast.usage * kMillion) >= held.floor;
}

void observe_latest(const model::Snapshot& snapshot, const std::string& series, double usage, double limit,
                    history::TimeSeriesStore& store) {
  const auto resolution = std::min<Duration>(snapshot.interval, std::chrono::minutes{1});
  store.add(kLatestUsage.name(series), snapshot.at_ms, rounded(usage * kMillion), resolution * history::Series::kSlots);
  const auto peak = static_cast<double>(highest(points_in(store, kLatestUsage.name(series))));
  const bool has_fallen = peak - usage * kMillion >= kMinUsageRise;
  const bool was_outage = limit * kMillion - peak < kMinUsageRise;
  if (has_fallen && !was_outage) store.add(kUsualPeaks.name(series), snapshot.at_ms, rounded(peak), kPeakWindow);
}

// Orders forecasts: those that justify an alert come first, then the earlier date, and then any growth.
bool is_more_urgent(const model::DiskForecast& a, const model::DiskForecast& b) {
  const auto rank = [](const auto& one) {
    return std::tuple(!is_within_horizon(one), one.full_ms.value_or(INT64_MAX), !one.grows);
  };
  return rank(a) < rank(b);
}

// Tries the trends of one disk over several periods, and keeps the most urgent forecast.
class TrendChooser {
 public:
  // `blank` names the disk and has its usage and limit.
  TrendChooser(model::DiskForecast blank, const ForecastInput& input) : blank_(std::move(blank)), input_(input) {}

  // Returns nullopt if the history is too short to tell whether the disk grows.
  std::optional<model::DiskForecast> choose() && {
    const auto measured = lasting_trend(points_);
    if (measured) best_ = forecast_from(*measured);
    if (!input_.store.reconstructed(series_).empty()) try_reconstructed(!measured);
    if (measured) try_recent();
    const bool may_grow = !best_ || (!best_->grows && best_->per_day_low > 0 && measured->rise < kMinUsageRise);
    if (may_grow) offer_provisional(provisional_trend(points_, input_.thresholds));
    try_fast();
    return std::move(best_);
  }

 private:
  std::optional<Trend> lasting_trend(PointSpan points) const {
    auto trend = long_term_trend(points, input_.thresholds);
    if (trend && trend->grows && was_cleaned_up(points, *trend, limit_)) trend->grows = false;
    return trend;
  }

  model::DiskForecast forecast_from(const Trend& trend) const {
    auto forecast = blank_;
    forecast.reconstructed = is_reconstructed_at(input_.store, series_, trend.from_ms);
    apply_trend(forecast, trend, input_);
    return forecast;
  }

  void offer(model::DiskForecast candidate) {
    if (is_more_urgent(candidate, best_.value_or(blank_))) best_ = std::move(candidate);
  }

  // With `shorter_periods`, a leak that began late in the window gets its full rate. Later, try_recent() does that.
  void try_reconstructed(bool shorter_periods) {
    constexpr double kClearlyFaster = 1.2;
    const auto points = extended_points(input_.store, series_);
    const auto& thresholds = input_.thresholds;
    const auto weekly = shorter_periods ? weekly_rate(points, thresholds) : 0;
    double fastest = 0;
    for (const auto length :
         {thresholds.disk_window, thresholds.disk_window / 2, thresholds.disk_min_history * 9 / 8}) {
      auto trend = lasting_trend(from(points, points.back().at - length.count())).value_or(Trend{});
      if (weekly > kClearlyFaster * trend.per_day.middle) trend.per_day = {trend.per_day.low, weekly, weekly};
      if (trend.grows && trend.per_day.middle > kClearlyFaster * fastest) {
        fastest = trend.per_day.middle;
        offer(forecast_from(trend));
      }
      if (!shorter_periods) return;
    }
  }

  // Uses only measured samples, because a reconstruction does not show the usual fluctuation.
  void try_recent() {
    // The long-term trend can cross its horizon from poll to poll. That must not switch the recent trends on and off.
    const bool fills =
        is_within_horizon(*best_) || was_filling(blank_, input_.snapshot.at_ms, input_.thresholds, input_.store);
    const auto known_rate = best_->grows ? best_->per_day : 0;
    auto trends = recent_trends(points_, limit_, fills, input_.thresholds);
    std::ranges::copy(refill_trends(points_, limit_, input_.thresholds), std::back_inserter(trends));
    for (const auto& recent : trends) {
      if (is_re_replication(from(points_, recent.from_ms), input_)) continue;
      auto candidate = forecast_from(recent);
      // The busy hours of one day say nothing about a distant date.
      const bool is_new_growth =
          Duration{recent.to_ms - recent.from_ms} > kOneDay && candidate.per_day > 1.5 * known_rate;
      if (is_within_horizon(candidate) || is_new_growth) offer(std::move(candidate));
    }
  }

  void try_fast() {
    const auto* latest = input_.store.find(kLatestUsage.name(series_));
    const auto peak = highest(points_in(input_.store, kUsualPeaks.name(series_), input_.read_ms - kPeakWindow.count()));
    if (latest == nullptr || static_cast<double>(latest->last_value() - peak) < kMinUsageRise) return;
    const auto points = latest->points_with_latest();
    const auto trend = fast_trend(points, input_.store.find(series_)->first().at, limit_);
    if (trend) offer(forecast_from(*trend));
    if (!best_.value_or(blank_).grows) offer_provisional(current_rise(points));
  }

  void offer_provisional(const std::optional<Trend>& trend) {
    if (!trend) return;
    auto candidate = forecast_from(*trend);
    candidate.provisional = true;
    offer(std::move(candidate));
  }

  const model::DiskForecast blank_;
  const ForecastInput input_;
  const double limit_ = blank_.limit * kMillion;
  const std::string series_ = disk_series(blank_.bookie, blank_.dir);
  const std::vector<history::Point> points_ = points_in(input_.store, series_);
  std::optional<model::DiskForecast> best_;
};

}  // namespace

std::vector<std::pair<std::string_view, double>> all_directories(const model::BookieView& bookie) {
  std::vector<std::pair<std::string_view, double>> dirs(bookie.dir_usage_ratio.begin(), bookie.dir_usage_ratio.end());
  dirs.insert(dirs.end(), bookie.index_usage_ratio.begin(), bookie.index_usage_ratio.end());
  return dirs;
}

std::string disk_series(std::string_view bookie, std::string_view dir) {
  return "disk " + std::string(bookie) + " " + std::string(dir);
}

std::int64_t capacity_of(const model::Snapshot& snapshot) {
  std::int64_t sum = 0;
  for (const auto& bookie : model::reachable_bookies(snapshot)) {
    if (bookie.capacity_bytes.value_or(0) <= 0) return 0;
    sum += *bookie.capacity_bytes;
  }
  return sum;
}

std::optional<double> mean_usage(const model::BookieView& bookie) {
  if (!bookie.reachable || bookie.dir_usage_ratio.empty()) return std::nullopt;
  double sum = 0;
  for (const auto& [dir, ratio] : bookie.dir_usage_ratio) sum += ratio;
  return sum / static_cast<double>(bookie.dir_usage_ratio.size());
}

std::optional<double> cluster_usage(const model::Snapshot& snapshot) {
  const bool sized = capacity_of(snapshot) > 0;
  double used = 0;
  double all = 0;
  for (const auto& bookie : snapshot.bookies) {
    const auto usage = mean_usage(bookie);
    if (!usage) continue;
    const auto size = sized ? static_cast<double>(*bookie.capacity_bytes) : 1;
    used += *usage * size;
    all += size;
  }
  return all > 0 ? std::optional(used / all) : std::nullopt;
}

void observe_bookies(const model::Snapshot& snapshot, const Thresholds& thresholds, history::TimeSeriesStore& store) {
  for (const auto& bookie : model::reachable_bookies(snapshot)) {
    if (bookie.live_bytes)
      store.add(kLiveBytes.name(bookie.name), snapshot.at_ms, *bookie.live_bytes, thresholds.disk_window);
    if (bookie.recovered_bytes) {
      store.add(kRecoveredBytes.name(bookie.name), snapshot.at_ms, *bookie.recovered_bytes, thresholds.disk_window);
    }
  }
  if (const auto usage = cluster_usage(snapshot)) {
    store.add(kAllDisks, snapshot.at_ms, rounded(*usage * kMillion), thresholds.disk_window);
  }
}

std::int64_t copied_bytes(PointSpan points) {
  std::int64_t sum = 0;
  for (std::size_t i = 1; i < points.size(); ++i)
    sum += std::max<std::int64_t>(0, points[i].value - points[i - 1].value);
  return sum;
}

bool is_within_horizon(const model::DiskForecast& forecast) {
  constexpr Duration kAboutAWeek = std::chrono::hours{160};
  const Duration observed{forecast.to_ms - forecast.from_ms};
  const auto horizon = observed >= kAboutAWeek ? std::max(observed, kForecastNotice) : observed;
  return !forecast.provisional && forecast.full_ms && Duration{*forecast.full_ms - forecast.to_ms} <= horizon;
}

bool may_end_with_compaction(const model::DiskForecast& forecast) {
  return forecast.provisional && Duration{forecast.to_ms - forecast.from_ms} < kOneDay;
}

void update_filling_state(std::vector<model::DiskForecast>& forecasts, const model::Snapshot& snapshot,
                          const Thresholds& thresholds, history::TimeSeriesStore& store) {
  const auto now = snapshot.at_ms;
  for (auto& forecast : forecasts) {
    forecast.fills = is_within_horizon(forecast) || was_filling(forecast, now, thresholds, store);
    auto held = kFilling.load(store, filling_key(forecast));
    const auto window = hold_window(held, thresholds);
    const auto usage = rounded(forecast.usage * kMillion);
    std::optional<DetectedTrend> trend;
    const auto series = disk_series(forecast.bookie, forecast.dir);
    if (is_within_horizon(forecast) &&
        !is_reconstructed_at(store, series, std::midpoint(forecast.from_ms, forecast.to_ms))) {
      const auto points = store.find(series)->points_with_latest();
      const bool is_long = Duration{forecast.to_ms - forecast.from_ms} > thresholds.disk_min_history / 2 ||
                           (held.is_held(now, window) && held.cause == kLongTrend);
      const auto rise = usage - lowest(from(points, forecast.from_ms));
      trend = DetectedTrend{forecast.from_ms,
                            usage - std::max(rise / 2, max_fluctuation(points, thresholds.disk_window / 2)),
                            is_long ? kLongTrend : kShortTrend};
    }
    if (held.update(now, window, usage, trend)) kFilling.save(store, filling_key(forecast), now, held);
    if (is_within_horizon(forecast) && Duration{*forecast.full_ms - now} < kImminent)
      store.add(kLastImminent.name(forecast.bookie), now, 1, kImminent);
  }
}

bool is_imminent(const model::DiskForecast& forecast, TimeMs now, const history::TimeSeriesStore& store) {
  const auto* last = store.find(kLastImminent.name(forecast.bookie));
  const bool was_imminent = last != nullptr && Duration{now - last->last_ms()} < kImminent / 2;
  return forecast.full_ms && Duration{*forecast.full_ms - now} < (was_imminent ? 3 * kImminent : kImminent);
}

const model::DiskForecast* forecast_of(const model::BookieView& bookie,
                                       std::span<const model::DiskForecast> forecasts) {
  const auto* first = growing_disk_of(bookie, forecasts);
  return first != nullptr && is_within_horizon(*first) ? first : nullptr;
}

const model::DiskForecast* growing_disk_of(const model::BookieView& bookie,
                                           std::span<const model::DiskForecast> forecasts) {
  static const model::DiskForecast kNotGrowing;
  const auto* first = &kNotGrowing;
  for (const auto& item : forecasts) {
    if (item.bookie == bookie.name && is_more_urgent(item, *first)) first = &item;
  }
  return first != &kNotGrowing ? first : nullptr;
}

std::string growth_rate_text(const model::DiskForecast& forecast) {
  const auto per_day = forecast.per_day * kPercent;
  return per_day > kPercent ? fmt::format("{:.0f}% per hour", per_day / 24) : fmt::format("{:.2f}% per day", per_day);
}

std::string outlook_text(const model::BookieView& bookie, std::span<const model::DiskForecast> forecasts, TimeMs now) {
  const auto* disk = growing_disk_of(bookie, forecasts);
  if (disk == nullptr) {
    const auto trends = std::ranges::count(forecasts, bookie.name, &model::DiskForecast::bookie);
    return trends >= std::ssize(all_directories(bookie)) ? "Usage has no lasting upward trend."
                                                         : "There is not enough history for a forecast.";
  }
  const auto subject = all_directories(bookie).size() > 1 ? "Usage of " + disk->dir : "Usage";
  const auto rate = fmt::format("{} is growing {}{}", subject, growth_rate_text(*disk),
                                disk->reconstructed ? " (estimated from ledgers)" : "");
  if (!disk->full_ms) return rate + ", but should level off below the limit.";
  const auto left = format_duration(Duration{std::max<TimeMs>(0, *disk->full_ms - now)});
  if (may_end_with_compaction(*disk))
    return fmt::format("{}. Unless a compaction frees space, the limit is reached in {}.", rate, left);
  return fmt::format("{}. The limit is forecast to be reached in {}.", rate, left);
}

std::optional<TimeMs> first_full_ms(std::span<const model::BookieView> bookies,
                                    std::span<const model::DiskForecast> forecasts) {
  OptionalTime first;
  for (const auto& bookie : bookies) {
    if (const auto* item = forecast_of(bookie, forecasts)) first = earlier_of(first, item->full_ms);
  }
  return first.get();
}

double usage_limit_of(const model::BookieView& bookie) { return bookie.usage_threshold.value_or(kDefaultLimit); }

std::optional<double> usage_of(const model::BookieView& bookie) { return fullest(bookie.dir_usage_ratio); }

std::optional<double> index_usage_of(const model::BookieView& bookie) { return fullest(bookie.index_usage_ratio); }

void observe_disks(const model::Snapshot& snapshot, const Thresholds& thresholds, history::TimeSeriesStore& store) {
  for (const auto& bookie : model::reachable_bookies(snapshot)) {
    for (const auto& [dir, ratio] : all_directories(bookie)) {
      const auto name = disk_series(bookie.name, dir);
      store.add(name, snapshot.at_ms, rounded(ratio * kMillion), thresholds.disk_window);
      observe_latest(snapshot, name, ratio, usage_limit_of(bookie), store);
    }
  }
}

std::vector<model::DiskForecast> forecast_disks(const model::Snapshot& snapshot, const history::TimeSeriesStore& store,
                                                const Thresholds& thresholds) {
  std::vector<model::DiskForecast> forecasts;
  for (const auto& bookie : snapshot.bookies) {
    if (bookie.status == kUnregistered) continue;  // an unregistered bookie receives no writes
    for (const auto& [dir, ratio] : all_directories(bookie)) {
      const auto* series = store.find(disk_series(bookie.name, dir));
      if (series == nullptr) continue;
      model::DiskForecast forecast;
      forecast.bookie = bookie.name;
      forecast.dir = dir;
      forecast.usage = ratio;
      forecast.limit = usage_limit_of(bookie);
      auto chosen =
          TrendChooser(std::move(forecast), {snapshot, store, thresholds, bookie, series->last_ms()}).choose();
      if (chosen) forecasts.push_back(std::move(*chosen));
    }
  }
  return forecasts;
}

}  // namespace tidemark::detect
