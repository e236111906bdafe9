#pragma once
// The keeps in a plan file: its members with `keep: true`, and the list `kept` of an older plan. Does no I/O.
// Thread-safe.

#include <string>
#include <vector>

#include "plan/plan.h"

namespace tidemark::plan {

// An entry of `kept`. Tidemark no longer writes that list.
struct KeptEntry {
  std::string topic;
  std::string subscription;
  // These identify the subscription's cluster. They are empty if unknown.
  std::string cluster;
  std::string url;
  OptionalTime topic_created_ms;
};

// Marks the members of `plan` that the entries name as kept, and adds the other entries to `plan.unlisted_keeps`. An
// entry that is known to be from another cluster marks nothing.
void apply_kept_list(const std::vector<KeptEntry>& entries, Plan& plan);

// Returns all keeps of the plan, whether or not it lists or selects their subscriptions.
std::vector<PlanKeep> keeps_in(const Plan& plan);

}  // namespace tidemark::plan
