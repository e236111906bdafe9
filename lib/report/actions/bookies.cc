// The actions for the disk space that is not topic data.
#include <algorithm>
#include <initializer_list>
#include <ranges>

#include "cleanup/compaction_safety.h"
#include "detect/rules/bookie/garbage.h"
#include "report/actions/sources.h"
#include "report/disk_space.h"
#include "report/text/display_text.h"

namespace tidemark::report {
namespace {

using model::Finding;

// Returns the findings of the rules whose names start with `rule`, with one of the `causes`.
std::vector<const Finding*> findings_of(const Situation& situation, std::string_view rule,
                                        std::initializer_list<std::string_view> causes) {
  std::vector<const Finding*> found;
  for (const auto& finding : situation.evaluation.findings) {
    if (finding.rule.starts_with(rule) && std::ranges::count(causes, finding.cause) > 0) found.push_back(&finding);
  }
  return found;
}

std::int64_t bytes_of(const std::vector<const Finding*>& findings) {
  std::int64_t bytes = 0;
  for (const auto* finding : findings) bytes += finding->bytes.value_or(0);
  return bytes;
}

// Returns an unreachable bookie if the snapshot has none of that name.
model::BookieView bookie_named(const Situation& situation, const std::string& name) {
  const auto& bookies = situation.snapshot.bookies;
  const auto found = std::ranges::find(bookies, name, &model::BookieView::name);
  return found == bookies.end() ? model::BookieView{} : *found;
}

// Returns `step` if a bookie can be compacted, and otherwise the step that makes that possible.
Action compaction_action(const Situation& situation, const Step& step, ActionSize size) {
  constexpr std::size_t kMaxRefusals = 2;
  const cleanup::ClusterCompaction compaction(situation.snapshot.bookies);
  Subject subject{"the bookies"};
  for (const auto& refusal : compaction.refusals | std::views::take(kMaxRefusals))
    subject.detail += (compaction.has_safe_bookie ? " It skips " : " ") + refusal;
  const auto& blocked = compaction.has_admin_api ? steps::kPrepareCompaction : steps::kEnableCompaction;
  return make_action(compaction.has_safe_bookie ? step : blocked, subject, size, situation.invocation);
}

// A compaction also ends a suspension, but does not reach a garbage collector that has stopped.
void add_compaction(const Situation& situation, std::vector<Action>& out) {
  const auto& evaluation = situation.evaluation;
  const auto disks = evaluation.storage.known_disk_use();
  auto garbage = findings_of(situation, "reclaim_", {"compaction_suspended", "garbage", "reclaiming", ""});
  std::erase_if(garbage, [](const Finding* finding) { return finding->level != model::Level::kBookie; });
  const auto stopped = bytes_of(findings_of(situation, "reclaim_", {"collector_stopped"}));
  const auto deleted = std::max(disks.deleted_bytes.value_or(0) - stopped, bytes_of(garbage));
  // Until the next garbage collection, newly deleted ledgers look like orphans.
  const auto uncollected = bytes_of(findings_of(situation, "orphan_ledgers", {"uncollected"}));
  const bool has_finding = !garbage.empty() || uncollected > 0;
  const bool at_risk = is_disk_at_risk(evaluation);
  const bool is_needed = at_risk && !is_minor(deleted, disks.used_bytes);
  if (!has_finding && !is_needed) return;
  ActionSize size{deleted + uncollected, deleted + uncollected};
  // Deleted data that no garbage collection has measured is part of the remainder.
  const auto remainder = disks.remainder_bytes.value_or(0);
  if (at_risk && !garbage.empty() && remainder > size.held_bytes) size = {size.held_bytes + remainder};
  const auto& step = uncollected > deleted ? steps::kCollectGarbage : steps::kCompactBookies;
  out.push_back(compaction_action(situation, step, size));
  const bool is_stuck = std::ranges::count(garbage, "reclaim_stuck", &Finding::rule) > 0;
  out.back().blocks_writes = is_stuck && std::ranges::count(situation.snapshot.bookies, model::BookieState::kReadOnly,
                                                            &model::BookieView::state) > 0;
}

}  // namespace

void add_bookie_actions(const Situation& situation, std::vector<Action>& out) {
  const auto add = [&](const Step& step, const std::string& object, ActionSize size) {
    out.push_back(make_action(step, {object}, size, situation.invocation));
  };
  add_compaction(situation, out);
  for (const auto* finding : findings_of(situation, "reclaim_", {"collector_stopped"})) {
    const auto bookie = bookie_named(situation, finding->subject);
    add(bookie.has_admin_api() ? steps::kRestartAndCompact : steps::kRestartBookie, finding->subject,
        {finding->bytes.value_or(0), finding->bytes});
    out.back().blocks_writes = bookie.state() == model::BookieState::kReadOnly;
  }
  // The bookie would suspend it again while the disk is nearly full.
  const bool at_risk = is_disk_at_risk(situation.evaluation);
  for (const auto* finding : findings_of(situation, "reclaim_pending", {"compaction_suspended"})) {
    if (at_risk || !cleanup::check_compaction(bookie_named(situation, finding->subject)).is_safe()) continue;
    auto command = escape_unprintable(detect::resume_command(finding->subject));
    command.at(command.find(" 'http")) = '\n';  // see Command
    out.push_back(make_action(steps::kResumeCompaction, {.object = finding->subject, .options = command},
                              {0, finding->bytes}, situation.invocation));
  }
  const auto unlisted = bytes_of(findings_of(situation, "orphan_ledgers", {"uncollected", "unlisted"}));
  if (unlisted > 0 && !situation.snapshot.ledgers) add(steps::kListLedgers, "the bookies", {unlisted});
  if (const auto orphans = bytes_of(findings_of(situation, "orphan_ledgers", {"unconfirmed", "unattributed", ""})))
    add(steps::kInspectOrphans, "the bookies", {orphans});
  const auto is_about_full_disk = [](const Finding& finding) {  // which may be an index disk
    return finding.rule == "disk_full_forecast" || finding.rule == "bookie_read_only";
  };
  const auto disks = situation.evaluation.storage.known_disk_use();
  const auto remainder = std::max<std::int64_t>(0, disks.remainder_bytes.value_or(0));
  // Indexes and entry headers alone take a few percent.
  const auto is_much_larger = [&](const Action& action) {
    return action.size.frees_bytes > std::max(10 * remainder, disks.used_bytes / 4);
  };
  const bool needs_space = at_risk ? std::ranges::none_of(out, is_much_larger)
                                   : std::ranges::any_of(situation.evaluation.findings, is_about_full_disk);
  if (needs_space)
    add(situation.snapshot.filtered ? steps::kScanCluster : steps::kAddSpace, "the bookies", {remainder});
}

}  // namespace tidemark::report
