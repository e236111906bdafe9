#include "detector/forecast/outlook.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <optional>
#include <span>
#include <tuple>
#include <vector>

#include "base/time.h"
#include "detector/forecast/compaction_stop.h"
#include "detector/forecast/constants.h"
#include "detector/forecast/decision.h"
#include "detector/forecast/estimates.h"
#include "detector/forecast/growth.h"
#include "detector/forecast/rates.h"
#include "model/results/evaluation.h"
#include "model/results/forecast.h"
#include "model/results/storage.h"
#include "model/snapshot.h"
#include "model/states.h"

namespace tidemark::detector {
namespace {

using model::Severity;
using results::Assumption;
using results::Caveat;
using results::DiskForecast;
using results::Estimate;
using results::Scenario;

// Returns the days by which estimates of one severity are compared. A ticket shows a doubtful estimate only if it is
// clearly more urgent.
double comparable_days(const Estimate& estimate) {
  constexpr double kMinDoubtfulLead = 1.5;
  if (estimate.severity == Severity::kCritical) return estimate.days_left;
  const bool needs_lead = estimate.severity == Severity::kWarning && doubt_about(estimate.assumption) >= 2;
  return weighted_days_left(estimate) * (needs_lead ? kMinDoubtfulLead : 1);
}

// Returns a key that is lowest for the estimate to show. A nightly job nearly always returns, so its absence is assumed
// only for a page, or if there is no other date.
auto display_rank(const Estimate& estimate) {
  const bool pages = estimate.severity == Severity::kCritical;
  const bool assumes_no_job_returns = estimate.assumption == Assumption::kAllBacklogsGrow;
  const bool alerts = estimate.severity != Severity::kInfo;
  return std::tuple(!pages, assumes_no_job_returns, !alerts, comparable_days(estimate));
}

// Returns the most urgent of the estimates that give a date, or nullptr if none does.
const Estimate* most_urgent_estimate(std::span<const Estimate> estimates) {
  const Estimate* found = nullptr;
  for (const Estimate& one : estimates) {
    if (one.gives_date() && (found == nullptr || display_rank(one) < display_rank(*found))) found = &one;
  }
  return found;
}

// Returns a projection with nearly the date of `estimate`, because that names the date's causes, or else `estimate`.
Estimate prefer_projection(const Estimate& estimate, std::span<const Estimate> estimates) {
  constexpr double kSameDateTolerance = 0.05;
  for (const Assumption assumption : {Assumption::kYoungBacklogsGrow, Assumption::kTrafficRepeats}) {
    const auto projection = std::ranges::find(estimates, assumption, &Estimate::assumption);
    if (projection == estimates.end()) continue;
    if (std::abs(projection->days_left - estimate.days_left) <= kSameDateTolerance * estimate.days_left)
      return *projection;
  }
  return estimate;
}

// True if `later` leaves over a third more days than `earlier`.
bool differ_notably(double earlier, double later) { return 3 * later > 4 * earlier; }

// Returns the used bytes that are neither in a known topic nor deleted.
double bytes_outside_topics(double used_bytes, const results::Evaluation& evaluation) {
  const auto topic_bytes = static_cast<double>(evaluation.totals().topics.disk_bytes());
  const std::optional<results::DiskUse>& use = evaluation.storage.disks;
  const double deleted_bytes = use ? static_cast<double>(use->deleted_bytes.value_or(0)) : 0;
  return std::max(0.0, used_bytes - topic_bytes - deleted_bytes);
}

struct Omission {
  Caveat kind = Caveat::kNone;
  double share = 0;
};

// Returns why the forecast may omit much growth. It omits none once the disks have a trend, which includes all data.
Omission find_omission(const model::Snapshot& snapshot, const results::Evaluation& evaluation) {
  if (!snapshot.covers_all_topics()) {
    if (std::ranges::none_of(evaluation.disks, &DiskForecast::lacks_trend)) return {};
    return {.kind = Caveat::kUnmonitoredTopics};
  }
  const auto is_measured = [](const DiskForecast& disk) { return disk.trend_per_day || disk.usage_per_new_byte == 0; };
  if (std::ranges::all_of(evaluation.disks, is_measured)) return {};

  double used_bytes = 0;
  double room_bytes = results::kUnlimited;  // what can be written to the cluster until the first disk is full
  bool has_warning = false;
  for (const DiskForecast& disk : evaluation.disks) {
    used_bytes += disk.usage * disk.size_bytes;
    has_warning = has_warning || disk.severity != Severity::kInfo;
    if (disk.usage_per_new_byte == 0) continue;
    room_bytes = std::min(room_bytes, std::max(0.0, disk.limit - disk.usage) / disk.usage_per_new_byte);
  }
  if (used_bytes == 0) return {};

  const results::Growth& growth = evaluation.growth;
  const double unknown_bytes =
      std::min(used_bytes, growth.unknown_bytes + bytes_outside_topics(used_bytes, evaluation));
  const Omission unknown{.kind = Caveat::kUnknownGrowth, .share = unknown_bytes / used_bytes};
  if (has_warning) {
    const double possible_topic_bytes = evaluation.storage.may_omit_topics() ? unknown_bytes : growth.unknown_bytes;
    const bool is_large = possible_topic_bytes > kMaxUnknownShare * used_bytes || unknown.share > kMaxOtherShare;
    return is_large ? unknown : Omission{};
  }
  if (unknown.share > kMaxUnknownShare || unknown_bytes * kMaxUnknownGrowth > room_bytes) return unknown;
  if (std::max(growth.short_history_bytes * kMaxUnknownGrowth, growth.new_traffic_bytes) <= room_bytes) return {};
  return {.kind = Caveat::kShortHistory, .share = std::min(1.0, growth.short_history_bytes / used_bytes)};
}

Caveat caveat_of(const DiskForecast& disk, const results::Growth& growth, TimeMs now) {
  const double shown_days = disk.full_ms ? in_days(Duration{*disk.full_ms - now}) : results::kUnlimited;
  if (disk.usage_age > Duration{0}) return Caveat::kOldReading;
  if (disk.held_until_ms) return Caveat::kHeldAlert;
  if (!disk.is_known()) return Caveat::kNone;
  if (!disk.estimates.empty() && shown_days > 0 && differ_notably(disk.estimates.front().days_left, shown_days))
    return Caveat::kEarlierDate;
  if (growth.is_incomplete()) return growth.omission;
  if (disk.size_estimated && disk.full_ms && !disk.trend_per_day) return Caveat::kAssumedSize;
  if (disk.near_limit_ms) return Caveat::kNearLimitSoon;
  if (disk.large_swing) return Caveat::kLargeSwing;
  return disk.optimistic_full_ms ? Caveat::kFillsAnyway : Caveat::kNone;
}

}  // namespace

double outlook_bytes_per_day(const results::Growth& growth, Scenario scenario) {
  const std::span<const double> days = forecast_days();
  const auto step = static_cast<std::size_t>(std::ranges::lower_bound(days, kOutlookDays) - days.begin());
  return growth.gained_in(scenario)[step] / days[step];
}

void choose_date(DiskForecast& disk, const results::Growth& growth, TimeMs now) {
  const double projected_per_day = outlook_bytes_per_day(growth) * disk.usage_per_new_byte;
  disk.per_day =
      disk.trend_per_day > 0 ? std::max(projected_per_day, disk.trend_per_day.value_or(0)) : projected_per_day;
  disk.assumption = Assumption::kTrafficRepeats;
  disk.is_conditional = false;
  disk.full_ms.reset();
  disk.optimistic_full_ms.reset();
  // A date that counts only some topics can be far too late, so it is given only if it already is a warning.
  if (disk.lacks_trend() && disk.severity == Severity::kInfo) disk.estimates.clear();
  const Estimate* urgent = most_urgent_estimate(disk.estimates);
  if (urgent == nullptr) return;

  const Estimate shown = prefer_projection(*urgent, disk.estimates);
  disk.full_ms = days_after(now, shown.days_left);
  disk.assumption = shown.assumption;
  disk.is_conditional = shown.assumption != Assumption::kTrafficRepeats;
  if (shown.per_day > 0) disk.per_day = shown.per_day;
  if (!is_about_recent_backlogs(shown.assumption)) return;
  const double days_without_them =
      days_until_full(disk, [&](double level) { return days_until(level, disk, growth, Scenario::kNone); });
  disk.is_conditional = differ_notably(shown.days_left, days_without_them);
  if (disk.is_conditional && days_without_them != results::kUnlimited)
    disk.optimistic_full_ms = days_after(now, days_without_them);
}

void choose_caveats(const model::Snapshot& snapshot, results::Evaluation& evaluation) {
  const Omission omission = find_omission(snapshot, evaluation);
  evaluation.growth.omission = omission.kind;
  evaluation.growth.omitted_share = omission.share;
  for (DiskForecast& disk : evaluation.disks) disk.caveat = caveat_of(disk, evaluation.growth, evaluation.at_ms);
}

}  // namespace tidemark::detector
