#pragma once
// Sentences about a group that both plans and reports show. They are not escaped. The functions are thread-safe.

#include <string>

#include "model/results/groups.h"

namespace tidemark::cleanup {

// Names the other groups that pin the same ledgers, as in "Shares ledgers with debug. Removing them together frees 20.0
// GB."
std::string overlap_text(const results::Overlap& overlap);

}  // namespace tidemark::cleanup
