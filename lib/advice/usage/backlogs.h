#pragma once
// Builds the rows of disk usage for the cursors that need attention. The functions are thread-safe, and their results
// point into the Evaluation.

#include <string_view>
#include <vector>

#include "advice/situation.h"
#include "advice/usage/usage_row.h"

namespace tidemark::advice {

// Adds up what the cursors hold, with one row for each namespace, name pattern and cause.
std::vector<Usage> find_backlogs(const Situation& situation);

// Returns a row for one subscription or one group of similarly named subscriptions. Leaves its members and sizes unset.
Usage make_unsized_row(const results::Evaluation& evaluation, const results::Group& group);

inline bool blocks_producers(const model::Finding& finding) {
  return finding.cause == model::FindingCause::kBlocksProducers;
}

}  // namespace tidemark::advice
