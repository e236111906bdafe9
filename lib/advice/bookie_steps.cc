#include "advice/bookie_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <ranges>

#include "advice/disk_space.h"
#include "base/formats/text/display_text.h"
#include "base/formats/text/escape.h"
#include "detector/compaction/compaction_safety.h"
#include "detector/rules/bookie/garbage.h"

namespace tidemark::advice {
namespace {

using model::Finding;

// Returns the findings of the rules whose names start with `rule`, with one of the `causes`.
std::vector<const Finding*> findings_with_rule_prefix(const Situation& situation, std::string_view rule,
                                                      std::initializer_list<std::string_view> causes) {
  std::vector<const Finding*> found;
  for (const auto& finding : situation.evaluation.findings) {
    if (finding.rule.starts_with(rule) && std::ranges::count(causes, finding.cause) > 0) found.push_back(&finding);
  }
  return found;
}

std::int64_t sum_finding_bytes(const std::vector<const Finding*>& findings) {
  std::int64_t bytes = 0;
  for (const auto* finding : findings) bytes += finding->bytes.value_or(0);
  return bytes;
}

// Returns the bookie with this name, or an unreachable placeholder if the snapshot lacks it.
model::BookieView bookie_named(const Situation& situation, const std::string& name) {
  const auto& bookies = situation.snapshot.bookies;
  const auto found = std::ranges::find(bookies, name, &model::BookieView::name);
  return found == bookies.end() ? model::BookieView{} : *found;
}

// Returns the step that compacts with tidemark-cleanup, which checks the free space first. If no bookie is safe to
// compact, the step says how to make one safe.
Action compaction_step(const Situation& situation, const std::string& summary) {
  constexpr std::size_t kMaxRefusals = 2;  // how many reasons against compacting a bookie are shown
  const detector::ClusterCompactionCheck compaction(situation.snapshot.bookies);
  std::string refusals;
  for (const auto& refusal : compaction.refusals | std::views::take(kMaxRefusals))
    refusals += (compaction.has_safe_bookie ? " It skips " : " ") + refusal;
  if (compaction.has_safe_bookie)
    return {Step::kCompact, "the bookies", summary + refusals, situation.invocation.compact()};
  if (compaction.has_admin_api) {
    return {Step::kPrepareCompaction, "the bookies",
            fmt::format("Only a compaction frees deleted data, and it is not safe yet.{} Then compact.", refusals),
            situation.invocation.compact()};
  }
  return {Step::kPrepareCompaction, "the bookies",
          fmt::format("A compaction would free deleted data, but cannot be forced.{} Then scan again.", refusals),
          situation.invocation.scan()};
}

// Adds the action that compacts the bookies. Its predicted size excludes bookies whose garbage collector has stopped,
// because a compaction frees nothing on them.
void add_compaction(const Situation& situation, const Holding& holding, bool is_needed, std::vector<Action>& out) {
  auto garbage =
      findings_with_rule_prefix(situation, "reclaim_", {"compaction_suspended", "garbage", "reclaiming", ""});
  std::erase_if(garbage, [](const Finding* finding) { return finding->level != model::Level::kBookie; });
  const auto stopped = sum_finding_bytes(findings_with_rule_prefix(situation, "reclaim_", {"collector_stopped"}));
  const auto deleted = std::max(holding.bytes - stopped, sum_finding_bytes(garbage));
  // Until the next garbage collection, newly deleted ledgers look like orphans.
  const auto uncollected = sum_finding_bytes(findings_with_rule_prefix(situation, "orphan_ledgers", {"uncollected"}));
  if (garbage.empty() && uncollected == 0 && (!is_needed || deleted == 0)) return;
  auto& action = out.emplace_back(compaction_step(
      situation, uncollected > deleted ? "Compact the bookies. The data that is in no topic was probably just deleted."
                                       : "Compact the bookies to free deleted data."));
  action.held_bytes = deleted + uncollected;
  action.frees_bytes = action.held_bytes;
  // Deleted data that no garbage collection has measured yet counts toward DiskUse::remainder_bytes. If that remainder
  // is large, the space that a compaction frees is unknown.
  const auto remainder = situation.evaluation.storage.known_disk_use().remainder_bytes.value_or(0);
  if (is_short_of_space(assess_disk_headroom(situation)) && !garbage.empty() && remainder > action.held_bytes) {
    action.held_bytes += remainder;
    action.frees_bytes.reset();
  }
  const auto& bookies = situation.snapshot.bookies;
  if (std::ranges::count(garbage, "reclaim_stuck", &Finding::rule) > 0 &&
      std::ranges::count(bookies, model::BookieState::kReadOnly, &model::BookieView::state) > 0)
    action.urgency = Urgency::kBlocksWrites;
}

Action restart_bookie_step(const Situation& situation, const Finding& finding) {
  const auto bookie = bookie_named(situation, finding.subject);
  return {.step = Step::kRestartBookie,
          .object = finding.subject,
          .summary = fmt::format("Restart bookie {}, whose garbage collector has stopped. Then {}. If too few other "
                                 "bookies are writable, writes fail during the restart.",
                                 finding.subject, bookie.has_admin_api() ? "compact" : "scan again"),
          .command = bookie.has_admin_api() ? situation.invocation.compact() : situation.invocation.scan(),
          .urgency = bookie.state() == model::BookieState::kReadOnly ? Urgency::kBlocksWrites : Urgency::kNone,
          .held_bytes = finding.bytes.value_or(0),
          .frees_bytes = finding.bytes};
}

Action resume_compaction_step(const Situation& situation, const Finding& finding) {
  auto command = formats::escape_unprintable(detector::resume_compaction_command(situation.snapshot, finding.subject));
  command.at(command.rfind(" 'http")) = '\n';  // a newline marks where Command may wrap the line
  return {.step = Step::kResumeCompaction,
          .object = finding.subject,
          .summary = fmt::format("Resume the suspended compaction on bookie {}.", finding.subject),
          .command = Command(command),
          .frees_bytes = finding.bytes};
}

}  // namespace

std::vector<Action> deleted_data_steps(const Situation& situation, const Holding& holding, bool is_needed) {
  std::vector<Action> steps;
  add_compaction(situation, holding, is_needed, steps);
  for (const auto* finding : findings_with_rule_prefix(situation, "reclaim_", {"collector_stopped"}))
    steps.push_back(restart_bookie_step(situation, *finding));
  // Do not suggest resuming compaction while a disk is nearly full, because the bookie would suspend it again.
  if (is_short_of_space(assess_disk_headroom(situation))) return steps;
  for (const auto* finding : findings_with_rule_prefix(situation, "reclaim_pending", {"compaction_suspended"})) {
    if (detector::check_compaction(bookie_named(situation, finding->subject)).is_safe())
      steps.push_back(resume_compaction_step(situation, *finding));
  }
  return steps;
}

std::vector<Action> unreferenced_data_steps(const Situation& situation, const Holding& holding, bool is_needed) {
  if (const auto orphans = sum_finding_bytes(
          findings_with_rule_prefix(situation, "orphan_ledgers", {"unconfirmed", "unattributed", ""}))) {
    return {{.step = Step::kInspectOrphans,
             .object = "the bookies",
             .summary = "List the orphan ledgers, and check them as in docs/runbooks/storage.md#orphan_ledgers.",
             .command = situation.invocation.scan_with_ledger_list(
                 "\n--format json\n| jq '.findings[] | select(.rule == \"orphan_ledgers\")'"),
             .held_bytes = orphans}};
  }
  const auto unlisted =
      sum_finding_bytes(findings_with_rule_prefix(situation, "orphan_ledgers", {"uncollected", "unlisted"}));
  if (situation.snapshot.ledgers || (unlisted == 0 && !is_needed)) return {};
  return {
      {.step = Step::kListLedgers,
       .object = "the bookies",
       .summary =
           situation.evaluation.storage.unmeasured_last_ledgers > 0
               ? "List the ledgers on the bookies, to check whether the uncounted data belongs to unloaded topics."
               : "List the ledgers on the bookies, to tell orphans from newly deleted data, which a compaction frees.",
       .command = situation.invocation.scan_with_ledger_list(),
       .held_bytes = unlisted > 0 ? unlisted : holding.bytes}};
}

}  // namespace tidemark::advice
