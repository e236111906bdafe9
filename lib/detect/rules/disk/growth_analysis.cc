#include "detect/rules/disk/growth_analysis.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <numeric>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/rounded.h"
#include "detect/reconstruction/reconstruction.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/stored.h"
#include "detect/rules/disk/temporary_growth.h"
#include "detect/trend/slopes.h"
#include "detect/trend/traffic.h"
#include "detect/trend/trend.h"
#include "model/policies.h"
#include "model/reachable_bookies.h"

namespace tidemark::detect::rules::disk_growth_flat_traffic {
namespace {

using model::DiskGrowth;
using model::GrowthCause;
using Points = std::vector<history::Point>;
using ByCause = std::array<std::int64_t, model::kGrowthCauses>;

constexpr double kMinRise = 0.02;        // minimum growth over detect.disk_window, as a fraction of the disk size
constexpr double kExplainedRatio = 0.8;  // traffic explains the growth if it rose at least 80% as fast as disk usage

std::int64_t& bytes_for(ByCause& causes, GrowthCause cause) { return causes.at(static_cast<std::size_t>(cause)); }
std::int64_t sum_of(const ByCause& causes) { return std::accumulate(causes.begin(), causes.end(), std::int64_t{0}); }
GrowthCause main_cause(const ByCause& causes) {
  return static_cast<GrowthCause>(std::max_element(causes.begin(), causes.end()) - causes.begin());
}

bool covers(const DiskGrowth& growth, const model::BookieView& bookie) {
  return growth.bookie.empty() || bookie.name == growth.bookie;
}

// Finds the growing disks in one poll and attributes their growth to causes.
class GrowthAnalyzer {
 public:
  GrowthAnalyzer(const model::Snapshot& snapshot, const history::TimeSeriesStore& store, const Thresholds& thresholds)
      : snapshot_(snapshot), store_(store), thresholds_(thresholds) {}

  std::vector<DiskGrowth> find(const std::vector<model::DiskForecast>& disks) {
    std::vector<DiskGrowth> found;
    std::optional<DiskGrowth> cluster;
    if (const auto all = growing(after_cleanup(kAllDisks, ""))) {
      cluster = cluster_growth(*all);
      if (!cluster) return {};
      found.push_back(*cluster);
    }
    for (const auto& bookie : model::reachable_bookies(snapshot_)) {
      for (const auto& disk : disks) {
        if (disk.bookie != bookie.name || is_index(disk)) continue;
        auto growth = bookie_growth(bookie, disk, cluster ? &*cluster : nullptr);
        if (!growth) continue;
        found.push_back(std::move(*growth));
        break;  // report each bookie once, even if several directories grow
      }
    }
    return found;
  }

 private:
  // Returns the trend of the disk usage samples, or nullopt unless it rises by at least kMinRise per
  // detect.disk_window.
  std::optional<Trend> growing(const Points& points) const {
    // A least-squares fit is much cheaper than the trend test and rules out most series.
    const auto fit = line_of(points);
    if (!fit || fit->rise() < kMinRise / 2 * kMillion) return std::nullopt;
    auto trend = usage_trend(points, thresholds_);
    if (!trend) return std::nullopt;
    const auto window_rise = trend->per_day.middle * static_cast<double>(thresholds_.disk_window.count()) / kDayMs;
    return window_rise >= kMinRise * kMillion ? trend : std::nullopt;
  }

  // Returns the samples of the time series `name` between `growth.from_ms` and `growth.to_ms`.
  Points points_of(const std::string& name, const DiskGrowth& growth) const {
    return extended_points(store_, name, growth.from_ms, growth.to_ms);
  }

  // Returns the samples of the time series `name` since the last cleanup that ended a finding for `bookie`.
  Points after_cleanup(const std::string& name, std::string_view bookie) const {
    return extended_points(store_, name, kHeld.load(store_, bookie).removed.ms);
  }

  // Fits a line to a namespace's size samples after extending the first one back to `growth.from_ms`. Data that the
  // namespace held before it was first measured therefore does not count as growth.
  std::optional<Line> line_since_start(Points points, const DiskGrowth& growth) const {
    const auto first = points.front();
    if (first.at > growth.from_ms) {
      auto before = extended_points(store_, kAllDisks, growth.from_ms, first.at - 1);
      for (auto& point : before) point.value = first.value;
      points.insert(points.begin(), before.begin(), before.end());
    }
    return line_of(points);
  }

  // Returns the growth of one part of `stored` in logical bytes. The part counts as zero before its first sample.
  std::int64_t part_growth(const std::string& series, const Points& stored, const DiskGrowth& growth) const {
    const auto points = points_of(series, growth);
    if (points.empty()) return 0;
    Points padded;
    for (const auto& point : stored) {
      if (point.at < points.front().at) padded.push_back({point.at, 0});
    }
    padded.insert(padded.end(), points.begin(), points.end());
    return rounded(line_since_start(std::move(padded), growth).value_or(Line{}).rise());
  }

  // Fills in the publish and dispatch rates. Returns false if there are too few traffic samples.
  bool add_traffic(DiskGrowth& growth, double usage_start) const {
    const auto criteria = criteria_over(thresholds_.disk_min_history, thresholds_);
    auto published = points_of(kPublished, growth);
    auto trend = trend_of(published, criteria);
    // The two rates cover different topics, so they cannot be joined.
    if (!trend) {
      published = points_of(kPublishedToBacklogs, growth);
      trend = trend_of(published, criteria);
    }
    const auto fit = line_of(published);
    if (!fit || !trend) return false;
    growth.published_start = std::max(0.0, fit->start);
    growth.published_end = std::max(0.0, fit->end);
    if (const auto sent = line_of(points_of(kDispatched, growth))) {
      growth.dispatched_start = std::max(0.0, sent->start);
      growth.dispatched_end = std::max(0.0, sent->end);
    }
    const auto share = trend->start > 0 ? trend->rise / trend->start : 0;
    growth.flat_traffic = !trend->grows || share < kExplainedRatio * growth.rise / std::max(usage_start, 0.01);
    return true;
  }

  // Returns a namespace's growth in physical bytes by cause, or nullopt if its policies are unknown.
  std::optional<ByCause> namespace_growth(const std::string& name, const model::NamespaceView& ns, DiskGrowth& growth,
                                          bool fills) const {
    const auto copies = ns.write_quorum.value_or(snapshot_.defaults.write_quorum.value_or(0));
    const auto retention = model::retention_of(ns, snapshot_.defaults).value;
    if (copies < 1 || !retention) return std::nullopt;
    const auto stored = points_in(store_, total_series(name), growth.from_ms, growth.to_ms);
    const auto rise = [&](StorageCause cause) {
      const auto series = backlog_series(cause, name);
      const auto earlier = line_of(points_of(kEarlierBacklog.name(series), growth)).value_or(Line{});
      return copies * (rounded(earlier.rise()) + part_growth(series, stored, growth));
    };
    ByCause causes{};
    const auto idle = rise(StorageCause::kIdle);
    // `idle_share` holds bytes until add_namespaces() converts it to a fraction.
    growth.idle_share += static_cast<double>(idle);
    bytes_for(causes, GrowthCause::kPinned) = rise(StorageCause::kPinned) + idle;
    bytes_for(causes, GrowthCause::kLagging) = rise(StorageCause::kLagging);
    bytes_for(causes, GrowthCause::kReplication) = rise(StorageCause::kReplication);
    const bool keeps = fills || retention->minutes < 0 || retention->megabytes < 0;
    bytes_for(causes, keeps ? GrowthCause::kRetentionFilling : GrowthCause::kUnexplained) =
        copies * part_growth(acknowledged_series(name), stored, growth);
    return causes;
  }

  // Adds each namespace's storage growth to `growth`, by cause. Returns false if no namespace has size samples or a
  // growing one has unknown policies.
  bool add_namespaces(DiskGrowth& growth) const {
    const auto filling = temporary_growths(snapshot_, store_, growth.from_ms);
    bool any = false;
    for (const auto& [name, ns] : snapshot_.namespaces) {
      const auto fit = line_of(points_of(total_series(name), growth));
      if (!fit) continue;
      any = true;
      const bool fills = std::any_of(filling.begin(), filling.end(), [&](const auto& item) {
        return item.acknowledged && item.ns == std::string_view(name);
      });
      const auto causes = namespace_growth(name, ns, growth, fills);
      if (!causes && fit->rise() > 0) return false;
      if (!causes) continue;
      for (std::size_t i = 0; i < causes->size(); ++i) growth.by_cause.at(i) += causes->at(i);
      const auto bytes = sum_of(*causes);
      if (bytes > 0) growth.namespaces.push_back({name, bytes, main_cause(*causes)});
    }
    std::sort(growth.namespaces.begin(), growth.namespaces.end(),
              [](const auto& a, const auto& b) { return a.bytes > b.bytes; });
    const auto pinned = bytes_for(growth.by_cause, GrowthCause::kPinned);
    growth.idle_share = pinned > 0 ? std::clamp(growth.idle_share / static_cast<double>(pinned), 0.0, 1.0) : 0;
    return any;
  }

  // Returns the physical size of all topics. Used to estimate the disk size when bookies do not report it.
  double stored_bytes() const {
    double sum = 0;
    if (!sees_all_topics(snapshot_)) {
      for (const auto& bookie : snapshot_.bookies) sum += static_cast<double>(bookie.live_bytes.value_or(0));
      return sum;
    }
    for (const auto& [name, ns] : snapshot_.namespaces) {
      const auto* series = store_.find(total_series(name));
      const auto copies = ns.write_quorum.value_or(snapshot_.defaults.write_quorum.value_or(1));
      if (series != nullptr) sum += static_cast<double>(series->last_value()) * static_cast<double>(copies);
    }
    return sum;
  }

  void add_bytes(DiskGrowth& growth, std::int64_t capacity) const {
    growth.estimated = capacity <= 0;
    double size = static_cast<double>(capacity);
    if (growth.estimated) {
      const auto usage = cluster_usage(snapshot_).value_or(0);
      size = usage * kMillion >= 1 ? stored_bytes() / usage : 0;
      if (!growth.bookie.empty()) size /= static_cast<double>(std::max<std::size_t>(1, snapshot_.bookies.size()));
    }
    growth.bytes = rounded(growth.rise * size);
  }

  // Returns the increase in live bytes on the bookies, or nullopt if any bookie's samples cover under 75% of the
  // period.
  std::optional<std::int64_t> live_rise(const DiskGrowth& growth) const {
    std::int64_t sum = 0;
    for (const auto& bookie : model::reachable_bookies(snapshot_)) {
      if (!covers(growth, bookie)) continue;
      const auto points = points_of(kLiveBytes.name(bookie.name), growth);
      const auto fit = line_of(points);
      const auto span = growth.to_ms - growth.from_ms;
      if (!fit || points.back().at - points.front().at < span * 3 / 4) return std::nullopt;
      sum +=
          rounded(fit->rise() * static_cast<double>(span) / static_cast<double>(points.back().at - points.front().at));
    }
    return sum;
  }

  std::int64_t recovered(const DiskGrowth& growth) const {
    std::int64_t sum = 0;
    for (const auto& bookie : snapshot_.bookies) {
      if (covers(growth, bookie)) sum += copied_bytes(points_of(kRecoveredBytes.name(bookie.name), growth));
    }
    return sum;
  }

  std::optional<DiskGrowth> cluster_growth(const Trend& trend) {
    DiskGrowth growth;
    growth.from_ms = trend.from_ms;
    growth.to_ms = trend.to_ms;
    growth.reconstructed = is_reconstructed_at(store_, kAllDisks, growth.from_ms);
    const auto fit = line_of(points_of(kAllDisks, growth));
    if (!fit) return std::nullopt;
    growth.usage = cluster_usage(snapshot_).value_or(fit->end / kMillion);
    growth.rise = fit->rise() / kMillion;
    growth.per_day = trend.per_day.middle / kMillion;
    if (!add_traffic(growth, fit->start / kMillion)) return std::nullopt;
    growth.attributed = sees_all_topics(snapshot_);
    if (growth.attributed && !add_namespaces(growth)) return std::nullopt;
    add_bytes(growth, capacity_of(snapshot_));
    // If bookies do not report their disk size, it is estimated from topic sizes and can be too low. The disks grew at
    // least as much as the namespaces did.
    if (growth.estimated) growth.bytes = std::max(growth.bytes, sum_of(growth.by_cause));
    add_remainder(growth);
    growth.cause = main_cause(growth.by_cause);
    return growth;
  }

  // Attributes the growth that no namespace accounts for. This remainder is negative if other data was deleted.
  void add_remainder(DiskGrowth& growth) const {
    const auto copies = std::clamp<std::int64_t>(growth.bytes - sum_of(growth.by_cause), 0, recovered(growth));
    bytes_for(growth.by_cause, GrowthCause::kReReplication) += copies;
    const auto rest = growth.bytes - sum_of(growth.by_cause);
    const auto live = live_rise(growth).value_or(growth.bytes);
    const auto [min, max] = std::minmax<std::int64_t>({0, rest});
    const auto garbage = std::clamp<std::int64_t>(growth.bytes - live, min, max);
    bytes_for(growth.by_cause, GrowthCause::kGarbage) += garbage;
    bytes_for(growth.by_cause, GrowthCause::kUnexplained) += rest - garbage;
  }

  // Returns one bookie's disk growth by cause, or nullopt if there is no growth to report. Garbage and re-replication
  // are measured on the bookie. The rest is split in the same proportions as the cluster's growth, or counts as
  // rebalancing if the cluster is not growing.
  std::optional<DiskGrowth> bookie_growth(const model::BookieView& bookie, const model::DiskForecast& forecast,
                                          const DiskGrowth* cluster) const {
    const auto points = after_cleanup(disk_series(forecast.bookie, forecast.dir), bookie.name);
    const auto fit = line_of(points);
    const auto trend = growing(points);
    if (!fit || !trend) return std::nullopt;
    DiskGrowth growth;
    growth.bookie = bookie.name;
    growth.from_ms = trend->from_ms;
    growth.to_ms = trend->to_ms;
    growth.reconstructed = is_reconstructed_at(store_, disk_series(forecast.bookie, forecast.dir), growth.from_ms);
    if (growth.reconstructed && cluster == nullptr)
      return std::nullopt;  // Ledgers show only the growth of all bookies.
    growth.usage = forecast.usage;
    growth.rise = fit->rise() / kMillion;
    growth.per_day = trend->per_day.middle / kMillion;
    if (!add_traffic(growth, fit->start / kMillion)) return std::nullopt;
    add_bytes(growth, bookie.capacity_bytes.value_or(0));
    const auto live = live_rise(growth).value_or(growth.bytes);
    const auto garbage = std::clamp<std::int64_t>(growth.bytes - live, 0, growth.bytes);
    bytes_for(growth.by_cause, GrowthCause::kGarbage) = garbage;
    const auto copies = std::clamp<std::int64_t>(recovered(growth), 0, growth.bytes - garbage);
    bytes_for(growth.by_cause, GrowthCause::kReReplication) = copies;
    const bool rebalancing = cluster == nullptr && 2 * (garbage + copies) < growth.bytes;
    if (rebalancing && trend->rise < static_cast<double>(max_fluctuation(points, thresholds_.disk_min_history)))
      return std::nullopt;
    distribute(growth, growth.bytes - garbage - copies, cluster);
    growth.idle_share = cluster != nullptr ? cluster->idle_share : 0;
    growth.cause = main_cause(growth.by_cause);
    return growth;
  }

  // Splits `bytes` of a bookie's disk growth among causes, in the same proportions as the growth of `cluster` without
  // garbage and re-replication. If the cluster has no other growth, `bytes` counts as re-replication.
  static void distribute(DiskGrowth& growth, std::int64_t bytes, const DiskGrowth* cluster) {
    auto causes = cluster != nullptr ? cluster->by_cause : ByCause{};
    bytes_for(causes, GrowthCause::kGarbage) = bytes_for(causes, GrowthCause::kReReplication) = 0;
    for (auto& item : causes) item = std::max<std::int64_t>(0, item);
    const auto all = sum_of(causes);
    if (all <= 0) {
      bytes_for(growth.by_cause, GrowthCause::kReReplication) += bytes;
      return;
    }
    for (std::size_t i = 0; i < causes.size(); ++i) {
      growth.by_cause.at(i) +=
          rounded(static_cast<double>(bytes) * static_cast<double>(causes.at(i)) / static_cast<double>(all));
    }
  }

  const model::Snapshot& snapshot_;
  const history::TimeSeriesStore& store_;
  const Thresholds& thresholds_;
};

}  // namespace

std::vector<model::DiskGrowth> analyze_growth(const model::Snapshot& snapshot, const history::TimeSeriesStore& store,
                                              const Thresholds& thresholds,
                                              const std::vector<model::DiskForecast>& disks) {
  return GrowthAnalyzer(snapshot, store, thresholds).find(disks);
}

}  // namespace tidemark::detect::rules::disk_growth_flat_traffic
