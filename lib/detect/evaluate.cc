#include "detect/evaluate.h"

#include <algorithm>
#include <boost/algorithm/apply_permutation.hpp>
#include <iterator>
#include <numeric>
#include <utility>
#include <vector>

#include "base/lookup.h"
#include "detect/forecast/disk_history.h"
#include "detect/forecast/disks.h"
#include "detect/forecast/forecast.h"
#include "detect/forecast/growth.h"
#include "detect/forecast/publish_history.h"
#include "detect/idle_topics.h"
#include "detect/removed.h"
#include "detect/rules/bookie/bookie_status.h"
#include "detect/rules/bookie/garbage.h"
#include "detect/rules/bookie/outage.h"
#include "detect/rules/registry.h"
#include "detect/storage/cluster_storage.h"
#include "detect/storage/measure_disks.h"
#include "detect/topic_evaluator.h"
#include "detect/topic_totals.h"
#include "model/names.h"
#include "results/builder.h"

namespace tidemark::detect {
namespace {

void update_bookie_history(const model::Snapshot& snapshot, history::History& history) {
  if (snapshot.clock_measured) history.adjust_to_clock({snapshot.at_ms, snapshot.clock_offset});
  observe_bookie_status(snapshot, history.series());
  observe_garbage(snapshot, history.series());
}

// Evaluates the topics of one poll in name order, and adds them to the evaluation.
class AllTopicsEvaluator {
 public:
  AllTopicsEvaluator(const model::Snapshot& snapshot, model::TopicSource& topics, history::History& history,
                     const Patterns& patterns, const Thresholds& thresholds, const EvaluateOptions& options,
                     results::Evaluation& out)
      : topics_(topics),
        options_(options),
        out_(out),
        context_{snapshot, thresholds, history.series(), out},
        history_walk_(history, snapshot, topics),
        evaluator_(snapshot, history.series(), patterns, thresholds, growth_, out),
        idle_(snapshot, options.previous_snapshot, history.options()),
        builder_(out, options.previous, topics.size()) {}

  results::Growth run() && {
    for (std::size_t i = 0; i < topics_.size(); ++i) {
      const std::string_view name = topics_.name(i);
      const results::TopicRow* before = builder_.start(name);
      const bool is_unchanged = before != nullptr && !topics_.has_changed(i) && idle_.has_same_policies(name);
      if (is_unchanged && try_keep(*before)) continue;
      evaluate(i, is_unchanged);
    }
    std::move(builder_).finish(context_.snapshot);
    return std::move(growth_).finish(context_.snapshot, context_.evaluation, context_.thresholds, context_.store);
  }

 private:
  // Adds the topic with its result of the previous poll. Returns false if it must be evaluated instead.
  bool try_keep(const results::TopicRow& row) {
    if (context_.snapshot.at_ms >= row.keep_until_ms) return false;
    if (!history_walk_.try_mark_unchanged(row.name(), options_.previous_snapshot->at_ms)) return false;
    builder_.add(row);
    ++out_.idle_topics;
    return true;
  }

  void evaluate(std::size_t index, bool is_unchanged) {
    topics_.take_view(index, view_);
    const history::History::OpenTopic unpacked = history_walk_.observe(view_);
    // The history now has the consumers' identities, so the result need not store them again.
    for (model::CursorView& cursor : view_.cursors) cursor.consumer_identity.reset();
    // A Pulsar 5 scalable topic consists of segment topics and is evaluated as a whole. So for a single segment, only
    // update the history.
    if (!view_.segment_of.empty()) return;
    const auto writes = context_.store.add_call_count();
    for (const auto* rule : all_rules()) {
      if (rule->update_topic != nullptr && !view_.scalable) rule->update_topic(context_, view_);
    }
    observe_published(context_.snapshot, view_, capacity_bytes_, context_.thresholds.disk_window, context_.store);
    evaluator_.update_history(view_, unpacked);
    evaluator_.run_rules(unpacked.topic);
    std::vector<model::Finding> findings = evaluator_.commit(unpacked);
    results::Topic& topic = evaluator_.result();
    results::TopicRow& row = builder_.add(topic, view_);
    const bool had_effect = !findings.empty() || context_.store.add_call_count() != writes;
    std::ranges::move(findings, std::back_inserter(out_.findings));
    if (!is_unchanged || had_effect) return;
    const TimeMs due_ms = idle_.due_ms(view_, topic, unpacked.topic);
    if (due_ms != 0 && !history_walk_.store_current()) row.keep_until_ms = due_ms;
  }

  model::TopicSource& topics_;
  const EvaluateOptions& options_;
  results::Evaluation& out_;
  UpdateContext context_;
  const std::int64_t capacity_bytes_ = last_known_disk_capacity_bytes(context_.snapshot);
  history::History::PollUpdater history_walk_;
  GrowthSum growth_{context_.snapshot};
  TopicEvaluator evaluator_;
  IdleTopics idle_;
  results::Builder builder_;
  model::TopicView view_;  // of the current topic
};

void add_deleted_topics(const model::Snapshot& snapshot, history::History& history, results::Evaluation& evaluation) {
  history.for_each_missing(snapshot.at_ms, [&](std::string_view topic, history::Topic& topic_history) {
    const std::string_view ns = model::namespace_of(topic);
    if (!snapshot.selection.contains(ns)) return;
    if (snapshot.shard.owns(ns)) mark_all_cursors_removed(topic_history, snapshot.at_ms);
    add_removed_cursors(topic, topic_history, snapshot.at_ms, evaluation);
  });
}

void add_forecast(const model::Snapshot& snapshot, const Thresholds& thresholds, history::History& history,
                  results::Evaluation& evaluation) {
  auto& store = history.series();
  observe_disks(snapshot, evaluation, thresholds, store);
  if (const auto trends = history.take_backfill().trends)
    backfill_disks(snapshot, evaluation.measured_disks, *trends, thresholds, store);
  forecast_disks(snapshot, thresholds, store, evaluation);
}

// True if `shard` is the one shard that reports this finding of a cluster rule.
bool is_reported_by(const model::Shard& shard, const model::Finding& finding) {
  using model::Level;
  if (equals_any(finding.level, {Level::kCluster, Level::kBookie, Level::kBroker})) return shard.reads_bookies();
  return !finding.ns || shard.owns(*finding.ns);
}

void run_cluster_rules(std::string_view prefix, const model::Snapshot& snapshot, const Thresholds& thresholds,
                       history::History& history, results::Evaluation& evaluation) {
  std::vector<const Rule*> selected;
  std::ranges::copy_if(all_rules(), std::back_inserter(selected),
                       [&](const Rule* rule) { return rule->name.starts_with(prefix); });
  for (const auto* rule : selected) {
    if (rule->update != nullptr) rule->update({snapshot, thresholds, history.series(), evaluation});
  }
  std::vector<model::Finding> findings;
  for (const auto* rule : selected) {
    RuleOutput out{*rule, findings, evaluation};
    if (rule->check_cluster != nullptr)
      rule->check_cluster({snapshot, evaluation, history, history.series(), thresholds}, out);
  }
  std::erase_if(findings, [&](const model::Finding& finding) { return !is_reported_by(snapshot.shard, finding); });
  std::ranges::move(findings, std::back_inserter(evaluation.findings));
}

// A stable sort that needs no second copy of the findings.
void sort_by_severity(std::vector<model::Finding>& findings) {
  std::vector<std::ptrdiff_t> order(findings.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, std::greater{}, [&](auto i) { return findings.begin()[i].severity; });
  boost::algorithm::apply_permutation(findings, order);
}

}  // namespace

results::Evaluation evaluate(const model::Snapshot& snapshot, model::TopicSource& topics, history::History& history,
                             const Patterns& patterns, const Thresholds& thresholds, const EvaluateOptions& options) {
  results::Evaluation evaluation;
  evaluation.at_ms = snapshot.at_ms;
  update_bookie_history(snapshot, history);
  evaluation.growth = AllTopicsEvaluator(snapshot, topics, history, patterns, thresholds, options, evaluation).run();
  add_deleted_topics(snapshot, history, evaluation);
  evaluation.outage = find_outage(snapshot, evaluation.storage);
  track_first_pass(history.series(), evaluation);
  evaluation.measured_disks = measure_disks(snapshot, history.series(), evaluation);
  break_down_disk_usage(snapshot, evaluation);
  add_forecast(snapshot, thresholds, history, evaluation);
  run_cluster_rules(options.cluster_rule_prefix, snapshot, thresholds, history, evaluation);
  sort_by_severity(evaluation.findings);
  return evaluation;
}

}  // namespace tidemark::detect
