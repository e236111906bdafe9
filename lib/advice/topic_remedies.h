#pragma once
// The remedies for topic data that no cursor with a finding holds. The functions are thread-safe.

#include "advice/action.h"
#include "advice/situation.h"
#include "advice/usage/usage_row.h"

namespace tidemark::advice {

// Returns the remedy for a row that has a Usage::topic, but no Usage::cursors.
Remedy topic_remedy(const Situation& situation, const Usage& row);

}  // namespace tidemark::advice
