#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "detector/forecast/growth.h"
#include "detector/rules/rule.h"
#include "detector/storage/topic_storage.h"
#include "detector/topic_groups.h"
#include "pulsar/retention/protection.h"

namespace tidemark::detector {

// Evaluates the topics of one poll. Adds their projections to `growth`, and measurements to `out`.
// For each topic, call update_history(), run_rules() and commit() in that order. The constructor arguments must outlive
// the evaluator. Not thread-safe.
class TopicEvaluator {
 public:
  TopicEvaluator(const model::Snapshot& snapshot, const history::TimeSeriesStore& store, const Patterns& patterns,
                 const Thresholds& thresholds, GrowthSum& growth, results::Evaluation& out);

  // Step 1: makes `topic` the current topic and updates its history with values derived from its stats. `topic` must
  // outlive result().
  void update_history(const model::TopicView& topic, const history::History::OpenTopic& unpacked);
  // Step 2: determines each cursor's state, such as abandoned, and runs the per-topic rules. Does not change the
  // history.
  void run_rules(const history::Topic& topic_history);
  // Step 3: saves the cursor states and findings in the topic's history. Returns the findings.
  std::vector<model::Finding> commit(const history::History::OpenTopic& unpacked);

  // The current topic with its verdicts and `totals.topics`. It is complete after commit().
  results::Topic& result() { return result_; }

 private:
  // Uses the history for the properties that could not be read, such as those of an unloaded topic's subscriptions.
  history::SubscriptionAnnotations read_annotations(const model::CursorView& cursor,
                                                    const history::CursorHistory* history) const;
  // Fills `verdict` with the cursor's state, such as abandoned, its measurements, and the group that its name suggests.
  void classify(const CursorContext& c, model::CursorVerdict& verdict) const;
  // Classifies the cursors again whose group has another `abandoned_after`.
  void apply_overrides_of_groups(const history::TopicHistory& topic_history);
  // `cursor` is empty for the topic itself.
  std::optional<std::string> find_owner(const history::SubscriptionAnnotations& annotations, std::string_view cursor,
                                        std::string_view group, const history::CursorHistory& history) const;
  void annotate(const CursorContext& c, model::CursorVerdict& verdict) const;
  void annotate(const history::Topic& topic_history, model::Finding& finding) const;
  // Records for each cursor why a cleanup should keep it, if there is a reason.
  void fill_protections();
  void fill_notices();
  // Computes the bytes freed by removing the slowest cursors, and by removing all cleanup candidates.
  void fill_reclaimable();
  void project_topic_growth(const EvaluatedTopic& evaluated);
  // Records which owner is responsible for the topic's backlog, and which for its acknowledged data.
  void assign_storage_to_teams();

  const model::Snapshot& snapshot_;
  const history::TimeSeriesStore& store_;
  const Patterns& patterns_;
  const Thresholds& thresholds_;
  const bool has_overrides_of_groups_ = thresholds_.has_overrides_of_groups();
  GrowthSum& growth_;
  results::Evaluation& out_;
  retention::Protections protections_;
  // The earliest fill date among the disks whose forecast was a warning or critical in the previous poll.
  OptionalTime disk_full_ms_;

  // Data of the current topic. The buffers are reused to avoid allocations.
  results::Topic result_;
  const model::TopicView* topic_ = nullptr;
  const Properties* ns_properties_ = nullptr;  // null if unknown
  bool has_no_keeps_ = false;  // the policies have been read, and cannot keep a subscription of this topic
  std::vector<CursorContext> cursors_;
  // Each cursor's severity before it is lowered by a silence or by a reason to keep the subscription.
  std::vector<model::Severity> unmuted_severities_;
  GroupMemory groups_;
  history::StoredSize size_;
  TrimView trim_;
  // The topic's slowest cursors. If any cursor position is unknown, this is empty and `trim_` must not be used.
  std::optional<retention::SlowestCursors> slowest_;
  std::vector<model::Finding> findings_;  // the rules' findings; commit() adds the findings for cursor states
};

}  // namespace tidemark::detector
