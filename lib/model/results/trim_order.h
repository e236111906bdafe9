#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "model/results/evaluation.h"

namespace tidemark::results {

// Computes how many bytes are freed by removing some of a partition's durable cursors. It sorts the cursors by
// position, because the broker deletes only the ledgers before the slowest remaining cursor. Immutable and thread-safe.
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
