#pragma once
// Explains a cursor's state in plain sentences, for the web UI and `tidemark explain`. The text contains untrusted
// names, so escape it for display. The functions are thread-safe.

#include <string>
#include <string_view>
#include <vector>

#include "model/finding.h"

namespace tidemark::report {

struct Explanation {
  std::string summary;
  std::vector<std::string> evidence;
  std::vector<std::string> remedy;    // empty if no action is needed
  std::vector<std::string> commands;  // shell commands for the remedy; none of them changes the cluster
};

// `verdict` must come from `evaluation`. `plan_command` is the start of a `tidemark plan` command for the cluster.
Explanation explain(const model::Evaluation& evaluation, const model::CursorVerdict& verdict,
                    std::string_view plan_command);

// Returns what an operator should do about a finding.
std::string_view remedy_of(const model::Finding& finding);

}  // namespace tidemark::report
