#pragma once
// The steps for disk space that is not topic data, with their sizes. A step is returned if a rule has reported the
// problem, or if the caller sets `is_needed`. The functions are thread-safe.

#include <vector>

#include "advice/action.h"
#include "advice/holdings.h"

namespace tidemark::advice {

std::vector<Action> deleted_data_steps(const Situation& situation, const Holding& holding, bool is_needed);
std::vector<Action> unreferenced_data_steps(const Situation& situation, const Holding& holding, bool is_needed);

}  // namespace tidemark::advice
