#pragma once
// The advice on one subscription, group or finding. The text contains untrusted names. The functions are thread-safe.

#include <string>
#include <vector>

#include "advice/advice.h"

namespace tidemark::advice {

// Returns the description of `action`, followed by general advice for the group. `action` comes from action_for().
std::vector<std::string> remedy_of(const Action& action, const results::Group& group);

// Returns what an operator should do about a finding.
std::string remedy_of(const model::Finding& finding);

}  // namespace tidemark::advice
