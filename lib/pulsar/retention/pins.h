#pragma once
// Computes the data that a cursor keeps from being deleted, with the broker's formula for `backlogSize`: all later
// ledgers, plus size - floor(size / entries) * (entryId + 1) of the cursor's own ledger. The functions are thread-safe.

#include <cstdint>
#include <optional>

#include "model/ledgers.h"
#include "model/position.h"

namespace tidemark::retention {

// The data that one cursor keeps from being deleted.
struct Pin {
  std::optional<std::int64_t> entries;  // entries after the mark-delete position, acknowledged or not
  std::optional<std::int64_t> bytes;    // size of one replica of the entries after the mark-delete position
  std::int64_t offloaded_bytes = 0;     // the part of `bytes` that is in tiered storage
};

// Returns the number and size of the entries after a cursor's mark-delete position. Both are empty if the size of a
// ledger in that range is unknown. `ledgers` must include the open ledger with its current size.
Pin measure_pinned(const model::Ledgers& ledgers, const model::Position& mark_delete);

// Like measure_pinned(), but counts a ledger of unknown size as empty, so that the result is a lower bound and never
// empty.
Pin pinned_at_least(const model::Ledgers& ledgers, const model::Position& mark_delete);

// Returns whether any entry follows the mark-delete position, or nullopt if that depends on an unknown entry count.
std::optional<bool> pins_entries(const model::Ledgers& ledgers, const model::Position& mark_delete);

}  // namespace tidemark::retention
