#pragma once

#include <string>
#include <vector>

#include "advice/backlogs.h"
#include "advice/situation.h"

namespace tidemark::advice {

// Returns the report's opening lines: when the first disk fills, what takes the space, and what a cleanup would change.
// If disk usage is unknown, the lines describe the topic data and then say why it is unknown. Thread-safe.
std::vector<std::string> build_headline(const Situation& situation, const Backlogs& backlogs, bool is_healthy);

}  // namespace tidemark::advice
