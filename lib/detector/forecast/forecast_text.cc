#include "detector/forecast/forecast_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <vector>

#include "base/rounded.h"
#include "base/text/abbreviated_list.h"
#include "base/units.h"
#include "detector/bookie/disks.h"
#include "detector/constants.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/forecast.h"
#include "detector/forecast/rates.h"

namespace tidemark::detector {
namespace {

using results::Assumption;
using results::Caveat;
using results::Permanence;

// Returns the topics' growth without the recent backlogs that may still be consumed, in bytes per day with all copies.
double lasting_bytes_per_day(const results::Growth& growth) {
  double sum = 0;
  for (const auto& source : growth.sources) sum += source.permanence == Permanence::kLasting ? source.bytes_per_day : 0;
  return sum;
}

bool lacks_consumer(model::Cause cause) {
  return descriptor_of(cause).growth == model::FindingCause::kIdle ||
         category_of(cause) == model::Category::kNoConsumer;
}

// Returns what an estimate assumes, as in "'weekly-report' does not return". Returns an empty string for
// Assumption::kTrafficRepeats.
std::string assumption_text(const results::Evaluation& evaluation, Assumption assumption) {
  if (assumption == Assumption::kTrafficRepeats) return {};
  if (assumption == Assumption::kProjectionIsLow) return "it grows by a third more than projected";
  if (assumption == Assumption::kLastDayRepeats) return "it keeps growing as on the last day";
  if (assumption == Assumption::kRiseContinues) return "it keeps rising as in the last hours";
  if (assumption == Assumption::kTwoDaysRepeat) return "it keeps growing as in the last two days";
  if (assumption == Assumption::kTwoWeeksRepeat) return "it keeps growing as in the last two weeks";
  if (is_trend(assumption)) return "it keeps growing as in the last days";

  const ConditionalBacklogs backlogs = find_conditional_backlogs(evaluation, assumption);
  if (backlogs.count == 0) return "the recent backlogs keep growing";
  std::vector<std::string> names;
  for (const std::string_view group : backlogs.named_groups) names.push_back(fmt::format("'{}'", group));
  const std::string_view separator = backlogs.count > names.size() ? ", " : " and ";
  const std::string subject = formats::abbreviated_list(names, {.total = backlogs.count, .separator = separator});
  const std::string_view verb = backlogs.are_all_idle ? "return" : "catch up";
  return fmt::format("{} {} not {}", subject, backlogs.count == 1 ? "does" : "do", verb);
}

// Returns the clause that opens a sentence with a date.
std::string opening_clause(const results::Evaluation& evaluation, Assumption assumption) {
  return assumption == Assumption::kTrafficRepeats ? "At the current traffic" : condition_text(evaluation, assumption);
}

// Returns the disk's caveat after a space, or an empty string.
std::string caveat_text(const results::Evaluation& evaluation, const results::DiskForecast& disk) {
  const auto until = [&](OptionalTime at) { return Duration{at.value_or(0) - evaluation.at_ms}; };
  const std::string_view effect = disk.full_ms ? ", so a disk may fill sooner" : "";
  const double percent = std::ceil(kPercent * evaluation.growth.omitted_share);
  switch (disk.caveat) {
    case Caveat::kOldReading:
      return fmt::format(" The usage was last read {} ago.", format_duration(disk.usage_age));
    case Caveat::kHeldAlert:
      return fmt::format(" An earlier forecast keeps the alert active for up to {} more.",
                         format_duration(until(disk.held_until_ms)));
    case Caveat::kEarlierDate:
      return fmt::format(" {}, it fills {}.", opening_clause(evaluation, disk.estimates.front().assumption),
                         time_left_text(Duration{days_after(0, disk.estimates.front().days_left)}));
    case Caveat::kUnmonitoredTopics:
      return fmt::format(" Without more disk history, this counts only some of the cluster's topics{}.", effect);
    case Caveat::kUnknownGrowth:
      return fmt::format(" The growth rate is unknown for {:.0f}% of the stored data{}.", percent, effect);
    case Caveat::kShortHistory:
      return fmt::format(" Less than a week of traffic is known for {:.0f}% of the stored data{}.", percent, effect);
    case Caveat::kAssumedSize:
      return " The disk size is unknown, so this assumes that the disk holds only topic data.";
    case Caveat::kNearLimitSoon:
      return fmt::format(" It comes close to its limit {}.", time_left_text(until(disk.near_limit_ms)));
    case Caveat::kLargeSwing:
      return fmt::format(" It rose by {:.0f}% of its size in the last week, and another such rise could fill it.",
                         kPercent * disk.large_swing.value_or(0));
    case Caveat::kFillsAnyway:
      return fmt::format(" Otherwise, it still fills {}.", time_left_text(until(disk.optimistic_full_ms)));
    case Caveat::kNone:
      break;
  }
  return {};
}

// Returns text such as "read-only in about 7 days". `disk.full_ms` must be set.
std::string date_text(const model::Snapshot& snapshot, const results::DiskForecast& disk) {
  const auto& bookie = *std::ranges::find(snapshot.bookies, disk.bookie, &model::BookieView::name);
  const auto* effect = bookie.when_full.read_only.value_or(true) ? "read-only" : "shutdown";
  if (!stops_writes(bookie, [&](std::string_view dir) { return dir == disk.dir; })) effect = "its limit is reached";
  return fmt::format("{} {}", effect, time_left_text(Duration{*disk.full_ms - snapshot.at_ms}));
}

// Says what is missing to forecast a disk whose growth is unknown.
std::string unknown_growth_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                const results::DiskForecast& disk) {
  constexpr const char* kNeedsHistory = "There is not enough history for a forecast.";
  if (disk.lacks_trend()) return snapshot.is_scan ? "Scan the whole cluster for a forecast." : kNeedsHistory;

  const double disk_bytes_per_day = lasting_bytes_per_day(evaluation.growth);
  const std::int64_t bytes_per_day =
      rounded(disk_bytes_per_day / evaluation.totals().topics.disk_bytes_per_stored_byte());
  const bool lacks_size = !is_index_disk(disk) && disk.size_bytes <= 0;
  if (!lacks_size || bytes_per_day <= 0) return kNeedsHistory;
  return fmt::format("The topics grow by about {} per day. A forecast needs the disk size (httpServerEnabled=true).",
                     format_bytes(bytes_per_day));
}

std::string no_fill_date_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                              const results::DiskForecast& disk) {
  if (!disk.is_known()) return unknown_growth_text(snapshot, evaluation, disk);
  const bool lacks_topics = is_before(snapshot.reached_ms, snapshot.at_ms) || evaluation.is_mostly_unknown();
  if (evaluation.growth.is_incomplete() || lacks_topics) return "It is unknown when it will be full.";
  if (!disk.estimates.empty() || disk.near_limit_ms || disk.large_swing) return "There is no fill date.";
  const double horizon_days = in_days(kForecastHorizon);
  if (disk.trend_per_day)
    return fmt::format("At the current traffic, it is not forecast to fill within {:.0f} days.", horizon_days);
  return fmt::format(
      "At the current traffic, topic data will not fill it within {:.0f} days. The growth of other data is not known "
      "yet.",
      horizon_days);
}

}  // namespace

std::string time_left_text(Duration left) {
  using namespace std::chrono;
  if (left < minutes{1}) return "now";
  if (left < hours{2}) return "in about " + counted(round<minutes>(left).count(), "minute");
  if (left < days{2}) return "in about " + counted(round<hours>(left).count(), "hour");
  if (left < days{5}) return fmt::format("in about {} days", std::round(2 * in_days(left)) / 2);
  return "in about " + counted(round<days>(left).count(), "day");
}

std::string growth_rate_text(double per_day) {
  const auto percent = per_day * kPercent;
  if (percent > kPercent) return fmt::format("{:.0f}% per hour", percent / 24);
  return fmt::format("{:.{}f}% per day", percent, percent < 1 ? 2 : 1);
}

std::string source_text(const results::GrowthSource& source) {
  if (source.group.empty()) return "retained data in " + source.ns;
  return fmt::format("the backlog of '{}' in {}", source.group, source.ns);
}

ConditionalBacklogs find_conditional_backlogs(const results::Evaluation& evaluation, Assumption assumption) {
  constexpr std::size_t kMaxNames = 2;
  ConditionalBacklogs backlogs;
  if (!is_about_recent_backlogs(assumption)) return backlogs;
  const Permanence newest = assumption == Assumption::kAllBacklogsGrow ? Permanence::kSameDay : Permanence::kYoung;
  double fastest = 0;
  for (const results::GrowthSource& source : evaluation.growth.sources) {
    const bool is_conditional = source.permanence != Permanence::kLasting && source.permanence <= newest;
    if (!is_conditional || source.bytes_per_day < fastest / 20) continue;
    fastest = std::max(fastest, source.bytes_per_day);
    if (!lacks_consumer(source.cause)) backlogs.are_all_idle = false;
    if (std::ranges::count(backlogs.named_groups, source.group) > 0) continue;
    ++backlogs.count;
    if (backlogs.count <= kMaxNames) backlogs.named_groups.emplace_back(source.group);
  }
  return backlogs;
}

std::string condition_text(const results::Evaluation& evaluation, Assumption assumption) {
  return assumption == Assumption::kTrafficRepeats ? "" : "If " + assumption_text(evaluation, assumption);
}

std::string outlook_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                         const results::DiskForecast& disk) {
  if (!disk.full_ms) return no_fill_date_text(snapshot, evaluation, disk) + caveat_text(evaluation, disk);
  const Assumption stated = disk.is_conditional ? disk.assumption : Assumption::kTrafficRepeats;
  return fmt::format("{}, {}.{}", opening_clause(evaluation, stated), date_text(snapshot, disk),
                     caveat_text(evaluation, disk));
}

std::string usage_and_outlook_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                   const results::DiskForecast& disk) {
  if (!disk.full_ms) return fmt::format("{}. {}", usage_text(disk), outlook_text(snapshot, evaluation, disk));
  const std::string condition = disk.is_conditional ? " if " + assumption_text(evaluation, disk.assumption) : "";
  return fmt::format("{}, and {}{}.{}", usage_text(disk), date_text(snapshot, disk), condition,
                     caveat_text(evaluation, disk));
}

std::string usage_text(const results::Disk& disk) {
  const std::string_view kind = is_index_disk(disk) ? "Index disk" : "Disk";
  return fmt::format("{} {:.0f}% full on {}", kind, kPercent * disk.usage, disk.bookie);
}

}  // namespace tidemark::detector
