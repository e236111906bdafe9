#pragma once
// Predicts what the broker deletes when cursors are removed, following ManagedLedgerImpl.internalTrimLedgers: closed
// ledgers before the slowest durable cursor are deleted, oldest first, as far as retention allows. Verified against
// Pulsar 2.8.2 to 5.0.1. A "bound" is the ID of the first ledger that cursors still need. Cursors are given as indices
// into Topic::durable. Sizes are logical bytes, and empty if unknown. The functions are thread-safe.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/freed_by_removal.h"
#include "model/ledgers.h"
#include "model/policy_values.h"
#include "model/position.h"

namespace tidemark::retention {

// Differences in ledger trimming between Pulsar versions. An unknown version is treated as a recent one.
struct TrimBehavior {
  // In Pulsar 2.x, a cursor on the last entry of a closed ledger still pins that ledger.
  bool last_entry_pins_ledger = false;
  // True if the broker goes on to delete newer ledgers after it finds one that retention keeps. Applies to Pulsar 2.8.1
  // to 2.10.5, 2.11.0 to 2.11.2, 3.0.0, 3.0.1 and 3.1.
  bool skips_retained = false;
  // Pulsar 2.8.0 compares the retention size limit with the total size, without subtracting the ledgers it deletes.
  bool compares_whole_size = false;
  // Before Pulsar 2.8.2, a non-durable reader could prevent the deletion of ledgers.
  bool readers_pin = false;
};

// Returns how the given Pulsar version trims ledgers.
TrimBehavior trim_behavior_for_version(std::string_view version);

// The inputs for predicting which of a topic's ledgers the broker deletes.
struct Topic {
  const model::Ledgers* ledgers = nullptr;
  std::vector<model::Position> durable;       // mark-delete positions of all durable cursors
  std::optional<model::Retention> retention;  // effective retention policy; empty if unknown
  TimeMs now = 0;
  TrimBehavior behavior;
  // True if the topic is unloaded. Removing a cursor loads the topic, so predictions include the effects of a load: the
  // last ledger is closed with a new timestamp, and cursors skip fully acknowledged ledgers. Predictions omit the last
  // ledger if its size is unknown. False for a terminated topic, because a load opens no new ledger there.
  bool unloaded = false;
};

// A topic's slowest cursors, which all need the same oldest ledger. No storage is freed until all of them are removed.
struct SlowestCursors {
  std::vector<std::size_t> cursors;  // the slowest cursors, as ascending indices into Topic::durable
  std::int64_t bound = 0;            // ID of the first ledger that the slowest cursors need
};
SlowestCursors find_slowest_cursors(const Topic& topic);

// Returns the chain of the closed ledgers, without disk sizes. For a whole topic, call freed_by_removal().
model::FreedByRemoval freed_from_closed_ledgers(const Topic& topic);

// Returns the first ledger ID still needed after removing the cursors in `removed` (sorted), or INT64_MAX if no cursor
// remains.
std::int64_t first_needed_ledger_without(const Topic& topic, const std::vector<std::size_t>& removed);

// Returns the first ledger ID that any durable cursor needs, or INT64_MAX if there are no cursors.
std::int64_t oldest_needed_ledger(const Topic& topic);

// Returns the first ledger ID that a cursor at `mark_delete` needs.
std::int64_t first_needed_ledger(const Topic& topic, const model::Position& mark_delete);

// Stored bytes that no durable cursor needs, split by the reason why they are not deleted yet.
struct UnpinnedBytes {
  std::int64_t retained = 0;                // bytes of closed ledgers kept by the retention policy
  std::int64_t deletable = 0;               // bytes of closed ledgers that the next trim will delete
  std::int64_t retained_offloaded = 0;      // the part of `retained` that is in tiered storage
  std::int64_t deletable_offloaded = 0;     // the part of `deletable` that is in tiered storage
  std::vector<std::int64_t> deletable_ids;  // IDs of the deletable ledgers
  // Bytes of fully acknowledged ledgers that Pulsar 2.x keeps because a cursor is still on their last entry.
  std::int64_t boundary = 0;
  std::int64_t last = 0;  // Bytes in a loaded topic's last ledger if it is fully acknowledged, otherwise 0.
};

// Returns the topic's stored bytes that no durable cursor needs, split by why they are still stored. Omits ledgers that
// cannot be classified because a size, close time or retention policy is unknown.
UnpinnedBytes classify_unpinned_bytes(const Topic& topic);

}  // namespace tidemark::retention
