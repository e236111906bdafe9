#include "advice/remedy.h"

#include <fmt/format.h>

#include <array>

#include "advice/bookie_remedies.h"
#include "advice/cursor_remedies.h"
#include "advice/topic_remedies.h"
#include "advice/usage/backlogs.h"
#include "advice/usage/usage.h"
#include "detector/naming/naming.h"
#include "detector/rules/rule.h"

namespace tidemark::advice {
namespace {

std::string describe_with_details(const Remedy& remedy) {
  if (remedy.details.empty()) return describe(remedy);
  return fmt::format("{} {}", describe(remedy), remedy.details);
}

Remedy compare_namespaces(const Situation& situation, const Usage& row) {
  const Category category = category_of(row.cause);
  const std::string_view data = descriptor_of(category).description;
  return {fmt::format("Compare the namespaces and owners, because much data in smaller topics is {}.", data),
          situation.invocation.scan_all()};
}

// Returns what can be done about a subscription without a consumer, ending with its removal.
std::vector<std::string> choices_of_owner(const results::Subscription& subscription) {
  const std::string prevention(detector::prevention_advice_for(subscription));
  const auto plan = [](std::string_view instruction) {
    return fmt::format("{}, which deletes unread messages for good.", instruction);
  };
  switch (detector::naming_of(subscription)) {
    case detector::Naming::kNewEachStart:
      return {prevention, plan("Then plan the removal")};
    case detector::Naming::kReplica:
      return {"If its StatefulSet will be scaled up again, keep it.", plan("Otherwise, plan the removal")};
    case detector::Naming::kFixed:
      break;
  }
  return {"A monthly job looks the same. If it is still needed, keep it.", plan("Otherwise, plan the removal")};
}

}  // namespace

Remedy remedy_for(const Situation& situation, std::span<const Usage* const> rows) {
  const Usage& row = *rows.front();
  if (row.is_sum_of_small_topics()) return compare_namespaces(situation, row);
  switch (row.problem()) {
    case Cause::kLeak:
      return review_default_plan(situation, rows);
    case Cause::kReconnecting:
    case Cause::kIdle:
    case Cause::kJustUsed:
      return ask_about_consumer(situation, rows);
    case Cause::kScheduledJob:
      return wait_for_next_run(row);
    case Cause::kKept:
    case Cause::kKeptIdle:
      return ask_about_kept_backlog(row);
    case Cause::kPartlyConsumed:
      return subscribe_to_all_partitions(row);
    case Cause::kBrokerUnread:
      return read_unknown_state(situation, row);
    case Cause::kUnloaded:
      return load_to_read_backlog(situation, row);
    case Cause::kUnacknowledged:
      return fix_acknowledgments(situation, row);
    case Cause::kStalled:
      return end_stall(situation, row);
    case Cause::kLagging:
      return catch_up(situation, row);
    case Cause::kDelayed:
      return separate_delayed_messages(row);
    case Cause::kReplication:
      return restore_replication(row);
    case Cause::kTopicCompaction:
      return inspect_topic_compaction(row);
    case Cause::kAwaitingCompaction:
      return compact_topic(situation, row);
    case Cause::kDeduplication:
      return take_deduplication_snapshots(situation, row);
    case Cause::kActiveBacklog:
    case Cause::kActiveReplication:
    case Cause::kPartialLedger:
      return watch_backlog(situation, row);
    case Cause::kRetainedBacklog:
    case Cause::kRetention:
      return review_retention(situation, row);
    case Cause::kOffloadFails:
      return repair_offloading(row);
    case Cause::kOpenLedger:
      return close_open_ledger(situation, row);
    case Cause::kAwaitingTrim:
      return trim_topic(situation, row);
    case Cause::kCompacted:
      return ask_about_unused_keys(row);
    case Cause::kUnread:
      return check_unread_topic(situation, row);
    case Cause::kUnreadSpace:
      return check_unread_space(situation);
    case Cause::kDeleted:
    case Cause::kUncollected:
    case Cause::kMaybeDeleted:
      return compact_bookies(situation, row);
    case Cause::kCollectorStopped:
      return restart_bookie(situation, row);
    case Cause::kCompactionSuspended:
      return resume_compaction(situation, row);
    case Cause::kMarkedOffloaded:
      return check_offloaded_ledgers(situation, row);
    case Cause::kUnreferenced:
      return list_ledgers(situation);
    case Cause::kOrphans:
      return list_orphan_ledgers(situation);
    case Cause::kOtherFiles:
      break;
  }
  return find_other_files();
}

Remedy remedy_for(const Situation& situation, const Usage& row) { return remedy_for(situation, std::array{&row}); }

Remedy remedy_for(const Situation& situation, const results::Group& group) {
  const Usage row = make_unsized_row(situation.evaluation, group);
  const bool lacks_consumer =
      row.problem() == Cause::kLeak || row.problem() == Cause::kIdle || row.problem() == Cause::kJustUsed;
  if (!lacks_consumer) return remedy_for(situation, row);
  return removal_remedy(situation, std::array{&row});
}

std::vector<std::string> explain_remedy(const Remedy& remedy, const results::Subscription& worst) {
  if (remedy.effect == Effect::kRemoves) return choices_of_owner(worst);
  if (has_kept_backlog(worst)) {
    return {worst.silence ? "No action is needed, because it is kept on purpose."
                          : "Ask the owner whether the backlog is still needed."};
  }
  std::vector<std::string> sentences{remedy.instruction};
  for (const std::string_view sentence : {std::string_view(remedy.reason), remedy.loses, remedy.details}) {
    if (!sentence.empty()) sentences.emplace_back(sentence);
  }
  if (worst.consumers > 0) sentences.emplace_back("It is in use, so do not remove it.");
  return sentences;
}

std::string describe_remedy(const Situation& situation, const model::Finding& finding) {
  const results::Evaluation& evaluation = situation.evaluation;
  if (finding.is_silenced) return "No action is needed, because the finding is silenced.";
  if (finding.is_protected) return "Keep the subscription while the reason for its protection applies.";
  if (finding.is_state()) {
    const std::string_view topic = model::without_partition(finding.topic.value());
    const Result<results::Subscription> subscription = evaluation.find_subscription(topic, finding.cursor.value());
    if (!subscription) return "If the subscription stays unreadable, run `tidemark check`.";
    const results::Group group = results::make_single_member_group(*subscription, evaluation.at_ms);
    return describe_with_details(remedy_for(situation, make_unsized_row(evaluation, group)));
  }
  if (!finding.remedy.empty()) return std::string(finding.remedy);
  if (const std::optional<Usage> row = usage_of_finding(finding))
    return describe_with_details(remedy_for(situation, *row));
  return std::string(detector::rule_with(finding.rule).remedy);
}

}  // namespace tidemark::advice
