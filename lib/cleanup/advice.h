#pragma once

#include <string>
#include <vector>

#include "cleanup/plan.h"

namespace tidemark::cleanup {

// Returns lines of text that suggest a subscription expiration time of at least `minimum` and eight days for each
// namespace with a removal in `plan`, or explain why expiration is unsafe there. Thread-safe.
std::vector<std::string> expiration_advice(const Plan& plan, const model::Snapshot& snapshot,
                                           const results::Evaluation& evaluation, Duration minimum);

}  // namespace tidemark::cleanup
