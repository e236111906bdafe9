#pragma once
// Builds the text that tells an operator how to fix one subscription, subscription group or finding. The text contains
// untrusted names, so escape it for display. The functions are thread-safe.

#include <string>
#include <vector>

#include "advice/advice.h"

namespace tidemark::advice {

// Returns the description of `action`, followed by general advice for the group. `action` comes from action_for().
std::vector<std::string> describe_remedy(const Action& action, const results::Group& group);

// Returns what an operator should do about a finding.
std::string describe_remedy(const model::Finding& finding);

}  // namespace tidemark::advice
