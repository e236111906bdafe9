#pragma once
// Builds the recommended actions for deleted data that awaits compaction, and for ledgers that belong to no topic.
// Actions are returned if a rule has reported the problem, or if the space is needed (`is_needed`). Thread-safe.

#include <vector>

#include "advice/action.h"
#include "advice/holdings.h"

namespace tidemark::advice {

// Returns the actions for deleted data that the bookies have not compacted yet.
std::vector<Action> deleted_data_steps(const Situation& situation, const Holding& holding, bool is_needed);
// Returns the actions for ledgers that belong to no topic.
std::vector<Action> unreferenced_data_steps(const Situation& situation, const Holding& holding, bool is_needed);

}  // namespace tidemark::advice
