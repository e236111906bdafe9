#pragma once
// Predicts what the broker deletes when cursors are removed, following ManagedLedgerImpl.internalTrimLedgers: closed
// ledgers before the slowest durable cursor are deleted, oldest first, as far as retention allows. Verified against
// Pulsar 2.8.2 to 5.0.1. A "bound" is the ID of the first ledger that cursors still need. Cursors are given as indices
// into Topic::durable. Sizes are logical bytes, and empty if unknown. The functions are thread-safe.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/time.h"
#include "model/ledgers.h"
#include "model/position.h"
#include "model/snapshot.h"
#include "retention/trim_behavior.h"

namespace tidemark::retention {

struct Topic {
  const model::Ledgers* ledgers = nullptr;
  std::vector<model::Position> durable;       // mark-delete positions of all durable cursors
  std::optional<model::Retention> retention;  // effective retention policy; empty if unknown
  TimeMs now = 0;
  TrimBehavior behavior;
  // Removing a cursor first loads an unloaded topic. The load closes the last ledger, resets its age, and moves cursors
  // past fully acknowledged ledgers. Results omit the last ledger if its size is unknown.
  bool unloaded = false;
};

// The cursors that pin the oldest ledger, and the bytes freed by removing all of them. Removing only other cursors
// frees nothing.
struct Slowest {
  std::vector<std::size_t> cursors;   // indices into Topic::durable, in ascending order
  std::optional<std::int64_t> bytes;  // empty if unknown
  std::int64_t bound = 0;             // ID of the first ledger that these cursors need
};
Slowest slowest(const Topic& topic);

// Returns the bytes freed by removing all cursors in `removed`, which must be sorted. Pass the write quorum as `copies`
// to get physical bytes; offloaded ledgers always count once.
std::optional<std::int64_t> reclaimable_together(const Topic& topic, const std::vector<std::size_t>& removed,
                                                 std::int64_t copies = 1);

// Returns the bytes that each cursor frees when they are removed one by one. `order` must not contain duplicates.
std::vector<std::optional<std::int64_t>> freed_in_order(const Topic& topic, const std::vector<std::size_t>& order);

// Returns, for each of `cursors`, the bytes freed by removing all cursors that are slower than it.
std::vector<std::optional<std::int64_t>> freed_by_slower_cursors(const Topic& topic,
                                                                 const std::vector<std::size_t>& cursors);

// Returns the first ledger ID still needed after removing the cursors in `removed` (sorted), or INT64_MAX if no cursor
// remains.
std::int64_t bound_without(const Topic& topic, const std::vector<std::size_t>& removed);

// Returns the first ledger ID that any durable cursor needs, or INT64_MAX if there are no cursors.
std::int64_t slowest_bound(const Topic& topic);

// Returns the first ledger ID that a cursor at `mark_delete` needs.
std::int64_t bound_of(const Topic& topic, const model::Position& mark_delete);

// Stored bytes that no durable cursor needs, split by the reason why they are not deleted yet.
struct Unpinned {
  std::int64_t retained = 0;                // closed ledgers kept by the retention policy
  std::int64_t deletable = 0;               // closed ledgers that the next trim will delete
  std::vector<std::int64_t> deletable_ids;  // IDs of the deletable ledgers
  std::int64_t boundary = 0;                // Pulsar 2.x: ledgers kept by a cursor on their last entry
  std::int64_t last = 0;                    // fully acknowledged last ledger of a loaded topic
};

// Omits ledgers whose classification depends on an unknown size, close time or retention policy.
Unpinned unpinned(const Topic& topic);

}  // namespace tidemark::retention
