#include "detect/evaluate.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "detect/backfill.h"
#include "detect/removed.h"
#include "detect/results/detail_selector.h"
#include "detect/results/summarize.h"
#include "detect/rules/bookie/bookie_status.h"
#include "detect/rules/bookie/garbage.h"
#include "detect/rules/disk/disks.h"
#include "detect/rules/disk/stored.h"
#include "detect/rules/registry.h"
#include "detect/scope_filter.h"
#include "detect/topic_evaluator.h"

namespace tidemark::detect {
namespace {

// Updates the cluster-wide time series. Returns the disk forecasts.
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
  return forecasts;
}

// Evaluates the topics of one poll in name order, and adds a row for each to the evaluation.
class TopicPass {
 public:
  TopicPass(const model::Snapshot& snapshot, model::TopicSource& topics, history::History& history,
            const Patterns& patterns, const Thresholds& thresholds, model::Evaluation& out)
      : topics_(topics),
        out_(out),
        context_{snapshot, thresholds, history.series(), out},
        walk_(history, snapshot, topics),
        evaluator_(snapshot, history.series(), patterns, thresholds, out) {
    out_.rows.reserve(topics.size());
  }

  // Leaves the verdicts and findings of all topics in the evaluation.
  void run() {
    for (std::size_t i = 0; i < topics_.size(); ++i) {
      const auto topic = topics_.view(i);
      evaluate(topic, walk_.observe(*topic));
      out_.rows.push_back({topic->name, summary_, {}, out_.at_ms, nullptr});
      out_.rows.back().expanded = true;
    }
  }

  // Packs the verdicts into the rows, and passes the topics with findings to `details`.
  void run_compact(RowReuse reuse, TimeMs previous_ms, DetailSelector& details) {
    for (std::size_t i = 0; i < topics_.size(); ++i) {
      topics_.prefetch_after(i);
      const auto name = topics_.name(i);
      const auto* before = reuse.previous_row(name);
      const bool comparable =
          before != nullptr && topics_.change(i) != model::TopicChange::kOther && reuse.has_same_context(name);
      if (comparable && keep_verdicts(i, *before, reuse, previous_ms)) continue;
      const auto topic = topics_.view(i);
      const auto unpacked = walk_.observe(*topic);
      const auto writes = context_.store.writes();
      const bool has_finding = evaluate(topic, unpacked);
      auto& row = out_.rows.emplace_back(name, summary_, out_.cursors, out_.at_ms, before);
      if (has_finding) {
        details.offer(topic, summary_.pinned);
      } else if (comparable && row.has_same_result(*before) && context_.store.writes() == writes &&
                 reuse.has_steady_cursors(*topic, out_.cursors, unpacked.topic)) {
        const auto change = walk_.store_current();
        row.steady = change != Change::kCursors && reuse.has_plain_traffic(*topic, row);
        if (change == Change::kNone) row.valid_until_ms = reuse.valid_until(unpacked.topic.topic_level);
      }
      out_.cursors.clear();
      out_.pauses.clear();
    }
  }

 private:
  using Change = history::PackedTopic::Change;

  // Adds a row with the verdicts of the previous poll. Returns false if the topic must be evaluated instead.
  bool keep_verdicts(std::size_t index, const model::TopicRow& before, const RowReuse& reuse, TimeMs previous_ms) {
    const auto name = topics_.name(index);
    if (topics_.change(index) == model::TopicChange::kNone && out_.at_ms < before.valid_until_ms &&
        walk_.repeat(name, previous_ms)) {
      out_.rows.emplace_back(before).expanded = false;
      ++out_.reused_rows;
      return true;
    }
    if (!before.steady) return false;
    const auto& traffic = topics_.traffic_view(index);
    if (traffic.total_bytes <= 0) return false;  // an empty topic changes TopicTotals::empty
    const auto update = walk_.observe_traffic(name, traffic, previous_ms);
    if (!update || reuse.has_unexplained_growth(update->history)) return false;
    auto& row = out_.rows.emplace_back(before);
    row.expanded = false;
    row.traffic = traffic_of(traffic);
    row.valid_until_ms = update->change == Change::kNone ? reuse.valid_until(update->history) : 0;
    ++out_.traffic_rows;
    return true;
  }

  // Appends the topic's results to the evaluation and sets `summary_`. Returns the result of
  // TopicEvaluator::run_rules().
  bool evaluate(const std::shared_ptr<const model::TopicView>& topic, const history::History::OpenTopic& unpacked) {
    const auto earlier_pauses = out_.pauses.size();
    for (const auto* rule : all_rules()) {
      if (rule->update_topic != nullptr) rule->update_topic(context_, *topic);
    }
    evaluator_.update_history(topic, unpacked);
    const bool has_finding = evaluator_.run_rules(unpacked.topic);
    evaluator_.commit(unpacked);
    summarize(context_.snapshot, evaluator_.protections(), *topic, std::span(out_.cursors).last(topic->cursors.size()),
              std::span(out_.pauses).subspan(earlier_pauses), summary_);
    return has_finding;
  }

  model::TopicSource& topics_;
  model::Evaluation& out_;
  UpdateContext context_;
  history::History::Walk walk_;
  TopicEvaluator evaluator_;
  model::TopicSummary summary_;
};

// Stores the results that depend on all topics: which topics were deleted, the rules' state and the storage totals.
void commit_totals(const model::Snapshot& snapshot, const Thresholds& thresholds, history::History& history,
                   model::Evaluation& evaluation) {
  history.for_each_missing(snapshot.at_ms, [&](std::string_view topic, history::Topic& topic_history) {
    if (snapshot.scope.can_confirm_deletion(topic)) mark_removed(topic_history, snapshot.at_ms);
    add_removed(topic, topic_history, snapshot.at_ms, evaluation);
  });
  for (const auto* rule : all_rules()) {
    if (rule->update != nullptr) rule->update({snapshot, thresholds, history.series(), evaluation});
  }
  observe_stored(evaluation, thresholds, history.series());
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

void evaluate_cluster(const model::Snapshot& snapshot, history::History& history, const Thresholds& thresholds,
                      model::Evaluation& evaluation) {
  add_totals(snapshot, evaluation);
  commit_totals(snapshot, thresholds, history, evaluation);
  if (const auto trends = history.release_backfill().trends) {
    backfill_trends({snapshot, thresholds, history.series(), evaluation}, *trends);
    evaluation.disks = forecast_disks(snapshot, history.series(), thresholds);
    update_filling_state(evaluation.disks, snapshot, thresholds, history.series());
  }
  run_cluster_rules({snapshot, evaluation, history, history.series(), thresholds}, evaluation);
  sort_by_severity(evaluation.findings);
}

}  // namespace

model::Evaluation evaluate(const model::Snapshot& snapshot, history::History& history, const Patterns& patterns,
                           const Thresholds& thresholds) {
  model::Evaluation evaluation;
  evaluation.at_ms = snapshot.at_ms;
  evaluation.disks = update_history(snapshot, thresholds, history);
  std::size_t cursors = 0;
  for (const auto& topic : snapshot.topics) cursors += topic->cursors.size();
  evaluation.cursors.reserve(cursors);
  model::SnapshotTopics topics(snapshot);
  TopicPass(snapshot, topics, history, patterns, thresholds, evaluation).run();
  evaluate_cluster(snapshot, history, thresholds, evaluation);
  return evaluation;
}

model::Evaluation evaluate_compact(model::Snapshot& snapshot, model::TopicSource& topics, history::History& history,
                                   const Patterns& patterns, const Thresholds& thresholds, PreviousPoll previous,
                                   std::size_t max_detail_bytes) {
  model::Evaluation evaluation;
  evaluation.at_ms = snapshot.at_ms;
  evaluation.disks = update_history(snapshot, thresholds, history);
  DetailSelector details(evaluation, max_detail_bytes);
  const auto previous_ms = previous.snapshot != nullptr ? previous.snapshot->at_ms : 0;
  TopicPass(snapshot, topics, history, patterns, thresholds, evaluation)
      .run_compact({snapshot, previous, history.options()}, previous_ms, details);
  snapshot.topics = details.finish();
  evaluate_cluster(snapshot, history, thresholds, evaluation);
  return evaluation;
}

}  // namespace tidemark::detect
