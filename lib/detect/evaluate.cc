#include "detect/evaluate.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "detect/backfill.h"
#include "detect/removed.h"
#include "detect/rules/bookie/bookie_status.h"
#include "detect/rules/bookie/garbage.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/stored.h"
#include "detect/rules/registry.h"
#include "detect/scope_filter.h"
#include "detect/topic_evaluator.h"

namespace tidemark::detect {
namespace {

// Updates the cluster-wide time series and the state of every rule. Returns the disk forecasts.
std::vector<model::DiskForecast> update_history(const model::Snapshot& snapshot, const Thresholds& thresholds,
                                                history::History& history) {
  if (snapshot.clock_measured) history.adjust_to_clock({snapshot.at_ms, snapshot.clock_offset});
  auto& store = history.series();
  observe_disks(snapshot, thresholds, store);
  observe_bookie_status(snapshot, store);
  observe_garbage(snapshot, store);
  // Forecast disk usage before evaluating topics, because it affects the severity of stalled replicators. The forecast
  // therefore uses the namespace sizes from the previous poll.
  auto forecasts = forecast_disks(snapshot, store, thresholds);
  update_filling_state(forecasts, snapshot, thresholds, store);
  observe_bookies(snapshot, thresholds, store);
  for (const auto* rule : all_rules()) {
    if (rule->update != nullptr) rule->update({snapshot, thresholds, store});
  }
  return forecasts;
}

void evaluate_topics(const model::Snapshot& snapshot, history::History& history, const Patterns& patterns,
                     const Thresholds& thresholds, model::Evaluation& evaluation) {
  const auto add_coverage = [&](const std::string& ns, const model::Coverage& coverage) {
    evaluation.coverage += coverage;
    evaluation.coverage_by_namespace[ns] += coverage;
  };
  for (const auto& [name, ns] : snapshot.namespaces) {
    if (ns.untracked_topics != 0) add_coverage(name, {ns.untracked_topics, 0, ns.untracked_topics});
  }
  std::size_t cursors = 0;
  for (const auto& topic : snapshot.topics) cursors += topic->cursors.size();
  evaluation.cursors.reserve(cursors);

  history::History::Walk walk(history, snapshot);
  TopicEvaluator evaluator(snapshot, history.series(), patterns, thresholds, evaluation);
  for (const auto& topic : snapshot.topics) {
    const auto unpacked = walk.observe(*topic);
    evaluator.update_history(topic, unpacked);
    evaluator.run_rules(unpacked.topic);
    evaluator.commit(unpacked);
    add_coverage(topic->ns, evaluator.is_fully_known() ? model::Coverage{1, 1, 0} : model::Coverage{1, 0, 1});
  }
}

// Stores the results that depend on all topics: which topics were deleted, and the storage totals per namespace.
void commit_totals(const model::Snapshot& snapshot, const Thresholds& thresholds, history::History& history,
                   model::Evaluation& evaluation) {
  history.for_each_missing(snapshot.at_ms, [&](std::string_view topic, history::Topic& topic_history) {
    if (snapshot.scope.can_confirm_deletion(topic)) mark_removed(topic_history, snapshot.at_ms);
    add_removed(topic, topic_history, snapshot.at_ms, evaluation);
  });
  observe_stored(snapshot, evaluation.cursors, thresholds, history.series());
}

void run_cluster_rules(const ClusterContext& context, model::Evaluation& evaluation) {
  std::vector<model::Finding> findings;
  for (const auto* rule : all_rules()) {
    RuleOutput out{*rule, findings, evaluation};
    if (rule->check_cluster != nullptr) rule->check_cluster(context, out);
  }
  for (auto& finding : findings) add_history_source(context.store, finding);
  filter_by_scope(context.snapshot.scope, findings);
  std::ranges::move(findings, std::back_inserter(evaluation.findings));
}

// A stable sort that moves each finding only once.
void sort_by_severity(std::vector<model::Finding>& findings) {
  std::vector<model::Finding> sorted;
  sorted.reserve(findings.size());
  for (const auto severity : {model::Severity::kCritical, model::Severity::kWarning, model::Severity::kInfo}) {
    for (auto& finding : findings) {
      if (finding.severity == severity) sorted.push_back(std::move(finding));
    }
  }
  findings = std::move(sorted);
}

}  // namespace

model::Evaluation evaluate(const model::Snapshot& snapshot, history::History& history, const Patterns& patterns,
                           const Thresholds& thresholds) {
  model::Evaluation evaluation;
  evaluation.at_ms = snapshot.at_ms;
  evaluation.disks = update_history(snapshot, thresholds, history);
  evaluate_topics(snapshot, history, patterns, thresholds, evaluation);
  commit_totals(snapshot, thresholds, history, evaluation);
  if (const auto trends = history.release_backfill().trends) {
    backfill_trends({snapshot, thresholds, history.series()}, *trends);
    evaluation.disks = forecast_disks(snapshot, history.series(), thresholds);
    update_filling_state(evaluation.disks, snapshot, thresholds, history.series());
  }
  run_cluster_rules({snapshot, evaluation, history, history.series(), thresholds}, evaluation);
  sort_by_severity(evaluation.findings);
  return evaluation;
}

}  // namespace tidemark::detect
