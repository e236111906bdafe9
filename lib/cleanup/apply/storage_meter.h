#pragma once

#include <map>
#include <string>
#include <vector>

#include "cleanup/apply/cluster_reader.h"
#include "cleanup/plan.h"
#include "model/snapshot.h"

namespace tidemark::cleanup {

// Predicts and measures the storage that removals free. The plan's own sizes are out of date once an entry is deleted
// or skipped, or a topic has grown. Not thread-safe.
class StorageMeter {
 public:
  // Records that `subscription` was removed from `planned.topic`, and returns the bytes that this should free. `before`
  // is the state before the removal.
  Freed add(const model::Snapshot& before, const PlannedCursor& planned, const std::string& subscription);

  // Checks which of the released ledgers the brokers have deleted. Returns true once that covers the prediction.
  bool measure(ClusterReader& cluster);

  Freed predicted() const;
  Freed freed() const;  // as of the last measure()

 private:
  struct Topic {
    std::vector<std::string> removed;
    std::map<std::int64_t, model::Ledger> released;  // closed ledgers that only the removed subscriptions needed, by ID
    Freed predicted;
    Freed freed;
  };
  std::map<std::string, Topic> topics_;
};

}  // namespace tidemark::cleanup
