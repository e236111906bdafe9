#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "config/settings.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::daemon {

// Returns a warning for each silence and override that matches nothing in `evaluation`, because a misspelled one
// protects nothing. If the poll covered only part of the cluster, omits those that name other namespaces. The warnings
// are not escaped. Also warns of a `cluster` that is not configured, and of an owner rule for metadata that is not
// kept. Thread-safe.
std::vector<std::string> unmatched_selector_warnings(const config::Settings& settings, std::string_view cluster_name,
                                                     const model::Snapshot& snapshot,
                                                     const results::Evaluation& evaluation);

}  // namespace tidemark::daemon
