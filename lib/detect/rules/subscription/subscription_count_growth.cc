// Counts are tracked per topic, namespace and tenant. A subscription to a partitioned topic counts once in its
// namespace and tenant, so adding partitions is not growth.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/rounded.h"
#include "base/units.h"
#include "detect/rules/constants.h"
#include "detect/rules/held_trend.h"
#include "detect/rules/rule.h"
#include "detect/rules/subscription/count_series.h"
#include "detect/trend/slopes.h"
#include "detect/trend/traffic.h"
#include "detect/trend/trend.h"

namespace tidemark::detect::rules::subscription_count_growth {
namespace {

constexpr double kMinRise = 5;
constexpr double kMinRelativeRise = 0.2;
constexpr std::string_view kAllConnected = "connected";
// The key is the name of the time series of the idle count.
constexpr StateTable<HeldTrend> kHeld{"held_count"};

using Counts = results::ConnectionCounts;

struct ClusterCounts {
  std::map<std::string_view, Counts> namespaces;
  std::map<std::string_view, Counts> tenants;
  Counts cluster;
};

ClusterCounts count_all(const results::Evaluation& evaluation) {
  ClusterCounts all;
  for (const auto& [ns, totals] : evaluation.namespaces()) {
    if (totals.topics.system == totals.topics.topics) continue;
    const auto& counts = all.namespaces[ns] = totals.subscriptions.by_connection;
    all.tenants[std::string_view(ns).substr(0, ns.find('/'))] += counts;
    all.cluster += counts;
  }
  return all;
}

// Returns true if an outage is disconnecting consumers. A bookie that has been unregistered for a day is considered
// decommissioned.
bool is_outage(const model::Snapshot& snapshot, const ClusterCounts& all, const history::TimeSeriesStore& store) {
  const auto missing = [&](const model::BookieView& bookie) {
    if (bookie.status == kUnregistered) return snapshot.at_ms - bookie.status_since_ms < kOneDay.count();
    return bookie.status && !bookie.reachable;
  };
  if (is_broker_unavailable(snapshot)) return true;
  if (std::none_of(snapshot.bookies.begin(), snapshot.bookies.end(), missing)) return false;
  // No samples are recorded during an outage, so the last sample is the number of connected subscriptions before it.
  const auto* before = store.find(kAllConnected);
  return before != nullptr && std::int64_t{2} * all.cluster.connected < before->last_value();
}

void record(const UpdateContext& c, model::Level level, std::string_view name, const Counts& counts) {
  // Do not record the subscription counts if the consumer count is unknown for more than about 5% of the subscriptions.
  if (std::int64_t{counts.unknown} * 20 > counts.idle + counts.connected) return;
  const auto priority = level == model::Level::kTopic ? history::TimeSeriesStore::Priority::kLow
                                                      : history::TimeSeriesStore::Priority::kHigh;
  const auto add = [&](const SeriesTable& table, std::int64_t value) {
    return c.store.add(count_series(table, level, name), c.snapshot.at_ms, value, c.thresholds.growth_window, priority);
  };
  if (add(kIdleCount, counts.idle)) add(kConnectedCount, counts.connected);
}

// Keeps every second sample, which makes the quadratic trend test four times faster. Selecting by timestamp keeps the
// same samples in every poll, so the result does not flap.
std::vector<history::Point> downsample(std::span<const history::Point> points, std::int64_t slot_ms) {
  std::vector<history::Point> half;
  half.reserve(points.size() / 2 + 1);
  std::copy_if(points.begin(), points.end(), std::back_inserter(half),
               [&](const auto& point) { return point.at / slot_ms % 2 == 0; });
  return half;
}

// The lowest count in each quarter of the samples.
using Lows = std::array<double, 4>;

Lows lows_of(std::span<const history::Point> points) {
  Lows lows{};
  for (std::size_t i = 0; i < lows.size(); ++i)
    lows.at(i) = static_cast<double>(lowest(points.subspan(i * points.size() / 4, points.size() / 4)));
  return lows;
}

// Returns true if the lowest count rises from each quarter to the next, by at least half as much as linear growth
// would. An established leak does so, although it adds little to what it has already left behind.
bool is_steady(const Lows& lows, const Trend& trend) {
  const auto rises = [&](std::size_t quarter) { return lows.at(quarter) - lows.at(quarter - 1) >= trend.rise / 8; };
  return rises(1) && rises(2) && rises(3);
}

// Returns the samples of a subscription count since `from_ms`, or none if they cover less than half of
// detect.growth_window.
std::vector<history::Point> measured_counts(const history::Series& series, TimeMs from_ms,
                                            const Thresholds& thresholds) {
  const auto slot_ms = std::max<std::int64_t>(thresholds.growth_window.count() / history::Series::kSlots, 1);
  const auto stored = series.points();
  const auto all = from(stored, from_ms);
  // Each sample covers `slot_ms` and is timestamped at its middle, so the series starts `slot_ms` / 2 before its first
  // timestamp.
  const bool observed =
      !all.empty() && series.last_ms() - all.front().at + slot_ms / 2 >= thresholds.growth_window.count() / 2;
  return observed ? downsample(all, slot_ms) : std::vector<history::Point>{};
}

// Returns the reconstructed counts since `from_ms`, followed by the measured ones at the same resolution.
std::vector<history::Point> extended_counts(const history::TimeSeriesStore& store, const std::string& key,
                                            TimeMs from_ms) {
  const auto earlier = from(store.reconstructed(key), from_ms);
  if (earlier.size() < 2) return {};
  std::vector points(earlier.begin(), earlier.end());
  for (const auto& point : points_in(store, key)) {
    if (point.at - points.back().at >= earlier[1].at - earlier[0].at) points.push_back(point);
  }
  return points;
}

// Returns nullopt if the counts are too few or have barely changed.
std::optional<Trend> count_trend(std::span<const history::Point> points) {
  const auto [min, max] =
      std::minmax_element(points.begin(), points.end(), [](const auto& a, const auto& b) { return a.value < b.value; });
  if (points.empty() || static_cast<double>(max->value - min->value) < kMinRise * 0.9) return std::nullopt;
  TrendCriteria criteria;
  criteria.min_rise = kMinRise;
  // Accept less steady growth than by default, because deployments add subscriptions in steps.
  criteria.min_trough_rise = 0.125;
  auto trend = trend_of(points, criteria);
  if (trend && trend->grows)
    trend->grows = trend->rise >= kMinRelativeRise * trend->start || is_steady(lows_of(points), *trend);
  return trend;
}

// Returns true if connected subscriptions grew by at least the same percentage as idle ones.
bool explains(const Trend& connected, const Trend& idle) {
  const auto share = [](const Trend& trend) { return trend.rise / std::max(trend.start, 1.0); };
  return connected.grows && share(connected) >= share(idle);
}

// Returns true if the count has fallen below an earlier quarter's lowest count, as after a cleanup that this instance
// did not record. The slope ignores a recent drop.
bool has_dropped(std::int64_t count, std::span<const history::Point> points) {
  return static_cast<double>(count) < std::ranges::max(lows_of(points));
}

// Returns the rising trend that creation dates show, unless the samples of `series` would have shown it too.
std::optional<Trend> reconstructed_trend(const history::Series& series, std::span<const history::Point> points,
                                         const Thresholds& thresholds) {
  const auto trend = count_trend(points);
  if (!trend || !trend->grows || has_dropped(series.last_value(), points)) return std::nullopt;
  const Duration measured{series.last_ms() - series.first().at};
  const auto expected_rise = trend->per_day.middle * static_cast<double>(measured.count()) / kDayMs;
  return measured > thresholds.growth_window / 2 && expected_rise >= 2 * kMinRise ? std::nullopt : trend;
}

std::optional<model::CountGrowth> growth_of(model::Level level, std::string_view name, const history::Series& series,
                                            const history::TimeSeriesStore& store, const Thresholds& thresholds) {
  const auto key = count_series(kIdleCount, level, name);
  if (series.is_flat() && store.reconstructed(key).empty()) return std::nullopt;
  const auto from_ms = kHeld.load(store, key).removed.ms;
  auto trend = count_trend(measured_counts(series, from_ms, thresholds));
  const bool is_measured = trend && trend->grows && !has_dropped(series.last_value(), points_in(store, key, from_ms));
  const auto estimate =
      is_measured ? std::nullopt : reconstructed_trend(series, extended_counts(store, key, from_ms), thresholds);
  if (estimate) trend = estimate;
  if (!trend) return std::nullopt;
  model::CountGrowth growth;
  growth.level = level;
  growth.name = name;
  growth.from_ms = trend->from_ms;
  growth.count = series.last_value();
  growth.start = trend->start;
  growth.rise = trend->rise;
  growth.per_day_low = trend->per_day.low;
  growth.per_day = trend->per_day.middle;
  growth.per_day_high = trend->per_day.high;
  growth.reconstructed = estimate.has_value();
  growth.grows = is_measured || growth.reconstructed;
  const auto* connected = growth.grows ? store.find(count_series(kConnectedCount, level, name)) : nullptr;
  const auto connected_trend =
      connected != nullptr ? count_trend(measured_counts(*connected, from_ms, thresholds)) : std::nullopt;
  if (!connected_trend) return growth;
  growth.connected_rise = connected_trend->rise;
  growth.grows = !explains(*connected_trend, *trend);
  return growth;
}

void update(const UpdateContext& c) {
  const auto all = count_all(c.evaluation);
  if (is_outage(c.snapshot, all, c.store)) return;
  c.store.add(kAllConnected, c.snapshot.at_ms, all.cluster.connected, c.thresholds.growth_window);
  for (const auto& [name, counts] : all.tenants) record(c, model::Level::kTenant, name, counts);
  for (const auto& [name, counts] : all.namespaces) record(c, model::Level::kNamespace, name, counts);
  auto topics = c.evaluation.connections_by_topic(kMinIdlePerTopic);
  for (const auto name : SeriesTable{kIdleCount.name("topic")}.keys(c.store)) {
    const auto topic = topics.contains(name) ? nullptr : c.evaluation.find_topic(name);
    if (topic) topics.emplace(topic->name, topic->totals.subscriptions.by_connection);
  }
  for (const auto& [name, counts] : topics) {
    if (counts.unknown == 0) record(c, model::Level::kTopic, name, counts);
  }
}

std::vector<model::CountGrowth> count_growths(const model::Snapshot& snapshot, const history::TimeSeriesStore& store,
                                              const Thresholds& thresholds) {
  constexpr std::array kLevels{model::Level::kTenant, model::Level::kNamespace, model::Level::kTopic};
  std::vector<model::CountGrowth> growths;
  store.for_each([&](std::string_view key, const history::Series& series) {
    if (!key.starts_with(kIdleCount.prefix) || snapshot.at_ms - series.last_ms() > 2 * snapshot.interval.count())
      return;
    for (const auto level : kLevels) {
      const auto front = count_series(kIdleCount, level, "");
      if (!key.starts_with(front)) continue;
      auto growth = growth_of(level, key.substr(front.size()), series, store, thresholds);
      if (growth) growths.push_back(std::move(*growth));
    }
  });
  return growths;
}

// The counts of a sidecar or its companion also rise when topics move to it. Returns true if new subscriptions explain
// less than half of the rise. A subscription with an unknown creation time does not count as new.
bool may_be_moved_topics(const model::CountGrowth& growth, const ClusterContext& c) {
  if (c.snapshot.scope.mode == model::DeploymentMode::kCluster || growth.level == model::Level::kTopic) return false;
  results::Filter filter{.detailed = true};
  (growth.level == model::Level::kTenant ? filter.tenant : filter.ns) = growth.name;
  double created = 0;
  c.evaluation.for_each_subscription(filter, [&](const results::Subscription& subscription) {
    if (subscription.connection == model::Connection::kIdle && subscription.created_ms >= growth.from_ms) ++created;
  });
  return created < growth.rise / 2;
}

void check(const ClusterContext& c, RuleOutput& out) {
  out.measurements.counts = count_growths(c.snapshot, c.store, c.thresholds);
  for (auto& growth : out.measurements.counts) {
    growth.grows = growth.grows && !may_be_moved_topics(growth, c);
    const auto held = kHeld.load(c.store, count_series(kIdleCount, growth.level, growth.name));
    if (!growth.grows && !held.is_held(c.snapshot.at_ms, c.thresholds.growth_window)) continue;
    auto& finding = out.add(growth.name);
    finding.level = growth.level;
    if (growth.level == model::Level::kTopic) finding.topic = growth.name;
    if (growth.level == model::Level::kNamespace) finding.ns = growth.name;
    if (growth.level == model::Level::kTenant) finding.tenant = growth.name;
    finding.since_ms = growth.from_ms;
    finding.summary = fmt::format("Found {} without a consumer. ", counted(growth.count, "subscription"));
    finding.summary += growth.grows ? fmt::format("The count is increasing by about {:.1f} per day.", growth.per_day)
                                    : fmt::format("The count was increasing until {} ago.",
                                                  format_duration(Duration{c.snapshot.at_ms - held.detected.ms}));
    finding.evidence = {{"count", growth.count},
                        {"count_at_start", growth.start},
                        {"rise", growth.rise},
                        {"per_day_low", growth.per_day_low},
                        {"per_day", growth.per_day},
                        {"per_day_high", growth.per_day_high},
                        {"connected_rise", growth.connected_rise}};
    if (!growth.reconstructed) continue;
    finding.summary += " This is an estimate from their creation dates.";
    finding.evidence.emplace_back("history_source", std::string("creation dates"));
  }
}

// A cleanup must undo half of the rise, and more than the count's usual fluctuation.
void remember(const UpdateContext& c) {
  const auto window = c.thresholds.growth_window;
  for (const auto& growth : c.evaluation.counts) {
    if (growth.reconstructed) continue;
    const auto key = count_series(kIdleCount, growth.level, growth.name);
    auto held = kHeld.load(c.store, key);
    if (!growth.grows && !held.is_held(c.snapshot.at_ms, window)) continue;
    const auto points = points_in(c.store, key);
    const auto drop = std::max(rounded(growth.rise / 2), max_fluctuation(points, window));
    const DetectedTrend trend{growth.from_ms, rounded(growth.start + growth.rise) - drop};
    // A batch job lowers the count while it is connected, so the drop must last for the latest three samples.
    const auto size = std::ranges::max(std::span(points).last(3), {}, &history::Point::value).value;
    if (held.update(c.snapshot.at_ms, window, size, growth.grows ? std::optional(trend) : std::nullopt))
      kHeld.save(c.store, key, c.snapshot.at_ms, held);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "subscription_count_growth",
    .level = model::Level::kTopic,
    .severity = model::Severity::kWarning,
    .inputs = kBrokerStats,
    .description = "The number of subscriptions without a consumer grows over detect.growth_window.",
    .remedy =
        "Find the client that creates a new subscription on each start, and give it a stable name or use a reader.",
    .update = update,
    .check_cluster = check,
    .remember = remember,
};

}  // namespace tidemark::detect::rules::subscription_count_growth
