#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/rounded.h"
#include "base/units.h"
#include "detect/reconstruction/reconstruction.h"
#include "detect/rules/bookie/garbage.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/stored.h"
#include "detect/rules/disk/temporary_growth.h"
#include "detect/rules/disk/write_stop.h"
#include "detect/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detect::rules::disk_full_forecast {
namespace {

// A disk is near its limit from kNearLimit below it, which by default is also where BookKeeper suspends major
// compaction. It must then fall to kRecovered below the limit, so that usage around the threshold does not flap.
constexpr double kNearLimit = 0.05;
constexpr double kRecovered = 0.07;

struct State : RuleState {
  Timestamp near_limit_since;

  auto fields() { return std::tie(near_limit_since); }
};
constexpr StateTable<State> kState{"disk_near_limit"};

// Returns the name and usage of the bookie's fullest ledger or index directory, or nullopt if none is known.
std::optional<std::pair<std::string_view, double>> fullest_directory(const model::BookieView& bookie) {
  const auto dirs = all_directories(bookie);
  if (dirs.empty()) return std::nullopt;
  return *std::ranges::max_element(dirs, {}, [](const auto& dir) { return dir.second; });
}

std::string disk_name(const model::BookieView& bookie, std::string_view dir) {
  if (dir.starts_with(model::kIndexDirPrefix))
    return fmt::format("The index disk {}", dir.substr(model::kIndexDirPrefix.size()));
  return bookie.dir_usage_ratio.size() > 1 ? fmt::format("Ledger disk {}", dir) : "Disk";
}

struct Group {
  std::string_view name;
  std::int64_t bytes = 0;  // physical bytes, including replicas
};

// Returns the name pattern, such as "etl-*", that all abandoned and unused cursors of a topic share. Returns an empty
// string if their patterns differ.
std::string_view only_group(std::span<const model::CursorVerdict> cursors) {
  std::string_view only;
  for (const auto& cursor : cursors) {
    if (!is_removable(cursor) || cursor.group.empty()) continue;
    if (!only.empty() && only != cursor.group) return {};
    only = cursor.group;
  }
  return only;
}

std::int64_t physical_bytes(const ClusterContext& c, const results::Topic& topic) {
  const auto bytes = topic.totals.pinned.reclaimable_bytes.value_or(0) - topic.totals.pinned.offloaded.reclaimable;
  return std::max<std::int64_t>(0, bytes) *
         std::max<std::int64_t>(1, model::write_quorum_of(c.snapshot, *topic.view).value.value_or(1));
}

// Returns the name pattern, such as "etl-*", whose abandoned and unused subscriptions would free the most disk space if
// deleted.
std::optional<Group> worst_group(const ClusterContext& c) {
  std::map<std::string_view, std::int64_t> groups;
  for (const auto& topic : c.evaluation.detailed_topics()) {
    if (const auto group = only_group(topic->cursors); !group.empty()) groups[group] += physical_bytes(c, *topic);
  }
  const auto worst = std::ranges::max_element(groups, {}, [](const auto& group) { return group.second; });
  if (worst == groups.end() || worst->second <= 0) return std::nullopt;
  return Group{worst->first, worst->second};
}

// Returns when the disk would be full if `group` were removed, assuming its data is spread evenly over the bookies.
// Returns nullopt if the disk size is unknown, which it always is for an index disk.
std::optional<TimeMs> full_without(const ClusterContext& c, const model::BookieView& bookie,
                                   const model::DiskForecast& forecast, const Group& group) {
  if (is_index(forecast) || bookie.capacity_bytes.value_or(0) <= 0) return std::nullopt;
  const auto per_bookie = static_cast<double>(group.bytes) / static_cast<double>(c.snapshot.bookies.size());
  const auto share = std::min(forecast.usage, per_bookie / static_cast<double>(*bookie.capacity_bytes));
  return *forecast.full_ms + rounded(share / forecast.per_day * kDayMs);
}

void add_facts(model::Finding& finding, const model::DiskForecast& forecast) {
  finding.usage_percent = forecast.usage * kPercent;
  finding.evidence = {{"directory", forecast.dir},
                      {"usage_percent", forecast.usage * kPercent},
                      {"limit_percent", forecast.limit * kPercent},
                      {"percent_per_day_low", forecast.per_day_low * kPercent},
                      {"percent_per_day", forecast.per_day * kPercent},
                      {"percent_per_day_high", forecast.per_day_high * kPercent},
                      {"full_earliest_ms", fact_of(forecast.full_earliest_ms)},
                      {"full_ms", fact_of(forecast.full_ms)},
                      {"full_latest_ms", fact_of(forecast.full_latest_ms)},
                      {"observed_duration_ms", forecast.to_ms - forecast.from_ms},
                      {"retention_filling_percent", forecast.filling_share * kPercent}};
}

// `stop_ms` is the result of write_stop_ms().
std::string summary_of(const model::BookieView& bookie, const model::DiskForecast& forecast,
                       std::optional<TimeMs> stop_ms, TimeMs now) {
  const auto when = [&](TimeMs at) { return at > now ? "in " + format_duration(Duration{at - now}) : "by now"; };
  const auto growth = fmt::format("{} is {:.1f}% full and growing {}.", disk_name(bookie, forecast.dir),
                                  forecast.usage * kPercent, growth_rate_text(forecast));
  const auto* effect = bookie.when_full.read_only.value_or(true) ? "becomes read-only" : "shuts down";
  const auto limit = forecast.limit * kPercent;
  if (stop_ms == forecast.full_ms)
    return fmt::format("{} The bookie {} at {:.0f}%, expected {}.", growth, effect, limit, when(*forecast.full_ms));
  const auto reaches = forecast.usage >= forecast.limit
                           ? fmt::format("It has reached its limit of {:.0f}%.", limit)
                           : fmt::format("It should reach its limit of {:.0f}% {}.", limit, when(*forecast.full_ms));
  return fmt::format("{} {} DbLedgerStorage keeps writing to it while other disks have space, and fails at 100%.",
                     growth, reaches);
}

void add_worst_group(const ClusterContext& c, const model::BookieView& bookie, const model::DiskForecast& forecast,
                     const std::optional<Group>& worst, model::Finding& finding) {
  if (!worst) return;
  finding.evidence.emplace_back("worst_group", std::string(worst->name));
  finding.evidence.emplace_back("worst_group_physical_bytes", worst->bytes);
  finding.evidence.emplace_back("full_without_worst_group_ms", fact_of(full_without(c, bookie, forecast, *worst)));
}

void add_forecast(const ClusterContext& c, const model::BookieView& bookie, const model::DiskForecast& forecast,
                  const std::optional<Group>& worst, model::Finding& finding) {
  const auto now = c.snapshot.at_ms;
  // A bookie that is still unreachable after its disk was forecast to fill may have been decommissioned, so do not
  // raise its finding to critical.
  const bool is_credible = bookie.reachable || *forecast.full_ms > now;
  if (is_imminent(forecast, now, c.store) && is_credible) finding.severity = model::Severity::kCritical;
  finding.since_ms = forecast.from_ms;
  add_facts(finding, forecast);
  const auto stop_ms = write_stop_ms(bookie, c.evaluation.disks);
  finding.evidence.emplace_back("writes_stop_ms", fact_of(stop_ms));
  finding.summary = summary_of(bookie, forecast, stop_ms, now);
  if (forecast.reconstructed) mark_as_ledger_estimate(c, finding);
  add_worst_group(c, bookie, forecast, worst, finding);
}

void add_near_limit(const ClusterContext& c, const model::BookieView& bookie, std::string_view dir, double usage,
                    model::Finding& finding) {
  const auto limit = usage_limit_of(bookie);
  finding.summary = fmt::format("{} is {:.1f}% full, and its limit is {:.0f}%.", disk_name(bookie, dir),
                                usage * kPercent, limit * kPercent);
  finding.usage_percent = usage * kPercent;
  finding.cause = "near_limit";
  finding.evidence = {{"cause", finding.cause},
                      {"directory", std::string(dir)},
                      {"usage_percent", usage * kPercent},
                      {"limit_percent", limit * kPercent}};
  const auto is_this_disk = [&](const auto& disk) { return disk.bookie == bookie.name && disk.dir == dir; };
  const auto disk = std::ranges::find_if(c.evaluation.disks, is_this_disk);
  if (disk == c.evaluation.disks.end()) {
    finding.summary += " There is not enough history for a forecast.";
  } else if (disk->grows) {
    finding.summary += " " + outlook_text(bookie, {disk, 1}, c.snapshot.at_ms);
    finding.evidence.emplace_back("full_ms", fact_of(disk->full_ms));
  }
}

// A slow trend crosses the forecast horizon back and forth, and a weekend can hide it for days.
void add_held(const model::BookieView& bookie, const model::DiskForecast& disk, model::Finding& finding) {
  finding.summary = fmt::format(
      "{} is {:.1f}% full. Its growth has slowed, but it was recently forecast to reach its limit of {:.0f}%, and no "
      "space has been freed since.",
      disk_name(bookie, disk.dir), disk.usage * kPercent, disk.limit * kPercent);
  finding.usage_percent = disk.usage * kPercent;
  finding.evidence = {
      {"directory", disk.dir}, {"usage_percent", disk.usage * kPercent}, {"limit_percent", disk.limit * kPercent}};
}

// Reports a date that is near, although its trend is too short or too small for an alert.
void add_early_notice(const ClusterContext& c, const model::BookieView& bookie, const std::optional<Group>& worst,
                      RuleOutput& out) {
  const auto* disk = growing_disk_of(bookie, c.evaluation.disks);
  if (disk == nullptr || !is_within_notice(*disk, c.snapshot.at_ms)) return;
  if (may_end_with_compaction(*disk) || is_mostly_retention(c.snapshot, c.store, disk->from_ms)) return;
  auto& finding = out.add(bookie.name);
  finding.severity = model::Severity::kInfo;
  finding.since_ms = disk->from_ms;
  add_facts(finding, *disk);
  finding.summary = fmt::format(
      "{} is {:.1f}% full. {} It is too early for an alert, because the trend covers only {}.",
      disk_name(bookie, disk->dir), disk->usage * kPercent, outlook_text(bookie, c.evaluation.disks, c.snapshot.at_ms),
      format_duration(Duration{disk->to_ms - disk->from_ms}));
  if (disk->reconstructed) mark_as_ledger_estimate(c, finding);
  add_worst_group(c, bookie, *disk, worst, finding);
}

void update(const UpdateContext& c) {
  for (const auto& bookie : c.snapshot.bookies) {
    auto state = kState.load(c.store, bookie.name);
    const auto margin = state.near_limit_since.ms != 0 ? kRecovered : kNearLimit;
    if (const auto fullest = fullest_directory(bookie))
      state.near_limit_since.track(fullest->second >= usage_limit_of(bookie) - margin, c.snapshot.at_ms);
    kState.save(c.store, bookie.name, c.snapshot.at_ms, state);
  }
}

// A bookie gets at most one finding. A forecast takes precedence, because it says when the disk will be full.
void check(const ClusterContext& c, RuleOutput& out) {
  const auto worst =
      std::ranges::any_of(c.evaluation.disks, &model::DiskForecast::grows) ? worst_group(c) : std::nullopt;
  for (const auto& bookie : c.snapshot.bookies) {
    if (bookie.status == kReadOnly || bookie.status == kUnregistered) continue;  // these have their own rules
    const auto* forecast = forecast_of(bookie, c.evaluation.disks);
    const auto fullest = fullest_directory(bookie);
    const auto since_ms = kState.load(c.store, bookie.name).near_limit_since.ms;
    // The state is missing if the history is full, which must not hide a full disk.
    const bool is_near_limit = fullest && (since_ms != 0 || fullest->second >= usage_limit_of(bookie) - kNearLimit);
    const auto fills = [&](const auto& disk) { return disk.bookie == bookie.name && disk.fills; };
    const auto held = std::ranges::find_if(c.evaluation.disks, fills);
    if (held == c.evaluation.disks.end() && forecast == nullptr && !is_near_limit) {
      add_early_notice(c, bookie, worst, out);
      continue;
    }
    auto& finding = out.add(bookie.name);
    if (forecast != nullptr) {
      add_forecast(c, bookie, *forecast, worst, finding);
      if (is_near_limit && fullest->first != forecast->dir)
        finding.summary +=
            fmt::format(" {} is {:.1f}% full.", disk_name(bookie, fullest->first), fullest->second * kPercent);
    } else if (held != c.evaluation.disks.end() && (!is_near_limit || fullest->first == held->dir)) {
      add_held(bookie, *held, finding);
    } else {
      add_near_limit(c, bookie, fullest->first, fullest->second, finding);
      if (since_ms != 0) finding.since_ms = since_ms;
    }
    finding.summary += compaction_hint(bookie, c);
    finding.evidence.emplace_back("reachable", bookie.reachable);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "disk_full_forecast",
    .level = model::Level::kBookie,
    .severity = model::Severity::kWarning,
    .inputs = kBookieMetrics,
    .description =
        "A bookie's ledger or index disk is near its usage limit, or will reach it at its current growth rate.",
    .remedy = "Remove the subscriptions that pin the most storage, reduce retention or add capacity.",
    .update = update,
    .check_cluster = check,
};

}  // namespace tidemark::detect::rules::disk_full_forecast
