#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "detector/bookie/disks.h"
#include "detector/bookie/garbage.h"
#include "detector/constants.h"
#include "detector/forecast/forecast.h"
#include "detector/forecast/forecast_text.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::disk_full_forecast {
namespace {

// Returns the bookie's fullest ledger or index directory, or nullptr if none is known.
const results::DiskForecast* fullest_disk(const results::Evaluation& evaluation, const model::BookieView& bookie) {
  const results::DiskForecast* fullest = nullptr;
  for (const auto& disk : evaluation.disks) {
    if (disk.bookie == bookie.name && (fullest == nullptr || disk.usage > fullest->usage)) fullest = &disk;
  }
  return fullest;
}

std::string usage_text(const model::BookieView& bookie, const results::Disk& disk) {
  std::string name = bookie.dir_usage_ratio.size() > 1 ? "Ledger disk " + disk.dir : "Disk";
  if (is_index_disk(disk)) name = "The index disk " + disk.dir.substr(model::kIndexDirPrefix.size());
  return fmt::format("{} is {:.1f}% full", name, disk.usage * kPercent);
}

void fill_disk_finding(const ClusterContext& c, const model::BookieView& bookie, const results::DiskForecast& disk,
                       model::Finding& finding) {
  const auto state = disk.full_ms && disk.per_day > 0 ? " and growing " + growth_rate_text(disk.per_day) : "";
  const bool is_only_near = disk.cause == results::AlertCause::kNearLimit && disk.usage < disk.limit;
  const std::string_view limit_is = is_only_near ? "It is close to its limit of" : "Its limit is";
  finding.summary =
      fmt::format("{}{}. {} {}. {}", usage_text(bookie, disk), state, limit_is,
                  limit_text(disk.limit, disk.is_limit_assumed), outlook_text(c.snapshot, c.evaluation, disk));
  if (disk.full_ms && !is_index_disk(disk) && !stops_writes(bookie, [&](auto dir) { return dir == disk.dir; }))
    finding.summary += " DbLedgerStorage keeps writing to it while other disks have space, and fails at 100%.";
  finding.usage_percent = disk.usage * kPercent;
  finding.details = {{"directory", disk.dir},
                     {"usage_percent", disk.usage * kPercent},
                     {"limit_percent", disk.limit * kPercent},
                     {"full_ms", value_or_null(disk.full_ms)},
                     {"reachable", bookie.reachable}};
  if (disk.is_known()) finding.details.emplace_back("percent_per_day", disk.per_day * kPercent);
  const std::optional<double> extra_per_day = c.evaluation.extra_growth.usage_per_day;
  if (extra_per_day && !disk.has_unmonitored_topics && !is_index_disk(disk))
    finding.details.emplace_back("unexplained_percent_per_day", *extra_per_day * kPercent);
  if (auto condition = condition_text(c.evaluation, disk.assumption); !condition.empty())
    finding.details.emplace_back("condition", std::move(condition));
  finding.severity = disk.severity;
  finding.since_ms = disk.alert_since_ms;
  if (disk.cause == results::AlertCause::kEstimate) return;
  finding.cause =
      disk.cause == results::AlertCause::kHeld ? model::FindingCause::kHeld : model::FindingCause::kNearLimit;
  finding.details.emplace_back("cause", name_of(finding.cause));
}

// A bookie gets at most one finding, about its most urgent disk.
void check(const ClusterContext& c, RuleOutput& out) {
  for (const model::BookieView& bookie : c.snapshot.bookies) {
    const results::DiskForecast* urgent = most_urgent_disk(c.evaluation, bookie.name);
    // A read-only bookie is reported by the bookie_read_only rule instead.
    if (urgent == nullptr || urgent->is_read_only) continue;
    if (urgent->severity == model::Severity::kInfo && !urgent->full_ms) continue;
    model::Finding& finding = out.add(bookie.name);
    fill_disk_finding(c, bookie, *urgent, finding);
    const results::DiskForecast& fullest = *fullest_disk(c.evaluation, bookie);
    if (&fullest != urgent && is_near_limit(fullest)) finding.summary += " " + usage_text(bookie, fullest) + ".";
    finding.summary += compaction_hint(bookie, c.snapshot, c.evaluation.measured_disks);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kDiskFullForecast,
    .level = model::Level::kBookie,
    .severity = model::Severity::kWarning,
    .description = "A bookie's ledger or index disk is near its usage limit, or will reach it at the current traffic.",
    .needs =
        "One poll. Growth that no topic explains needs two days of history by default (two thirds of "
        "detect.disk_min_history).",
    .remedy = "Remove the subscriptions that pin the most storage, reduce retention or add capacity.",
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::disk_full_forecast
