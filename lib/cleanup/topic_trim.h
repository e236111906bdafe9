#pragma once
// Computes how much ledger storage a topic frees when given subscriptions are removed.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "model/snapshot.h"

namespace tidemark::cleanup {

// Returns the logical bytes that each subscription frees when they are removed in order. All results are empty if the
// topic, one of the subscriptions, or the position of any durable cursor is unknown.
std::vector<std::optional<std::int64_t>> freed_in_order(const model::Snapshot& snapshot, std::string_view topic,
                                                        const std::vector<std::string_view>& subscriptions);

}  // namespace tidemark::cleanup
