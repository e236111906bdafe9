#include "report/actions/actions.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "base/units.h"
#include "report/actions/sources.h"
#include "report/disk_space.h"
#include "report/text/display_text.h"
#include "report/text/table_layout.h"

namespace tidemark::report {
namespace {

// A loaded topic that is missing from its namespace's topic list loses its data when it is unloaded.
bool may_be_unlisted(const results::Evaluation& evaluation, std::string_view topic) {
  const auto was_never_listed = [&](auto name) { return evaluation.find_topic(name)->totals.topics.listed == 0; };
  // Only a daemon sees a topic leave the list, and its finding covers the namespace.
  const auto reports_unlisted = [&](const model::Finding& finding) {
    return finding.cause == "not_listed" && finding.ns == model::namespace_of(topic);
  };
  return std::ranges::any_of(evaluation.partitions_of(topic), was_never_listed) ||
         std::ranges::any_of(evaluation.findings, reports_unlisted);
}

// Adds the actions for the causes that are part of normal operation, on the largest topics.
void add_topic_actions(const Situation& situation, std::vector<Action>& out) {
  using enum results::StorageCause;
  const auto& evaluation = situation.evaluation;
  const bool at_risk = is_disk_at_risk(evaluation);
  // Without enough writable bookies, an unloaded topic cannot be loaded again.
  const bool can_reload = std::ranges::all_of(
      situation.snapshot.bookies, [](const auto& bookie) { return bookie.state() == model::BookieState::kWritable; });
  for (const auto& topic : evaluation.storage.largest_topics) {
    const auto subject = topic_subject(evaluation, topic.name);
    const auto add = [&](results::StorageCause cause, const Step& step, std::optional<std::int64_t> frees = {}) {
      const auto bytes = topic.stored[cause];
      if (is_minor(bytes, evaluation.storage.stored.total())) return;
      out.push_back(
          make_action(step, subject, {disk_bytes(evaluation, topic.name, bytes), frees}, situation.invocation));
    };
    const auto has_finding = [&](std::string_view cause) {
      return std::ranges::any_of(evaluation.findings, [&](const model::Finding& finding) {
        return finding.cause == cause && model::without_partition(finding.subject) == topic.name;
      });
    };
    add(kCompacted, steps::kInspectCompacted);
    if (at_risk || has_finding("unloaded")) add(kAwaitingTrim, steps::kTrim);
    const bool reload_frees_space = at_risk && topic.stored[kRetention] == 0;
    const bool needs_reload = reload_frees_space || has_finding("rollover_overdue");
    if (needs_reload && can_reload && !may_be_unlisted(evaluation, topic.name)) {
      add(kOpenLedger, steps::kCloseLedger);
    } else if (has_finding("open_ledger")) {
      add(kOpenLedger, steps::kAwaitRollover, 0);
    }
    const auto is_about_backlog = [&](const Action& action) {
      return action.object.ends_with(" on " + subject.object);
    };
    if (!at_risk || std::ranges::any_of(out, is_about_backlog)) continue;
    add(kLagging, steps::kInspectBacklog);
    add(kReplication, steps::kRestoreReplication);
  }
}

void add_cluster_actions(const Situation& situation, std::vector<Action>& out) {
  const auto& evaluation = situation.evaluation;
  if (const auto& outage = evaluation.outage) {
    out.push_back(make_action(steps::kEndOutage, {"the cluster", outage->remedy}, {}, situation.invocation));
    out.back().blocks_writes = true;
  } else if (situation.requests_failed) {
    const auto unread = disk_bytes(evaluation, results::StorageCause::kUnknown);
    out.push_back(make_action(steps::kCheck, {"the cluster"}, {unread}, situation.invocation));
  }
}

}  // namespace

Subject topic_subject(const results::Evaluation& evaluation, std::string_view topic) {
  const auto* stats = evaluation.find_topic(topic) ? "topics stats" : "topics partitioned-stats";
  return {.object = short_topic_name(topic),
          .target = std::string(topic),
          .options = model::is_scalable(topic) ? "scalable-topics stats" : stats};
}

std::vector<Action> ranked_actions(const Situation& situation) {
  std::vector<Action> actions;
  add_cluster_actions(situation, actions);
  add_backlog_actions(situation, actions);
  add_topic_actions(situation, actions);
  add_bookie_actions(situation, actions);
  add_retention_actions(situation, actions);
  if (actions.empty() && situation.is_unmonitored)
    return {make_action(steps::kMonitor, {"the cluster"}, {}, situation.invocation)};
  std::ranges::stable_sort(actions, std::greater{}, [](const Action& action) {
    return std::tuple(action.blocks_writes, action.size.rank_bytes(), action.size.held_bytes);
  });
  if (const auto plan = index_of_plan(actions); plan >= kMaxActions) actions[kMaxActions - 1] = actions[*plan];
  actions.resize(std::min(actions.size(), kMaxActions));
  return actions;
}

std::optional<std::size_t> index_of_plan(std::span<const Action> actions) {
  const auto plan = std::ranges::find(actions, steps::kRemoveListed.cause, &Action::cause);
  if (plan == actions.end()) return std::nullopt;
  return static_cast<std::size_t>(plan - actions.begin());
}

std::string description_of(const Action& action) {
  const auto& [held, frees] = action.size;
  std::string size;
  if (frees > 0) {
    size = fmt::format(" Frees about {} (all copies).", format_bytes(*frees));
  } else if (held > 0) {
    size = fmt::format(" Affected data: {} (all copies).", format_bytes(held));
  }
  const auto caution = action.is_manual && action.loses.empty() ? "To inspect the topic:" : action.loses;
  return fmt::format("{}{}{}{}", action.summary, size, caution.empty() ? "" : " ", caution);
}

std::string actions_text(std::span<const Action> actions, std::size_t width) {
  constexpr std::size_t kIndent = 4;
  std::string text;
  int number = 0;
  for (const auto& action : actions) {
    const auto sentences = escape_unprintable(description_of(action));
    text += wrap(sentences, width, kIndent).replace(0, kIndent, fmt::format("{:2}. ", ++number));
    text += action.command.wrapped(width, kIndent + 2);
  }
  return text;
}

}  // namespace tidemark::report
