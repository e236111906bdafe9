#include "advice/action.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "advice/disk_space.h"
#include "base/rounded.h"
#include "detector/forecast/disks.h"
#include "detector/forecast/forecast_text.h"
#include "detector/forecast/rates.h"
#include "detector/rules/constants.h"

namespace tidemark::advice {
namespace {

// Returns the end of a sentence that starts with "the disk would", such as "last over 30 days".
std::string time_until_full_text(const Outcome& outcome) {
  if (outcome.days_left == 0) return "stay over its limit";
  const auto is_near = [](double days) { return days <= detector::in_days(detector::kForecastHorizon); };
  const auto date = [&](double days) -> std::string {
    if (!is_near(days)) return "last over 30 days";
    return "fill " + detector::time_left_text(Duration{rounded(days * detector::kDayMs)});
  };
  if (!is_near(outcome.days_left) || !outcome.is_conditional) return date(outcome.days_left);
  if (outcome.comparable_days_left)
    return fmt::format("{}, or {} if recent backlogs keep growing", date(*outcome.comparable_days_left),
                       date(outcome.days_left));
  return date(outcome.days_left) + ", or later if the other backlogs shrink";
}

// Returns sentences on how much space the action frees or affects, such as "Frees no space yet."
std::string size_text(const Action& action) {
  const auto held = action.format.size_and_growth(action.held_bytes, action.bytes_per_day);
  if (!action.frees_bytes)
    return action.held_bytes > 0 || action.bytes_per_day >= 1 ? "Affected data: " + held + "." : "";
  if (action.frees_bytes == 0 && action.held_bytes == 0) return "Frees no space yet.";
  if (*action.frees_bytes >= action.held_bytes / 4 * 3)
    return fmt::format("Frees about {}.", action.format.size_and_growth(*action.frees_bytes, action.bytes_per_day));
  if (action.frees_bytes == 0)
    return fmt::format("Frees no space, because retention, other cursors or open ledgers keep the {}.", held);
  return fmt::format(
      "Frees about {} of the data. Retention, other cursors or open ledgers may keep the rest. The total is {}.",
      action.format.size(*action.frees_bytes), held);
}

// Returns whether an action keeps the disks from filling, as text such as "That alone is not enough".
std::string_view sufficiency_text(const Outcome& outcome) {
  if (outcome.is_uncertain) return outcome.ends_disk_risk ? "That may be enough" : "That alone may not be enough";
  if (outcome.ends_disk_risk && outcome.room <= detector::kNearLimitMargin)
    return "That buys time, but leaves little room";
  return outcome.ends_disk_risk ? "That is enough" : "That alone is not enough";
}

// Describes the action's predicted effect on the disks, or returns an empty string.
std::string outcome_text(const Action& action) {
  if (!predicts_outcome(action)) return {};
  const auto& outcome = action.outcome.value();
  const bool has_date = !outcome.is_uncertain || outcome.days_left == 0;
  if (look_up_step_traits(action.step).effect == Effect::kStopsGrowth) {
    if (!has_date) return "If that growth stopped, other data might still fill the disk.";
    return fmt::format("If that growth stopped, the disk would {}.", time_until_full_text(outcome));
  }
  return fmt::format("{}: once compacted, the disk would be {:.0f}% full{}.", sufficiency_text(outcome),
                     100 * outcome.usage,
                     has_date ? " and " + time_until_full_text(outcome) : ", but its growth is partly unknown");
}

}  // namespace

StepTraits look_up_step_traits(Step step) {
  using enum Effect;
  constexpr std::string_view kRemovalWarning = "A removal deletes unread messages for good.";
  switch (step) {
    case Step::kRemoveLeaks:
      return {"no_consumer", kFrees, Loss::kAbandonedBacklog, kRemovalWarning};
    case Step::kStartOrRemove:
      return {"idle", kFrees, Loss::kIdleBacklog, kRemovalWarning};
    case Step::kAskAboutConsumer:
      return {"idle"};
    case Step::kAskAboutKeptBacklog:
      return {"protected"};
    case Step::kSubscribeToAllPartitions:
      return {"partly_consumed", kFrees};
    case Step::kReachBrokers:
      return {"unverified"};
    case Step::kLoadTopic:
      return {"unknown"};
    case Step::kFixAcknowledgments:
      return {"unacknowledged", kFrees};
    case Step::kEndStall:
      return {"stalled", kFrees};
    case Step::kInspectStall:
      return {"stalled"};
    case Step::kCatchUp:
      return {"lagging", kFrees};
    case Step::kWatchBacklog:
      return {"lagging"};
    case Step::kAwaitDelayed:
      return {"delayed"};
    case Step::kRestoreReplication:
      return {"replication", kFrees};
    case Step::kFixTopicCompaction:
      return {"topic_compaction"};
    case Step::kSnapshotDeduplication:
      return {"deduplication", kFrees};
    case Step::kRaiseQuota:
      return {"quota"};
    case Step::kRaiseTtl:
      return {"ttl"};
    case Step::kReviewRetention:
      return {"retention", kStopsGrowth, Loss::kRetainedData};
    case Step::kLimitRetention:
      return {"retention", kStopsGrowth, Loss::kRetainedData,
              "A lower retention deletes messages for good, also from tiered storage."};
    case Step::kCloseLedger:
      return {"open_ledger", kFrees};
    case Step::kAwaitRollover:
      return {"open_ledger"};
    case Step::kTrim:
      return {"awaiting_trim", kFrees};
    case Step::kReviewCompactedKeys:
      return {"compacted"};
    case Step::kListTopics:
      return {"small_topics"};
    case Step::kCompact:
      return {"deleted", kFrees};
    case Step::kPrepareCompaction:
      return {"deleted"};
    case Step::kRestartBookie:
      return {"collector_stopped", kFrees};
    case Step::kResumeCompaction:
      return {"compaction_suspended", kFrees};
    case Step::kListLedgers:
      return {"unreferenced"};
    case Step::kInspectOrphans:
      return {"orphan_ledgers"};
    case Step::kFindOtherFiles:
      return {"remainder", kStopsGrowth};
    case Step::kAddSpace:
      return {"capacity"};
    case Step::kEndOutage:
      return {"outage"};
    case Step::kCheckBookies:
    case Step::kCheckAccess:
      return {"incomplete"};
    case Step::kMonitor:
      break;
  }
  return {"none"};
}

bool predicts_outcome(const Action& action) {
  if (!action.outcome) return false;
  switch (look_up_step_traits(action.step).effect) {
    case Effect::kFrees:
      return action.frees_bytes.has_value();
    case Effect::kStopsGrowth:
      return action.bytes_per_day >= 1;
    case Effect::kUnknown:
      break;
  }
  return false;
}

std::string describe_action(const Action& action) {
  const auto traits = look_up_step_traits(action.step);
  const bool is_lossless = traits.effect == Effect::kFrees && traits.loss == Loss::kNothing;
  std::vector<std::string> sentences{action.summary, size_text(action), outcome_text(action),
                                     std::string(is_lossless ? "No message is lost." : traits.loses)};
  std::erase(sentences, "");
  return fmt::to_string(fmt::join(sentences, " "));
}

}  // namespace tidemark::advice
