#pragma once

#include <string>
#include <vector>

#include "advice/backlogs.h"
#include "advice/situation.h"

namespace tidemark::advice {

// Returns Advice::headline: when the first disk fills, what takes the space, and what a cleanup would change. Without
// disk usage, it leads with the known data and ends with what is missing. Thread-safe.
std::vector<std::string> headline_of(const Situation& situation, const Backlogs& backlogs, bool is_healthy);

}  // namespace tidemark::advice
