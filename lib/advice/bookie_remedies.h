#pragma once
// The remedies for data that is in no topic, such as deleted data that awaits compaction. Thread-safe.

#include "advice/action.h"
#include "advice/situation.h"
#include "advice/usage/usage_row.h"

namespace tidemark::advice {

// Returns the remedy for a row whose object is one bookie or all of them.
Remedy bookie_remedy(const Situation& situation, const Usage& row);

}  // namespace tidemark::advice
