#pragma once
// Describes a plan to the team that owns its subscriptions. Thread-safe.

#include <string>
#include <string_view>

#include "model/results/evaluation.h"
#include "model/snapshot.h"
#include "plan/plan.h"

namespace tidemark::daemon {

struct OwnerMessageInput {
  const model::Snapshot& snapshot;
  const results::Evaluation& evaluation;
  const plan::Plan& plan;  // made from `evaluation`, and only for `owner`
  std::string_view owner;
  bool may_be_incomplete = false;  // the plan may lack subscriptions of the owner
};

// Returns escaped text that can be mailed as it is. It has nothing that only the operator can use, such as a path or a
// `tidemark` command. Lines with a name or a command are never wrapped.
std::string owner_message(const OwnerMessageInput& input);

}  // namespace tidemark::daemon
