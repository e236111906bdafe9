#pragma once

#include <vector>

#include "detector/naming/patterns.h"
#include "detector/thresholds.h"
#include "history/history.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"
#include "topics/topic_source.h"

namespace tidemark::detector {

struct EvaluateOptions {
  // The previous poll of the same cluster, with the same history and settings; see HealthyTopics. If it is null, every
  // topic is evaluated.
  const model::Snapshot* previous_snapshot = nullptr;
  // If it is not empty, no other cluster-wide rule runs. Used to speed up simulations.
  std::vector<model::RuleId> only_cluster_rules = {};
  // Leaves out what only reports show, which is half of a leak's memory: the details of each verdict, and the finding
  // that repeats its state, unless that is critical.
  bool omits_state_details = false;
};

// Returns the state of every cursor and the problems found in one poll. Evaluation has three steps:
//
//   1. Update: add the snapshot and its topics to `history`.
//   2. Run: classify the cursors and run the rules. This step only reads the history.
//   3. Commit: store the results in `history` for the next poll.
//
// Topics and their histories are decoded one at a time, so each topic passes through all three steps before the next
// one. Cluster-wide rules run last because they read the results of all topics.
//
// Snapshots must be passed in time order. Performs no I/O. The caller must have exclusive access to `history`.
results::Evaluation evaluate(const model::Snapshot& snapshot, topics::TopicSource& topics, history::History& history,
                             const Patterns& patterns, const Thresholds& thresholds, const EvaluateOptions& options);

}  // namespace tidemark::detector
