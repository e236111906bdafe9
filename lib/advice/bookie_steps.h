#pragma once
// The steps for the disk space that is not topic data, with their sizes. A finding has its step even on roomy disks.
// `is_needed` asks for a step without one. The functions are thread-safe.

#include <vector>

#include "advice/action.h"
#include "advice/holdings.h"

namespace tidemark::advice {

std::vector<Action> deleted_data_steps(const Situation& situation, const Holding& holding, bool is_needed);
std::vector<Action> unreferenced_data_steps(const Situation& situation, const Holding& holding, bool is_needed);

}  // namespace tidemark::advice
