#pragma once
// The interface between the evaluator and the detection rules. See docs/development/rules.md.
// The references in a context are valid only during the call that receives it. Rules must not use mutable globals,
// because the same functions evaluate every cluster.

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "detector/cursor/cursor_context.h"
#include "detector/naming/patterns.h"
#include "detector/rule_state.h"
#include "detector/thresholds.h"
#include "history/history.h"
#include "model/policies.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"
#include "pulsar/retention/reclaim.h"

namespace tidemark::detector {

// A topic's ledgers and durable cursor positions, used to compute which ledgers each cursor keeps from being deleted.
struct TrimView {
  // A copy of the topic's ledger list, with missing close times filled in from earlier polls. `topic.ledgers` points
  // to it if the history has such times.
  std::unique_ptr<model::Ledgers> ledgers_with_close_times;
  retention::Topic topic;
  // Maps each durable cursor position to the index of its cursor in TopicView::cursors.
  std::vector<std::size_t> cursor_indices;
};

// Input of the callbacks that change a rule's state.
struct UpdateContext {
  const model::Snapshot& snapshot;
  const Thresholds& thresholds;
  history::TimeSeriesStore& store;
  const results::Evaluation& evaluation;
};

// Input of Rule::check_topic. `verdicts` holds each cursor's state, such as abandoned. `cursors` and `verdicts` follow
// the order of `topic.cursors`.
struct TopicContext {
  const model::Snapshot& snapshot;
  const model::TopicView& topic;
  const Thresholds& thresholds;
  std::span<const CursorContext> cursors;
  std::span<const model::CursorVerdict> verdicts;
  // The topic's ledgers and cursor positions. Null if the position of any durable cursor is unknown.
  const TrimView* trim;
  // How the topic's backlogs grow. Null if none grows, or the traffic is unknown.
  const results::TopicProjection* projection;
  const history::Topic& history;
  const history::TimeSeriesStore& store;
};

// Input of Rule::check_cluster. `evaluation` holds the disk forecasts and the totals of all topics.
struct ClusterContext {
  const model::Snapshot& snapshot;
  const results::Evaluation& evaluation;
  const history::History& history;
  const history::TimeSeriesStore& store;
  const Thresholds& thresholds;
  const Patterns& patterns;
};

struct RuleOutput;

// The Rule::remedy of a rule whose findings are all about disk usage. advice::describe_remedy() has their remedies.
inline constexpr std::string_view kRemedyByCause = "Follow the step in the finding, which depends on the cause.";

// A detection rule: its metadata and callbacks. At least one of `check_topic` and `check_cluster` must be set.
struct Rule {
  model::RuleId id;
  // The kind of object that the rule reports on by default, such as a topic or a bookie.
  model::Level level;
  model::Severity severity;  // default severity of the rule's findings
  // True if check_topic reads the topic's internalStats. The rule's findings about the topic then stay active while
  // the topic's cursors cannot be read; see retained_findings.h.
  bool reads_internal_stats = false;
  // True if check_topic also suits a scalable topic, which has several managed ledgers and reports no positions.
  bool checks_scalable_topics = false;
  // True if a protection does not mute the rule's findings, because they warn of what it should prevent.
  bool ignores_protections = false;
  std::string_view description;  // one sentence that says what the rule detects
  std::string_view needs;        // how long Tidemark must watch before the rule can report
  std::string_view remedy;       // what the operator should do
  // Optional callback that records the data the rule needs across polls. Called once per poll, before check_cluster.
  void (*update)(const UpdateContext&) = nullptr;
  // Optional callback that saves what the rule must remember about a durable cursor between polls. Each rule writes
  // only its own member of RuleMemory. Called before check_topic.
  void (*update_cursor)(const CursorContext&, history::RuleMemory&) = nullptr;
  // Checks one topic, after the state of each cursor is determined. The caller applies the configured owners and
  // silences to the findings.
  void (*check_topic)(const TopicContext&, RuleOutput&) = nullptr;
  // Optional. Returns true if check_cluster needs the topic's view or history; see for_each_needed_topic().
  bool (*needs_topic)(const TopicContext&) = nullptr;
  // Called once per poll, after all topics.
  void (*check_cluster)(const ClusterContext&, RuleOutput&) = nullptr;
};

// Returns all rules in evaluation order. Rules are immutable and have static lifetime, so any thread may use them.
std::span<const Rule* const> all_rules();

// `id` must not be model::RuleId::kCursorState.
const Rule& rule_with(model::RuleId id);

// Collects the results of one rule.
struct RuleOutput {
  const Rule& rule;
  std::vector<model::Finding>& findings;
  model::Measurements& measurements;

  // Each function appends a finding with the rule's name, level and severity. The caller fills in the summary and
  // details. The returned reference is valid until the next finding is added.
  model::Finding& add(std::string subject);
  model::Finding& add_namespace(const std::string& ns);
  model::Finding& add_topic(const model::TopicView& topic);
  model::Finding& add_cursor(const model::TopicView& topic, const model::CursorView& cursor);
  // Appends a finding for the bookie, with `since_ms` set to the time of the bookie's last status change.
  model::Finding& add_bookie_status(const model::BookieView& bookie);
};

// Unpacks each topic that the Rule::needs_topic of any rule has selected. The arguments of `visit` are valid only
// during the call, except for the names in the results::Topic.
void for_each_needed_topic(const results::Evaluation& evaluation,
                           const std::function<void(const model::TopicView&, const results::Topic&)>& visit);

// Converts an optional to a value for a finding's details. An unknown value becomes null.
template <class T>
model::DetailValue value_or_null(const std::optional<T>& value) {
  return value ? model::DetailValue(*value) : model::DetailValue(nullptr);
}
inline model::DetailValue value_or_null(OptionalTime at) {
  return at ? model::DetailValue(*at) : model::DetailValue(nullptr);
}

}  // namespace tidemark::detector
