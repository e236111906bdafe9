#pragma once
// Sentences about a group that both plans and reports show. They are not escaped. The functions are thread-safe.

#include <string>
#include <string_view>

#include "results/groups.h"

namespace tidemark::cleanup {

// Names the other groups that pin the same ledgers, as in "Shares ledgers with debug. Removing them together frees 20.0
// GB."
std::string overlap_text(const results::Overlap& overlap);

// Returns advice on preventing new abandoned subscriptions. `origin` is the kind of client, guessed from the name.
std::string_view prevention_advice_for(model::Origin origin);

}  // namespace tidemark::cleanup
