#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "results/evaluation.h"

namespace tidemark::results {

// The durable cursors of one partition, slowest first. The broker deletes the ledgers before the slowest cursor that
// remains, so that cursor alone decides what a removal frees. Immutable and thread-safe.
class TrimOrder {
 public:
  using IsRemoved = std::function<bool(const model::CursorVerdict&)>;

  // `partition` must outlive this object.
  explicit TrimOrder(const Topic& partition);

  // Returns the logical bytes (one replica) that removing the selected cursors frees, or nullopt if that is unknown.
  std::optional<std::int64_t> freed_by(const IsRemoved& is_removed) const;

 private:
  const Topic& partition_;
  std::vector<const model::CursorVerdict*> slowest_first_;
};

}  // namespace tidemark::results
