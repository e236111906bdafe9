#pragma once
// Looks up the one-line explanation of why a cursor is in a state such as "abandoned".

#include <map>
#include <string_view>
#include <utility>

#include "model/finding.h"

namespace tidemark::report {

// True if a finding's rule name is a cursor state, such as "abandoned".
bool is_state(std::string_view rule);

// Maps (topic, cursor) to the summary. The views point into the Evaluation.
using Summaries = std::map<std::pair<std::string_view, std::string_view>, std::string_view>;
Summaries state_summaries(const model::Evaluation& evaluation);

}  // namespace tidemark::report
