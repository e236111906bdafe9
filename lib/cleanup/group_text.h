#pragma once
// Sentences about a group that both plans and reports show. They are not escaped. The functions are thread-safe.

#include <string>
#include <string_view>

#include "results/groups.h"

namespace tidemark::cleanup {

// Such as "Shares ledgers with debug. Removing them together frees 20.0 GB."
std::string overlap_text(const results::Overlap& overlap);

// Returns how to keep the kind of client that the subscription's name suggests from leaking subscriptions.
std::string_view prevention_of(model::Origin origin);

}  // namespace tidemark::cleanup
