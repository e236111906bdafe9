#include "daemon/cleanup/removal_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text/abbreviated_list.h"
#include "base/units.h"
#include "cleanup/apply/executor.h"
#include "detector/compaction/removal_outcome.h"
#include "model/freed_storage.h"
#include "model/names.h"
#include "plan/group_text.h"
#include "plan/plan.h"
#include "plan/risks.h"
#include "report/text/table_layout.h"

namespace tidemark::daemon {
namespace {

std::string_view removal_verb(RemovalStage stage, bool is_partly_checked) {
  switch (stage) {
    case RemovalStage::kDryRun:
      return is_partly_checked ? "may remove" : "would remove";
    case RemovalStage::kConfirmation:
      return "to remove";
    case RemovalStage::kApplied:
      break;
  }
  return "removed";
}

// Says what happened to a group of which no member is removed.
std::string_view worst_event(const plan::Removals& members, const Outcomes& outcomes) {
  for (const cleanup::Outcome::Kind kind : {cleanup::Outcome::kFailed, cleanup::Outcome::kSkipped}) {
    for (const plan::PlannedRemoval* member : members) {
      if (outcomes.at(member).kind == kind) return outcomes.at(member).event();
    }
  }
  return "already gone";
}

report::TableRow approved_group_row(const plan::PlannedGroup& group, const plan::Removals& approved,
                                    const Outcomes& outcomes, RemovalStage stage) {
  plan::Removals removed;
  model::FreedStorage frees;
  bool is_partly_checked = false;
  for (const plan::PlannedRemoval* member : approved) {
    const cleanup::Outcome& outcome = outcomes.at(member);
    if (!counts_as_removed(outcome, stage)) continue;
    removed.push_back(member);
    frees += outcome.kind == cleanup::Outcome::kFailed ? model::kUnknownSize : outcome.frees;
    is_partly_checked = is_partly_checked || outcome.is_partly_checked;
  }
  const plan::Removals& shown = removed.empty() ? approved : removed;
  std::set<std::string_view> topics;
  for (const plan::PlannedRemoval* member : shown) topics.insert(member->topic);
  const std::string& name = shown.size() == 1 ? shown.front()->subscription : group.name;
  report::TableRow row;
  row.head = removed.empty() ? worst_event(approved, outcomes) : removal_verb(stage, is_partly_checked);
  row.names = {plan::members_cell(name, shown.size(), group.members.size()), plan::topics_cell(topics)};
  row.values = {removed.empty() ? "-" : plan::reclaimable_cell(frees)};
  return row;
}

// Sums up a dry run in one line.
std::string approval_text(std::string_view label, const plan::RemovalTotals& approved,
                          const plan::RemovalTotals& waiting, std::size_t declined) {
  auto text = fmt::format("{}: {}, freeing {}.", label, counted(approved.subscriptions, "subscription"),
                          to_text(approved.frees));
  if (waiting.subscriptions > 0) {
    text += " Waiting for approval: " + counted(waiting.subscriptions, "subscription");
    // After a decline, omit the size, because it can include data that a declined subscription still pins.
    const std::string_view another = waiting.frees.known ? "another " : "";
    if (declined == 0) text += fmt::format(", freeing {}{}", another, to_text(waiting.frees));
    text += '.';
  }
  if (declined > 0) text += fmt::format(" Kept in the plan: {}.", counted(declined, "subscription"));
  return text;
}

}  // namespace

bool counts_as_removed(const cleanup::Outcome& outcome, RemovalStage stage) {
  if (outcome.kind == cleanup::Outcome::kFailed) return stage == RemovalStage::kConfirmation;
  return outcome.kind == cleanup::Outcome::kRemoved;
}

std::string approved_groups_table(const plan::Plan& plan, const plan::Approvals& approvals, const Outcomes& outcomes,
                                  RemovalStage stage, std::size_t width) {
  const bool shows_owner = !std::ranges::all_of(plan.groups, &std::string::empty, &plan::PlannedGroup::owner);
  std::vector<report::TableRow> rows;
  for (const plan::PlannedGroup& group : plan.groups) {
    plan::Removals approved = approvals.approved_among(group.removals());
    std::erase_if(approved, [&](const plan::PlannedRemoval* member) { return !outcomes.contains(member); });
    if (approved.empty()) continue;
    report::TableRow& row = rows.emplace_back(approved_group_row(group, approved, outcomes, stage));
    if (shows_owner) row.names.push_back(group.owner.empty() ? "unknown" : group.owner);
  }
  if (rows.empty()) return {};
  report::TableHeader header{.head = "ACTION", .names = {"SUBSCRIPTION", "TOPIC"}, .values = {"RECLAIMABLE"}};
  if (shows_owner) header.names.emplace_back("OWNER");
  return report::render_table(header, std::move(rows), width, /*color=*/false);
}

std::string outcome_line(const plan::PlannedRemoval& removal, const cleanup::Outcome& outcome, RemovalStage stage) {
  const bool is_removed = outcome.kind == cleanup::Outcome::kRemoved;
  std::string text =
      fmt::format("{} {} [{}]", is_removed ? removal_verb(stage, outcome.is_partly_checked) : outcome.event(),
                  removal.topic, removal.subscription);
  if (outcome.passed_checks()) text += ": frees " + to_text(outcome.frees);
  if (!outcome.detail.empty()) text += ": " + outcome.detail;
  return text;
}

std::string outcome_totals(const cleanup::ExecuteSummary& summary, const plan::Plan& plan,
                           const plan::Approvals& approvals, RemovalStage stage) {
  std::size_t unapproved = summary.waiting.subscriptions;
  std::size_t not_due = 0;
  for (const plan::PlannedRemoval* member : plan.removals()) {
    if (approvals.is_declined(*member)) ++unapproved;
    if (approvals.is_waiting(*member)) ++not_due;
  }
  const std::size_t counted_members =
      summary.removed + not_due + unapproved + summary.skipped + summary.gone + summary.failed;
  const std::size_t unreached = plan.removals().size() - std::min(plan.removals().size(), counted_members);
  return fmt::format("{} of {} {}{}{}, {} skipped, {} already gone, {} failed{}", summary.removed,
                     plan.removals().size(), stage == RemovalStage::kApplied ? "removed" : "to be removed",
                     not_due > 0 ? fmt::format(", {} not due", not_due) : "",
                     unapproved > 0 ? fmt::format(", {} not approved", unapproved) : "", summary.skipped, summary.gone,
                     summary.failed,
                     summary.stopped && unreached > 0 ? fmt::format(", {} not reached", unreached) : "");
}

std::vector<std::string> dry_run_notes(const plan::Plan& plan, const plan::Approvals& approvals,
                                       const Outcomes& outcomes, const cleanup::ExecuteSummary& summary) {
  std::size_t approved = 0;
  std::size_t uninspected = 0;
  std::size_t with_new_risk = 0;
  bool awaits_first_approval = false;
  for (const auto& [removal, outcome] : outcomes) {
    if (approvals.is_approved(*removal) && outcome.kind != cleanup::Outcome::kGone) ++approved;
    if (outcome.is_uninspected) ++uninspected;
    if (outcome.has_unseen_caution) ++with_new_risk;
    if (outcome.kind == cleanup::Outcome::kUnapproved) awaits_first_approval = true;
  }
  const auto is_declined = [&](const plan::PlannedRemoval* member) { return approvals.is_declined(*member); };
  const auto kept = static_cast<std::size_t>(std::ranges::count_if(plan.removals(), is_declined));
  const auto is_waiting = [&](const plan::PlannedRemoval* member) { return approvals.is_waiting(*member); };
  const std::string_view label = std::ranges::any_of(plan.removals(), is_waiting) ? "Approved and due" : "Approved";
  std::vector<std::string> lines{approval_text(label, {approved, summary.storage.predicted()}, summary.waiting, kept)};
  if (awaits_first_approval) {
    lines.emplace_back(
        "To approve a group, set `approved: true` in the plan, pass --approve GLOB, or use --apply on a terminal.");
  }
  if (summary.partly_checked > 0) {
    lines.push_back(
        fmt::format("The checks of {} are incomplete, because a topic is unloaded or was not read. --apply also checks "
                    "for consumers, dead letters and delayed messages.",
                    counted(summary.partly_checked, "subscription")));
  }
  if (uninspected > 0) {
    lines.push_back(fmt::format("--yes would skip {} whose messages could not be inspected.",
                                counted(uninspected, "subscription")));
  }
  if (with_new_risk > 0) {
    lines.push_back(fmt::format("--yes would skip {} with a risk that the plan does not show.",
                                counted(with_new_risk, "subscription")));
  }
  return lines;
}

std::vector<std::string> prediction_lines(const Outcomes& outcomes, const detector::RemovalOutcome& disks,
                                          RemovalStage stage) {
  bool has_removal = false;
  bool loses_messages = false;
  for (const auto& [removal, outcome] : outcomes) {
    if (!counts_as_removed(outcome, stage)) continue;
    has_removal = true;
    loses_messages = loses_messages || removal->shows_backlog();
  }
  std::vector<std::string> lines;
  if (loses_messages) lines.emplace_back(plan::kSamplingCaution);
  if (has_removal && disks.obstacle != detector::Obstacle::kUsageUnknown)
    lines.push_back(outcome_sentence("The approved removals", disks));
  return lines;
}

std::vector<std::string> freed_storage_lines(const model::FreedStorage& predicted, const model::FreedStorage& freed,
                                             const std::optional<model::FreedStorage>& confirmed,
                                             bool has_exact_sizes) {
  model::FreedStorage shown = confirmed.value_or(predicted);
  shown.after_rollover_bytes = 0;
  const bool is_as_predicted = freed.known && to_text(freed) == to_text(shown);
  std::string line;
  if (!is_as_predicted && freed.bytes < predicted.bytes) {
    line = fmt::format(
        "Freed {} of the predicted {} so far. More can follow within minutes, and needs a later compaction.",
        to_text(freed), to_text(shown));
  } else if (!is_as_predicted) {
    line = fmt::format("Freed {}; the prediction was {}.", to_text(freed), to_text(shown));
  } else if (freed.bytes > 0 || predicted.after_rollover_bytes == 0) {
    line = fmt::format("Freed {}, as predicted.", to_text(freed));
  }
  if (predicted.after_rollover_bytes > 0) {
    line += fmt::format("{}The next ledger rollover frees {}{}, by default within four hours.", line.empty() ? "" : " ",
                        line.empty() ? "" : "another ", format_bytes(predicted.after_rollover_bytes));
  }
  if (!has_exact_sizes) return {line};
  return {fmt::format("In bytes: {} predicted, {} freed.", predicted.bytes, freed.bytes), line};
}

std::string abbreviated_name_list(const std::set<std::string_view>& names, std::size_t max_names) {
  return formats::abbreviated_list(names, {.max_shown = max_names});
}

std::vector<std::string> ShownRisks::new_lines(const Outcomes& outcomes, const plan::Risks& also_shown) const {
  std::map<std::string, std::set<std::string_view>> topics;  // by sentence, in the order of the display
  for (const auto& [removal, outcome] : outcomes) {
    for (const plan::Warning& warning : outcome.warnings) {
      const bool is_shown = shown_.contains({removal->topic, warning}) || also_shown.contains(warning.risk);
      if (!is_shown) topics[warning.sentence()].insert(model::without_domain(removal->topic));
    }
  }
  std::vector<std::string> lines;
  lines.reserve(topics.size());
  for (const auto& [risk, names] : topics) {
    const std::string list = names_all_topics_ ? abbreviated_name_list(names, SIZE_MAX) : abbreviated_name_list(names);
    lines.push_back(fmt::format("{}: {}", list, risk));
  }
  return lines;
}

void ShownRisks::add(const Outcomes& outcomes) {
  for (const auto& [removal, outcome] : outcomes) {
    for (const plan::Warning& warning : outcome.warnings) add(removal->topic, warning);
  }
}

}  // namespace tidemark::daemon
