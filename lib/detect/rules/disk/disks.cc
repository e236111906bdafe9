#include "detect/rules/disk/disks.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/rounded.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/temporary_growth.h"
#include "detect/rules/held_trend.h"
#include "detect/trend/slopes.h"

namespace tidemark::detect {
namespace {

constexpr double kDefaultLimit = 0.95;  // default of BookKeeper's diskUsageThreshold

// The key is filling_key(). The size of the cause is the disk usage, in millionths.
constexpr StateTable<HeldTrend> kFilling{"held_forecast"};

constexpr Duration kImminent = std::chrono::hours{24};
// Has a sample for the last poll in which a disk of the bookie was forecast to be full within kImminent.
constexpr SeriesTable kLastImminent{"disk_imminent"};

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

// Fills in the forecast from the trend that reaches the limit first. Returns false if the history is too short.
bool choose_trend(model::DiskForecast& forecast, PointSpan points, const ForecastInput& input) {
  auto long_term = long_term_trend(points, input.thresholds);
  if (!long_term) return false;
  if (long_term->grows && was_cleaned_up(points, *long_term, forecast.limit * kMillion)) long_term->grows = false;
  const auto blank = forecast;
  apply_trend(forecast, *long_term, input);
  // The long-term trend can cross its horizon from poll to poll. That must not switch the recent trends on and off.
  const bool fills =
      is_within_horizon(forecast) || was_filling(forecast, input.snapshot.at_ms, input.thresholds, input.store);
  auto trends = recent_trends(points, forecast.limit * kMillion, fills, input.thresholds);
  for (const auto& refill : refill_trends(points, forecast.limit * kMillion, input.thresholds))
    trends.push_back(refill);
  for (const auto& recent : trends) {
    if (is_re_replication(from(points, recent.from_ms), input)) continue;
    auto candidate = blank;
    apply_trend(candidate, recent, input);
    if (is_within_horizon(candidate) && (!is_within_horizon(forecast) || candidate.full_ms < forecast.full_ms))
      forecast = std::move(candidate);
  }
  return true;
}

}  // namespace

std::vector<std::pair<std::string_view, double>> all_directories(const model::BookieView& bookie) {
  std::vector<std::pair<std::string_view, double>> dirs(bookie.dir_usage_ratio.begin(), bookie.dir_usage_ratio.end());
  for (const auto& [dir, ratio] : bookie.index_usage_ratio) dirs.emplace_back(dir, ratio);
  return dirs;
}

std::string disk_series(std::string_view bookie, std::string_view dir) {
  return "disk " + std::string(bookie) + " " + std::string(dir);
}

std::int64_t capacity_of(const model::Snapshot& snapshot) {
  std::int64_t sum = 0;
  for (const auto& bookie : snapshot.bookies) {
    if (!bookie.reachable) continue;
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
  for (const auto& bookie : snapshot.bookies) {
    if (!bookie.reachable) continue;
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
  return forecast.full_ms && *forecast.full_ms - forecast.to_ms <= forecast.to_ms - forecast.from_ms;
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
    if (is_within_horizon(forecast)) {
      const auto points = points_in(store, disk_series(forecast.bookie, forecast.dir));
      const bool is_long = Duration{forecast.to_ms - forecast.from_ms} > thresholds.disk_min_history / 2 ||
                           (held.is_held(now, window) && held.cause == kLongTrend);
      const auto rise = usage - lowest(from(points, forecast.from_ms));
      trend = DetectedTrend{forecast.from_ms,
                            usage - std::max(rise / 2, max_fluctuation(points, thresholds.disk_window / 2)),
                            is_long ? kLongTrend : kShortTrend};
    }
    if (held.update(now, window, usage, trend)) kFilling.save(store, filling_key(forecast), now, held);
    if (!trend) continue;
    if (Duration{*forecast.full_ms - now} < kImminent)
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
  const model::DiskForecast* first = nullptr;
  for (const auto& item : forecasts) {
    if (item.bookie != bookie.name || !is_within_horizon(item)) continue;
    if (first == nullptr || item.full_ms < first->full_ms) first = &item;
  }
  return first;
}

std::optional<TimeMs> first_full_ms(std::span<const model::BookieView> bookies,
                                    std::span<const model::DiskForecast> forecasts) {
  std::optional<TimeMs> first;
  for (const auto& bookie : bookies) {
    const auto* item = forecast_of(bookie, forecasts);
    if (item != nullptr && (!first || *item->full_ms < *first)) first = item->full_ms;
  }
  return first;
}

double usage_limit_of(const model::BookieView& bookie) { return bookie.usage_threshold.value_or(kDefaultLimit); }

std::optional<double> usage_of(const model::BookieView& bookie) { return fullest(bookie.dir_usage_ratio); }

std::optional<double> index_usage_of(const model::BookieView& bookie) { return fullest(bookie.index_usage_ratio); }

void observe_disks(const model::Snapshot& snapshot, const Thresholds& thresholds, history::TimeSeriesStore& store) {
  for (const auto& bookie : snapshot.bookies) {
    if (!bookie.reachable) continue;
    for (const auto& [dir, ratio] : all_directories(bookie)) {
      store.add(disk_series(bookie.name, dir), snapshot.at_ms, rounded(ratio * kMillion), thresholds.disk_window);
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
      if (choose_trend(forecast, series->points(), {snapshot, store, thresholds, bookie, series->last_ms()}))
        forecasts.push_back(std::move(forecast));
    }
  }
  return forecasts;
}

}  // namespace tidemark::detect
