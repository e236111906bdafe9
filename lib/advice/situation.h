#pragma once

#include <utility>

#include "advice/command.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"
#include "plan/planner.h"

namespace tidemark::advice {

// The input of advise(): one poll's data and results. `snapshot` and `evaluation` must outlive this object.
struct Situation {
  const model::Snapshot& snapshot;
  const results::Evaluation& evaluation;
  Invocation invocation = {};  // builds the suggested commands from the user's command line
  bool requests_failed = false;
  bool is_unmonitored = false;  // the results come from one scan, without a daemon's history
  // With --owner or --group, the result of evaluation.listing_only(). It must outlive this object too.
  const results::Evaluation* listing = nullptr;

  // Returns the evaluation whose subscriptions and findings are shown, and get next steps.
  const results::Evaluation& listed() const { return listing != nullptr ? *listing : evaluation; }
  // Returns the planner's result for the command that Invocation::plan() prints for `selection`.
  plan::Decision decide(model::Selection selection) const {
    return plan::decide(snapshot, listed(), {.selection = std::move(selection)});
  }
};

}  // namespace tidemark::advice
