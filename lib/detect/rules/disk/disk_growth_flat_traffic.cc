#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

#include "base/lookup.h"
#include "base/rounded.h"
#include "base/units.h"
#include "detect/reconstruction/reconstruction.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/growth_analysis.h"
#include "detect/rules/disk/stored.h"
#include "detect/rules/held_trend.h"
#include "detect/rules/rule.h"
#include "detect/trend/slopes.h"
#include "detect/trend/traffic.h"

namespace tidemark::detect::rules::disk_growth_flat_traffic {
namespace {

using model::DiskGrowth;
using model::GrowthCause;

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
  const bool leak = equals_any(growth.cause, {GrowthCause::kPinned, GrowthCause::kGarbage, GrowthCause::kUnexplained});
  return leak ? model::Severity::kWarning : model::Severity::kInfo;
}

std::string format_namespaces(const DiskGrowth& growth) {
  const auto describe = [&](const auto& item) {
    return fmt::format("{} {:.1f} % {}", item.ns, share(growth, item.bytes), name_of(item.cause));
  };
  const auto largest = growth.namespaces | std::views::take(kMaxNamespaces);
  return fmt::format("{}", fmt::join(largest | std::views::transform(describe), ", "));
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
  out.measurements.growths = analyze_growth(c.snapshot, c.store, c.thresholds, c.evaluation.disks);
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
    if (is_leak(growth)) {
      trend = DetectedTrend{growth->from_ms, 0, static_cast<std::int64_t>(growth->cause)};
      if (growth->cause != GrowthCause::kPinned) {
        const auto drop = std::max(rounded(growth->rise * kMillion / 2), max_fluctuation(usage->points(), window / 2));
        trend->floor = usage->last_value() - drop;
      } else if (cluster != nullptr) {
        trend->floor =
            pinned - std::min(pinned, cluster->by_cause.at(static_cast<std::size_t>(GrowthCause::kPinned))) / 2;
      }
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
