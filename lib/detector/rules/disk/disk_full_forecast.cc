#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "detector/forecast/disks.h"
#include "detector/forecast/forecast.h"
#include "detector/forecast/forecast_text.h"
#include "detector/rules/bookie/garbage.h"
#include "detector/rules/constants.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::disk_full_forecast {
namespace {

// Hysteresis: a disk stops counting as near its limit once its usage is this far below the limit.
constexpr double kRecoveryMargin = 0.07;

// Remembers since when a bookie has had a disk near its usage limit.
struct NearLimitState : RuleState {
  Timestamp near_limit_since;

  auto fields() { return std::tie(near_limit_since); }
};
constexpr StateTable<NearLimitState> kState{"disk_near_limit"};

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
  finding.summary =
      fmt::format("{}{}. Its limit is {:.0f}%. {}{}", usage_text(bookie, disk), state, disk.limit * kPercent,
                  outlook_text(c.snapshot, c.evaluation, disk), caveats_text(c.evaluation, disk));
  if (disk.full_ms && !is_index_disk(disk) && !stops_writes(bookie, [&](auto dir) { return dir == disk.dir; }))
    finding.summary += " DbLedgerStorage keeps writing to it while other disks have space, and fails at 100%.";
  finding.usage_percent = disk.usage * kPercent;
  finding.details = {{"directory", disk.dir},
                     {"usage_percent", disk.usage * kPercent},
                     {"limit_percent", disk.limit * kPercent},
                     {"full_ms", value_or_null(disk.full_ms)},
                     {"reachable", bookie.reachable}};
  if (disk.is_known()) finding.details.emplace_back("percent_per_day", disk.per_day * kPercent);
  if (disk.unexplained_per_day())
    finding.details.emplace_back("unexplained_percent_per_day", *disk.unexplained_per_day() * kPercent);
  if (auto condition = condition_text(c.evaluation, disk.scenario); !condition.empty())
    finding.details.emplace_back("condition", std::move(condition));
}

void update(const UpdateContext& c) {
  for (const auto& bookie : c.snapshot.bookies) {
    const results::BookieDisks& disks = c.evaluation.measured_disks.of(bookie.name);
    auto state = kState.load(c.store, bookie.name);
    const auto margin = state.near_limit_since.ms != 0 ? kRecoveryMargin : kNearLimitMargin;
    if (const auto usage = std::max(disks.fullest_ledger_usage, disks.fullest_index_usage))
      state.near_limit_since.track(*usage >= disks.limit - margin, c.snapshot.at_ms);
    kState.save(c.store, bookie.name, c.snapshot.at_ms, state);
  }
}

// A bookie gets at most one finding. A forecast takes precedence over a disk near its limit, unless it is less severe.
void check(const ClusterContext& c, RuleOutput& out) {
  for (const auto& bookie : c.snapshot.bookies) {
    const auto* urgent = most_urgent_disk(c.evaluation, bookie.name);
    // A read-only bookie is reported by the bookie_read_only rule instead.
    if (urgent == nullptr || bookie.status == kReadOnly) continue;
    const auto& fullest = *fullest_disk(c.evaluation, bookie);
    const auto since_ms = kState.load(c.store, bookie.name).near_limit_since.ms;
    // Check the usage directly too, because the rule's state is not saved while the history is at its memory limit.
    const bool is_near_limit = since_ms != 0 || fullest.usage >= fullest.limit - kNearLimitMargin;
    if (!is_near_limit && !urgent->full_ms) continue;
    auto& finding = out.add(bookie.name);
    // If the growth of the unmonitored topics is unknown, the remaining space may last only hours.
    const model::Severity near_limit_severity =
        fullest.lacks_trend() ? model::Severity::kCritical : model::Severity::kWarning;
    if (is_near_limit && urgent->severity < near_limit_severity) {
      fill_disk_finding(c, bookie, fullest, finding);
      finding.severity = near_limit_severity;
      finding.cause = "near_limit";
      finding.details.emplace_back("cause", finding.cause);
      if (since_ms != 0) finding.since_ms = since_ms;
    } else {
      fill_disk_finding(c, bookie, *urgent, finding);
      finding.severity = urgent->severity;
      if (is_near_limit && &fullest != urgent) finding.summary += " " + usage_text(bookie, fullest) + ".";
    }
    finding.summary += compaction_hint(bookie, c);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .name = "disk_full_forecast",
    .level = model::Level::kBookie,
    .severity = model::Severity::kWarning,
    .description = "A bookie's ledger or index disk is near its usage limit, or will reach it at the current traffic.",
    .needs = "One poll. Growth that no topic explains needs two thirds of detect.disk_min_history.",
    .remedy = "Remove the subscriptions that pin the most storage, reduce retention or add capacity.",
    .update = update,
    .check_cluster = check,
};

}  // namespace tidemark::detector::rules::disk_full_forecast
