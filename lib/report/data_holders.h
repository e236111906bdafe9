#pragma once
// Finds out why a removal frees no space yet. Thread-safe.

#include <set>
#include <string>

#include "model/results/evaluation.h"
#include "model/snapshot.h"
#include "plan/plan.h"

namespace tidemark::report {

// What keeps the unread messages of some subscriptions stored after their removal.
struct DataHolders {
  bool operator==(const DataHolders&) const = default;

  std::set<std::string> cursors = {};  // the other cursors that need the same ledgers
  bool retention = false;
  bool open_ledger = false;  // the messages are in a ledger that the broker still writes to
};

// Returns the holders on all partitions of `removals`, which must have been planned from `evaluation`. Use it only if
// the removals free nothing now. The result is empty if the evaluation shows no reason.
DataHolders find_data_holders(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                              const plan::Removals& removals);

}  // namespace tidemark::report
