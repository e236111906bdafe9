#pragma once
// Divides the used disk space that is in no topic by cause. The functions are thread-safe for distinct evaluations.

#include <optional>
#include <vector>

#include "model/finding.h"
#include "model/results/evaluation.h"
#include "model/results/storage.h"

namespace tidemark::detector {

// Returns the data that a finding about a bookie or the cluster reports, or nullopt if it reports none.
std::optional<results::OutsideBytes> reported_outside_bytes(const model::Finding& finding);

// Returns the rows for results::Storage::outside_topics. A finding can only name a cause within one part of
// results::DiskUse, so the rows add up to those parts. `evaluation` must have its findings.
std::vector<results::OutsideBytes> divide_outside_topics(const results::Evaluation& evaluation);

}  // namespace tidemark::detector
