#pragma once

#include <cstdint>
#include <optional>

#include "model/results/evaluation.h"
#include "model/results/subscription.h"

namespace tidemark::web {

// Returns the logical bytes that removing only this subscription frees on all partitions. Its `reclaimable_bytes`
// assume that equally slow cursors are removed too. Returns nullopt if it is in use or the size is unknown.
std::optional<std::int64_t> bytes_freed_alone(const results::Evaluation& evaluation,
                                              const results::Subscription& subscription);

}  // namespace tidemark::web
