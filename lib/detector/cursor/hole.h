#pragma once
// Finds acknowledgment holes: unacknowledged entries that are followed by acknowledged ones. Brokers split acknowledged
// ranges at ledger boundaries, so ranges are merged across ledgers before holes are counted.

#include <optional>
#include <vector>

#include "model/cursor_view.h"
#include "model/finding.h"
#include "model/ledgers.h"

namespace tidemark::detector {

// Returns the bounds of the first hole and the totals of all holes, or nullopt if there is no hole. Ignores ranges
// before `mark_delete`.
std::optional<model::AckHoleDetails> find_hole(const model::Ledgers& ledgers, const model::Position& mark_delete,
                                               const std::vector<model::AckRange>& acked);

}  // namespace tidemark::detector
