#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <numeric>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/rounded.h"
#include "base/units.h"
#include "detect/reconstruction/reconstruction.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/stored.h"
#include "detect/rules/disk/temporary_growth.h"
#include "detect/rules/held_trend.h"
#include "detect/rules/rule.h"
#include "detect/trend/slopes.h"
#include "detect/trend/traffic.h"
#include "detect/trend/trend.h"
#include "model/policies.h"

namespace tidemark::detect::rules::disk_growth_flat_traffic {
namespace {

using model::DiskGrowth;
using model::GrowthCause;
using Points = std::vector<history::Point>;
using ByCause = std::array<std::int64_t, model::kGrowthCauses>;

constexpr double kMinRise = 0.02;        // minimum growth over detect.disk_window, as a fraction of the disk size
constexpr double kExplainedRatio = 0.8;  // traffic explains the growth if it rose at least 80% as fast as disk usage

// The key is DiskGrowth::bookie.
constexpr StateTable<HeldTrend> kHeld{"held_disk_growth"};

// A shard or the sidecars' companion sees the disks grow, but not all the topics that could explain it. It reports such
// growth as unattributed, and the alerting rules find the cause in the storage metrics of all instances.
bool sees_all_topics(const model::Snapshot& snapshot) { return snapshot.scope.is_whole_cluster(); }

std::int64_t& bytes_for(ByCause& causes, GrowthCause cause) { return causes.at(static_cast<std::size_t>(cause)); }
std::int64_t sum_of(const ByCause& causes) { return std::accumulate(causes.begin(), causes.end(), std::int64_t{0}); }
GrowthCause main_cause(const ByCause& causes) {
  return static_cast<GrowthCause>(std::max_element(causes.begin(), causes.end()) - causes.begin());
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
    for (const auto& bookie : snapshot_.bookies) {
      if (!bookie.reachable) continue;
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
    const auto fit = line_since_start(std::move(padded), growth);
    return fit ? rounded(fit->rise()) : 0;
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
    const auto copies = ns.write_quorum ? ns.write_quorum : snapshot_.defaults.write_quorum;
    const auto retention = model::retention_of(ns, snapshot_.defaults).value;
    if (!copies || *copies < 1 || !retention) return std::nullopt;
    const auto stored = points_in(store_, total_series(name), growth.from_ms, growth.to_ms);
    const auto rise = [&](StorageCause cause) {
      const auto series = backlog_series(cause, name);
      const auto earlier = line_of(points_of(kEarlierBacklog.name(series), growth)).value_or(Line{});
      return *copies * (rounded(earlier.rise()) + part_growth(series, stored, growth));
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
        *copies * part_growth(acknowledged_series(name), stored, growth);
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
      const auto copies = ns.write_quorum ? ns.write_quorum : snapshot_.defaults.write_quorum;
      if (series != nullptr) sum += static_cast<double>(series->last_value()) * static_cast<double>(copies.value_or(1));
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
    for (const auto& bookie : snapshot_.bookies) {
      if (!bookie.reachable || (!growth.bookie.empty() && bookie.name != growth.bookie)) continue;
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
      if (growth.bookie.empty() || bookie.name == growth.bookie)
        sum += copied_bytes(points_of(kRecoveredBytes.name(bookie.name), growth));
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
    const auto live = live_rise(growth);
    const auto [min, max] = std::minmax<std::int64_t>({0, rest});
    const auto garbage = live ? std::clamp<std::int64_t>(growth.bytes - *live, min, max) : 0;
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
    const auto live = live_rise(growth);
    const auto garbage = live ? std::clamp<std::int64_t>(growth.bytes - *live, 0, growth.bytes) : 0;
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

constexpr std::size_t kMaxNamespaces = 10;

// The key under which a finding reports each cause of disk growth, indexed by GrowthCause.
constexpr std::array<std::string_view, model::kGrowthCauses> kShares{
    "pinned_percent",      "garbage_percent",           "unexplained_percent",   "lagging_percent",
    "replication_percent", "retention_filling_percent", "re_replication_percent"};
// How the summary describes each cause, in the order of GrowthCause.
constexpr std::array<std::string_view, model::kGrowthCauses> kCauseTexts{"inactive or stuck cursors",
                                                                         "deleted data that awaits compaction",
                                                                         "data that no backlog or retention explains",
                                                                         "lagging consumers",
                                                                         "geo-replication backlog",
                                                                         "data kept by retention",
                                                                         "ledgers copied from other bookies"};

double share(const DiskGrowth& growth, std::int64_t bytes) {
  return growth.bytes > 0 ? kPercent * static_cast<double>(bytes) / static_cast<double>(growth.bytes) : 0;
}

model::Severity severity_of(const DiskGrowth& growth) {
  // Idle subscriptions may still resume, so their backlog is not a warning until they become abandoned.
  if (growth.cause == GrowthCause::kPinned && growth.idle_share > 0.5) return model::Severity::kInfo;
  const bool leak = growth.cause == GrowthCause::kPinned || growth.cause == GrowthCause::kGarbage ||
                    growth.cause == GrowthCause::kUnexplained;
  return leak ? model::Severity::kWarning : model::Severity::kInfo;
}

std::string format_namespaces(const DiskGrowth& growth) {
  std::string text;
  for (std::size_t i = 0; i < std::min(growth.namespaces.size(), kMaxNamespaces); ++i) {
    const auto& item = growth.namespaces[i];
    text += fmt::format("{}{} {:.1f} % {}", i > 0 ? ", " : "", item.ns, share(growth, item.bytes), name_of(item.cause));
  }
  return text;
}

// Describes the largest cause of disk growth. Its share can exceed 100% if other data shrank during the period.
std::string describe_cause(const DiskGrowth& growth) {
  constexpr double kRounding = 5;
  const auto part = share(growth, growth.by_cause.at(static_cast<std::size_t>(growth.cause)));
  const auto cause = kCauseTexts.at(static_cast<std::size_t>(growth.cause));
  if (part <= kPercent + kRounding)
    return fmt::format("Main cause: {} ({:.0f}% of the growth).", cause, std::min(part, kPercent));
  return fmt::format("Main cause: {} ({:.1f} times the net growth, because other data was deleted).", cause,
                     part / kPercent);
}

model::Fact rate_of(const std::optional<double>& rate) {
  return rate ? model::Fact(rounded(*rate)) : model::Fact(nullptr);
}

model::Evidence evidence_of(const DiskGrowth& growth) {
  model::Evidence facts{{"cause", std::string(name_of(growth.cause))},
                        {"usage_percent", growth.usage * kPercent},
                        {"growth_percent_points", growth.rise * kPercent},
                        {"percent_per_day", growth.per_day * kPercent},
                        {"observed_duration_ms", growth.to_ms - growth.from_ms},
                        {"growth_physical_bytes", growth.bytes},
                        {"growth_is_estimated", growth.estimated}};
  std::int64_t attributed = 0;
  for (std::size_t i = 0; i < kShares.size(); ++i) {
    if (static_cast<GrowthCause>(i) != GrowthCause::kUnexplained) attributed += growth.by_cause.at(i);
    facts.emplace_back(kShares.at(i), share(growth, growth.by_cause.at(i)));
  }
  facts.emplace_back("attributed_percent", share(growth, attributed));
  if (!growth.namespaces.empty()) facts.emplace_back("namespaces", format_namespaces(growth));
  facts.emplace_back("published_bytes_per_second_start", rate_of(growth.published_start));
  facts.emplace_back("published_bytes_per_second", rate_of(growth.published_end));
  facts.emplace_back("dispatched_bytes_per_second_start", rate_of(growth.dispatched_start));
  facts.emplace_back("dispatched_bytes_per_second", rate_of(growth.dispatched_end));
  return facts;
}

void update(const UpdateContext& c) { observe_traffic(c.snapshot, c.evaluation, c.thresholds, c.store); }

std::string describe_growth(const DiskGrowth& growth) {
  return fmt::format("Disk usage is {:.1f}%, up {:.1f} percentage points in {} without a matching rise in traffic.",
                     growth.usage * kPercent, growth.rise * kPercent,
                     format_duration(Duration{growth.to_ms - growth.from_ms}));
}

std::string describe_held(const HeldTrend& held, TimeMs now) {
  return fmt::format("Disk usage grew without a matching rise in traffic until {} ago, and that data is still stored.",
                     format_duration(Duration{now - held.detected.ms}));
}

bool is_leak(const DiskGrowth* growth) {
  return growth != nullptr && severity_of(*growth) == model::Severity::kWarning;
}

// Returns the objects whose disk growth is checked: the whole cluster, as an empty string, and each bookie by name.
std::vector<std::string> subjects_of(const model::Snapshot& snapshot) {
  std::vector<std::string> subjects{""};
  for (const auto& bookie : snapshot.bookies) subjects.push_back(bookie.name);
  return subjects;
}

// Returns nullptr unless the disks of `bookie` grow under flat traffic.
const DiskGrowth* growth_of(const model::Measurements& measurements, const std::string& bookie) {
  const auto found = std::ranges::find(measurements.growths, bookie, &DiskGrowth::bookie);
  return found != measurements.growths.end() && found->flat_traffic && found->bytes > 0 ? &*found : nullptr;
}

void check(const ClusterContext& c, RuleOutput& out) {
  out.measurements.growths = GrowthAnalyzer(c.snapshot, c.store, c.thresholds).find(c.evaluation.disks);
  for (const auto& bookie : subjects_of(c.snapshot)) {
    const auto* growth = growth_of(out.measurements, bookie);
    const auto held = kHeld.load(c.store, bookie);
    const bool holds = !is_leak(growth) && held.is_held(c.snapshot.at_ms, c.thresholds.disk_window);
    if (!holds && growth == nullptr) continue;
    const auto cause = holds ? static_cast<GrowthCause>(held.cause) : growth->cause;
    auto& finding = out.add(bookie.empty() ? c.snapshot.cluster : bookie);
    finding.level = bookie.empty() ? model::Level::kCluster : model::Level::kBookie;
    finding.cause = name_of(cause);
    finding.since_ms = holds ? held.since.ms : growth->from_ms;
    finding.summary = holds ? describe_held(held, c.snapshot.at_ms) : describe_growth(*growth);
    if (cause == GrowthCause::kUnexplained && !sees_all_topics(c.snapshot)) {
      finding.severity = model::Severity::kInfo;
      finding.cause = "unattributed";
      finding.evidence = {{"cause", finding.cause}};
      finding.summary += " This instance monitors only part of the topics; the dashboards show the cause.";
    } else if (holds) {
      finding.evidence = {{"cause", finding.cause}};
      finding.summary += fmt::format(" Main cause: {}.", kCauseTexts.at(static_cast<std::size_t>(cause)));
    } else {
      finding.severity = severity_of(*growth);
      finding.usage_percent = growth->usage * kPercent;
      finding.evidence = evidence_of(*growth);
      finding.summary += " " + describe_cause(*growth);
    }
    if (!holds && growth->reconstructed) mark_as_ledger_estimate(c, finding);
  }
}

// Returns the backlog of abandoned and stuck cursors with all its copies, in bytes.
std::int64_t pinned_bytes(const UpdateContext& c) {
  std::int64_t sum = 0;
  for (const auto& [name, ns] : c.snapshot.namespaces) {
    const auto* series = c.store.find(backlog_series(StorageCause::kPinned, name));
    if (series != nullptr)
      sum += series->last_value() * ns.write_quorum.value_or(c.snapshot.defaults.write_quorum.value_or(1));
  }
  return sum;
}

// Returns the name of the time series that holds the usage of all disks, or of the fullest disk of `bookie`.
std::string usage_series(const model::Snapshot& snapshot, const std::string& bookie) {
  if (bookie.empty()) return kAllDisks;
  const auto& dirs = std::ranges::find(snapshot.bookies, bookie, &model::BookieView::name)->dir_usage_ratio;
  const auto fullest = std::ranges::max_element(dirs, {}, [](const auto& dir) { return dir.second; });
  return disk_series(bookie, fullest != dirs.end() ? fullest->first : "");
}

// A cleanup must undo half of the growth. Pinned bytes show it at once. Any other cause shows only in the disk usage,
// which must then also fall by more than its usual fluctuation.
void remember(const UpdateContext& c) {
  const auto window = c.thresholds.disk_window;
  const auto* cluster = growth_of(c.evaluation, "");
  for (const auto& bookie : subjects_of(c.snapshot)) {
    const auto* growth = growth_of(c.evaluation, bookie);
    // Suspects are not in pinned_bytes(), so their removal would not end a held finding. They are abandoned by the time
    // that three quarters of the period are measured.
    if (growth != nullptr && is_reconstructed_at(c.store, kAllDisks, (3 * growth->from_ms + growth->to_ms) / 4))
      continue;
    const auto* usage = c.store.find(usage_series(c.snapshot, bookie));
    auto held = kHeld.load(c.store, bookie);
    if (usage == nullptr || (!is_leak(growth) && !held.is_held(c.snapshot.at_ms, window))) continue;
    const auto pinned = pinned_bytes(c);
    std::optional<DetectedTrend> trend;
    if (is_leak(growth)) trend = DetectedTrend{growth->from_ms, 0, static_cast<std::int64_t>(growth->cause)};
    if (is_leak(growth) && growth->cause != GrowthCause::kPinned) {
      const auto drop = std::max(rounded(growth->rise * kMillion / 2), max_fluctuation(usage->points(), window / 2));
      trend->floor = usage->last_value() - drop;
    } else if (is_leak(growth) && cluster != nullptr) {
      trend->floor =
          pinned - std::min(pinned, cluster->by_cause.at(static_cast<std::size_t>(GrowthCause::kPinned))) / 2;
    }
    const auto size = static_cast<GrowthCause>(held.cause) == GrowthCause::kPinned ? pinned : usage->last_value();
    if (held.update(c.snapshot.at_ms, window, size, trend)) kHeld.save(c.store, bookie, c.snapshot.at_ms, held);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "disk_growth_flat_traffic",
    .level = model::Level::kCluster,
    .severity = model::Severity::kWarning,
    .inputs = kBookieMetrics | kBrokerStats | kPolicies | kBrokerConfiguration,
    .description = "Bookie disk usage grows without a matching increase in the publish rate.",
    .remedy = "Check `cause` in the evidence. If present, `namespaces` lists those that grew most.",
    .update = update,
    .check_cluster = check,
    .remember = remember,
};

}  // namespace tidemark::detect::rules::disk_growth_flat_traffic
