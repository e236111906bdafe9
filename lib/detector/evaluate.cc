#include "detector/evaluate.h"

#include <algorithm>
#include <boost/algorithm/apply_permutation.hpp>
#include <iterator>
#include <numeric>
#include <utility>
#include <vector>

#include "base/lookup.h"
#include "detector/bookie/disks.h"
#include "detector/bookie/garbage.h"
#include "detector/bookie/measure_disks.h"
#include "detector/bookie/outage.h"
#include "detector/bookie/status.h"
#include "detector/forecast/disk_history.h"
#include "detector/forecast/extra_growth.h"
#include "detector/forecast/forecast.h"
#include "detector/forecast/growth.h"
#include "detector/forecast/publish_history.h"
#include "detector/healthy_topics.h"
#include "detector/removed.h"
#include "detector/rules/rule.h"
#include "detector/storage/cluster_storage.h"
#include "detector/storage/outside_topics.h"
#include "detector/topic_evaluator.h"
#include "detector/topic_totals.h"
#include "model/results/builder.h"

namespace tidemark::detector {
namespace {

void update_bookie_history(const model::Snapshot& snapshot, history::History& history) {
  if (snapshot.clock_measured) history.adjust_to_clock({snapshot.at_ms, snapshot.clock_offset});
  observe_bookie_status(snapshot, history.series());
  observe_garbage(snapshot, history.series());
}

bool needs_inspection(const model::Finding& finding) {
  return !finding.is_state() && rule_with(finding.rule).reads_internal_stats;
}

bool is_subscription_warning(const model::Finding& finding) {
  return finding.severity > model::Severity::kInfo && !finding.affected_cursor().empty();
}

void omit_state_details(results::Topic& topic, std::vector<model::Finding>& findings) {
  for (model::CursorVerdict& verdict : topic.cursors) verdict.details = {};
  std::erase_if(findings, [](const auto& one) { return one.is_state() && one.severity != model::Severity::kCritical; });
}

// Evaluates the topics of one poll in name order, and adds them to the evaluation.
class AllTopicsEvaluator {
 public:
  AllTopicsEvaluator(const model::Snapshot& snapshot, topics::TopicSource& topics, history::History& history,
                     const Patterns& patterns, const Thresholds& thresholds, const EvaluateOptions& options,
                     results::Evaluation& out)
      : topics_(topics),
        out_(out),
        omits_state_details_(options.omits_state_details),
        context_{snapshot, thresholds, history.series(), out},
        updater_(history, snapshot, topics),
        evaluator_(snapshot, history.series(), patterns, thresholds, growth_, out),
        healthy_(snapshot, options.previous_snapshot, history, growth_),
        removals_(snapshot, history, out),
        builder_(out, topics.size()) {}

  results::Growth run() && {
    for (std::size_t i = 0; i < topics_.size(); ++i) {
      prefetch_after(i);
      topics::TopicRecord& record = topics_.record(i);
      if (healthy_.try_carry_over(record, record.take_change())) {
        builder_.add(record.result);
        ++out_.carried_topics;
        continue;
      }
      topics_.take_view(i, view_);
      evaluate(record);
    }
    std::move(builder_).finish(context_.snapshot);
    std::move(removals_).finish();
    return std::move(growth_).finish(context_.snapshot, context_.evaluation, context_.thresholds, context_.store);
  }

 private:
  // Carrying a topic over takes less time than fetching its record and its row from memory.
  void prefetch_after(std::size_t index) {
    constexpr std::size_t kDistance = 4;
    if (index + 2 * kDistance >= topics_.size()) return;
    topics_.record(index + 2 * kDistance).prefetch();
    topics_.record(index + kDistance).result.prefetch();
  }

  // Evaluates `view_`, and stores the history and the verdicts in `record`.
  void evaluate(topics::TopicRecord& record) {
    record.carry_over = {};
    const history::History::OpenTopic unpacked = updater_.observe(record, view_);
    // The history now has the consumers' identities, so the result need not store them again.
    for (model::CursorView& cursor : view_.cursors) cursor.consumer_identity.reset();
    // A Pulsar 5 scalable topic consists of segment topics and is evaluated as a whole. So for a single segment, only
    // update the history.
    if (!view_.segment_of.empty()) {
      updater_.store(record);
      return;
    }
    removals_.add_topic(view_.name, unpacked.topic);
    const bool has_new_samples = update_time_series();
    evaluator_.update_history(view_, unpacked);
    evaluator_.run_rules(unpacked.topic);
    std::vector<model::Finding> findings = evaluator_.commit(unpacked);
    const bool has_findings = !findings.empty();
    record.has_ledger_finding = evaluator_.result().needed_by_rule || std::ranges::any_of(findings, needs_inspection);
    record.has_subscription_warning = std::ranges::any_of(findings, is_subscription_warning);
    if (omits_state_details_) omit_state_details(evaluator_.result(), findings);
    std::ranges::move(findings, std::back_inserter(out_.findings));
    updater_.store(record);

    if (!has_new_samples && !has_findings)
      record.carry_over = healthy_.prepare(view_, evaluator_.result(), unpacked.topic);
    // The verdicts of a healthy topic have all that is current about its cursors.
    using results::StoredView;
    const StoredView stored = record.carry_over.is_healthy ? StoredView::kWithoutCursors : StoredView::kWhole;
    record.result = builder_.add(evaluator_.result(), std::move(view_), stored);
  }

  // Lets the forecast record samples of `view_`. Returns whether it did.
  bool update_time_series() {
    const std::uint64_t samples_before = context_.store.add_call_count();
    observe_published(context_.snapshot, view_, capacity_bytes_, context_.thresholds.disk_window, context_.store);
    return context_.store.add_call_count() != samples_before;
  }

  topics::TopicSource& topics_;
  results::Evaluation& out_;
  bool omits_state_details_;
  UpdateContext context_;
  const std::int64_t capacity_bytes_ = last_known_disk_capacity_bytes(context_.snapshot);
  history::History::PollUpdater updater_;
  GrowthSum growth_{context_.snapshot};
  TopicEvaluator evaluator_;
  HealthyTopics healthy_;
  RemovalFinder removals_;
  results::Builder builder_;
  model::TopicView view_;  // of the current topic
};

void add_forecast(const model::Snapshot& snapshot, const Thresholds& thresholds, history::History& history,
                  results::Evaluation& evaluation) {
  auto& store = history.series();
  observe_disks(snapshot, evaluation, thresholds, store);
  if (const auto trends = history.take_backfill().trends)
    backfill_disks(snapshot, evaluation.measured_disks, *trends, thresholds, store);
  forecast_disks(snapshot, thresholds, store, evaluation);
  evaluation.extra_growth = measure_extra_growth(snapshot, evaluation, store, thresholds);
}

// True if `shard` is the one shard that reports this finding of a cluster rule.
bool is_reported_by(const model::Shard& shard, const model::Finding& finding) {
  if (model::is_above_namespaces(finding.level)) return shard.reads_bookies();
  return !finding.ns || shard.owns(*finding.ns);
}

void apply_silence_for_rule(const Silences& silences, TimeMs now, model::Finding& finding) {
  const std::string cursor = finding.affected_cursor();
  const std::optional<model::Silence> silence =
      finding.topic ? silences.find_for_rule(finding.rule_name(), {*finding.topic, cursor, finding.group}, now)
                    : silences.find_for_rule_in(finding.rule_name(), finding.ns.value_or(""), finding.group, now);
  if (silence) apply_silence(finding, *silence);
}

void run_cluster_rules(std::span<const model::RuleId> only, const model::Snapshot& snapshot, const Patterns& patterns,
                       const Thresholds& thresholds, history::History& history, results::Evaluation& evaluation) {
  std::vector<const Rule*> selected;
  std::ranges::copy_if(all_rules(), std::back_inserter(selected),
                       [&](const Rule* rule) { return only.empty() || std::ranges::count(only, rule->id) > 0; });
  for (const auto* rule : selected) {
    if (rule->update != nullptr) rule->update({snapshot, thresholds, history.series(), evaluation});
  }
  std::vector<model::Finding> findings;
  for (const auto* rule : selected) {
    RuleOutput out{*rule, findings, evaluation};
    if (rule->check_cluster != nullptr)
      rule->check_cluster({snapshot, evaluation, history, history.series(), thresholds, patterns}, out);
  }
  std::erase_if(findings, [&](const model::Finding& finding) { return !is_reported_by(snapshot.shard, finding); });
  for (model::Finding& finding : findings) apply_silence_for_rule(patterns.silences, snapshot.at_ms, finding);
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

results::Evaluation evaluate(const model::Snapshot& snapshot, topics::TopicSource& topics, history::History& history,
                             const Patterns& patterns, const Thresholds& thresholds, const EvaluateOptions& options) {
  results::Evaluation evaluation;
  evaluation.at_ms = snapshot.at_ms;
  evaluation.abandoned_after = thresholds.abandoned_after;
  update_bookie_history(snapshot, history);
  evaluation.growth = AllTopicsEvaluator(snapshot, topics, history, patterns, thresholds, options, evaluation).run();
  evaluation.outage = find_outage(snapshot, evaluation.storage);
  track_first_pass(history.series(), evaluation);
  evaluation.measured_disks = measure_disks(snapshot, history.series(), evaluation);
  break_down_disk_usage(snapshot, evaluation);
  add_forecast(snapshot, thresholds, history, evaluation);
  run_cluster_rules(options.only_cluster_rules, snapshot, patterns, thresholds, history, evaluation);
  sort_by_severity(evaluation.findings);
  evaluation.storage.outside_topics = divide_outside_topics(evaluation);
  return evaluation;
}

}  // namespace tidemark::detector
