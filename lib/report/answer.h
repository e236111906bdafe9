#pragma once

#include <string>
#include <vector>

#include "model/snapshot.h"
#include "results/evaluation.h"

namespace tidemark::report {

// Returns the lines that open the terminal report and the web UI: how full the fullest disk is, what takes the space,
// and what a cleanup would change. There is at least one. They contain untrusted names. Thread-safe.
std::vector<std::string> answer_lines(const model::Snapshot& snapshot, const results::Evaluation& evaluation);

}  // namespace tidemark::report
