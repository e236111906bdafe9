#pragma once
// Computes the data that a cursor keeps from being deleted, with the broker's formula for `backlogSize`: all later
// ledgers, plus size - floor(size / entries) * (entryId + 1) of the cursor's own ledger. The functions are thread-safe.

#include <cstdint>
#include <optional>

#include "model/ledgers.h"
#include "model/position.h"

namespace tidemark::retention {

struct Pin {
  std::optional<std::int64_t> entries;  // entries after the mark-delete position, acknowledged or not
  std::optional<std::int64_t> bytes;    // logical bytes (one replica)
};

// Returns empty values if the size of a pinned ledger is unknown, as for the last ledger of an unloaded topic.
// `ledgers` must include the open ledger with its confirmed size.
Pin pinned(const model::Ledgers& ledgers, const model::Position& mark_delete);

// Returns whether the cursor pins any entry, or nothing if that is unknown. It can be known when the size is not.
std::optional<bool> pins_entries(const model::Ledgers& ledgers, const model::Position& mark_delete);

}  // namespace tidemark::retention
