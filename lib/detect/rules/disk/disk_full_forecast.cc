#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/rounded.h"
#include "base/units.h"
#include "detect/rules/constants.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/stored.h"
#include "detect/rules/disk/write_stop.h"
#include "detect/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detect::rules::disk_full_forecast {
namespace {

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
  std::optional<Group> worst;
  for (const auto& [name, bytes] : groups) {
    if (bytes > 0 && (!worst || bytes > worst->bytes)) worst = Group{name, bytes};
  }
  return worst;
}

// Returns when the disk would be full if `group` were removed, assuming its data is spread evenly over the bookies.
// Returns nullopt if the disk size is unknown, which it always is for an index disk.
std::optional<TimeMs> full_without(const ClusterContext& c, const model::BookieView& bookie,
                                   const model::DiskForecast& forecast, const Group& group) {
  if (is_index(forecast) || !bookie.capacity_bytes || *bookie.capacity_bytes <= 0) return std::nullopt;
  const auto per_bookie = static_cast<double>(group.bytes) / static_cast<double>(c.snapshot.bookies.size());
  const auto share = std::min(forecast.usage, per_bookie / static_cast<double>(*bookie.capacity_bytes));
  return *forecast.full_ms + rounded(share / forecast.per_day * kDayMs);
}

void add_facts(model::Finding& finding, const model::DiskForecast& forecast) {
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
  std::string disk = bookie.dir_usage_ratio.size() > 1 ? "Ledger disk " + forecast.dir : "Disk";
  if (is_index(forecast)) disk = "The index disk " + forecast.dir.substr(model::kIndexDirPrefix.size());
  const auto growth = fmt::format("{} is {:.1f}% full and growing {:.2f}% per day.", disk, forecast.usage * kPercent,
                                  forecast.per_day * kPercent);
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

void check(const ClusterContext& c, RuleOutput& out) {
  const auto now = c.snapshot.at_ms;
  const auto within_horizon = [](const auto& forecast) { return is_within_horizon(forecast); };
  if (std::none_of(c.evaluation.disks.begin(), c.evaluation.disks.end(), within_horizon)) return;
  const auto worst = worst_group(c);
  for (const auto& bookie : c.snapshot.bookies) {
    if (bookie.status == kReadOnly) continue;
    const auto* forecast = forecast_of(bookie, c.evaluation.disks);
    if (forecast == nullptr) continue;
    auto& finding = out.add(bookie.name);
    // A bookie that is still unreachable after its disk was forecast to fill may have been decommissioned, so do not
    // raise its finding to critical.
    const bool is_credible = bookie.reachable || *forecast->full_ms > now;
    if (is_imminent(*forecast, now, c.store) && is_credible) finding.severity = model::Severity::kCritical;
    finding.since_ms = forecast->from_ms;
    add_facts(finding, *forecast);
    finding.evidence.emplace_back("reachable", bookie.reachable);
    const auto stop_ms = write_stop_ms(bookie, c.evaluation.disks);
    finding.evidence.emplace_back("writes_stop_ms", fact_of(stop_ms));
    finding.summary = summary_of(bookie, *forecast, stop_ms, now);
    if (worst) {
      finding.evidence.emplace_back("worst_group", std::string(worst->name));
      finding.evidence.emplace_back("worst_group_physical_bytes", worst->bytes);
      finding.evidence.emplace_back("full_without_worst_group_ms", fact_of(full_without(c, bookie, *forecast, *worst)));
    }
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "disk_full_forecast",
    .level = model::Level::kBookie,
    .severity = model::Severity::kWarning,
    .inputs = kBookieMetrics,
    .description = "A bookie's ledger or index disk will be full at its current growth rate.",
    .remedy = "Remove the subscriptions that pin the most storage, reduce retention or add capacity.",
    .check_cluster = check,
};

}  // namespace tidemark::detect::rules::disk_full_forecast
