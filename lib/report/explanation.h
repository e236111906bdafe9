#pragma once
// Explains a cursor's state in plain sentences, for the web UI and `tidemark explain`. The text contains untrusted
// names, so escape it for display. The functions are thread-safe.

#include <string>
#include <string_view>
#include <vector>

#include "results/groups.h"

namespace tidemark::report {

struct Explanation {
  std::string summary;
  std::vector<std::string> evidence;
  std::vector<std::string> remedy;    // empty if no action is needed
  std::vector<std::string> commands;  // shell commands for the remedy; none of them changes the cluster
};

// `subscription` must come from `evaluation`. `plan_command` is the start of a `tidemark plan` command for the cluster.
Explanation explain(const results::Evaluation& evaluation, const results::Subscription& subscription,
                    std::string_view plan_command);

// Explains one of the results::ranked_groups().
Explanation explain(const results::Group& group, std::string_view plan_command);

// Returns how to keep the kind of client that the subscription's name suggests from leaking subscriptions.
std::string_view prevention_of(model::Origin origin);

// Returns what an operator should do about a finding.
std::string remedy_of(const model::Finding& finding);

}  // namespace tidemark::report
