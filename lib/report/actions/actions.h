#pragma once
// Decides what an operator should do about a poll's results. Every output only formats these actions. The functions
// do no I/O and are thread-safe.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "model/snapshot.h"
#include "report/actions/action.h"
#include "results/groups.h"

namespace tidemark::report {

// The input of the actions. It only refers to the snapshot and its evaluation.
struct Situation {
  const model::Snapshot& snapshot;
  const results::Evaluation& evaluation;
  Invocation invocation = {};
  bool requests_failed = false;
  bool is_unmonitored = false;  // the results come from one scan, without a daemon's history
};

// Returns up to 20 actions: first those whose cause blocks writes, and then by ActionSize::rank_bytes(). The groups
// that the default cleanup plan lists share one action, which is never cut off. The list is empty if there is nothing
// to do.
std::vector<Action> ranked_actions(const Situation& situation);

// Returns the index of the first action that plans the removal of leaks, or nullopt. A shortened list must keep it.
std::optional<std::size_t> index_of_plan(std::span<const Action> actions);

// Returns the action that ranked_actions() considers for one group or subscription.
Action action_for(const Situation& situation, const results::Group& group);

// Returns the summary, followed by what the action frees and loses. It is not escaped.
std::string description_of(const Action& action);

// Returns the escaped lines of a numbered list for a terminal. A `width` of 0 means unlimited.
std::string actions_text(std::span<const Action> actions, std::size_t width);

}  // namespace tidemark::report
