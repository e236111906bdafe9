#pragma once
// The only calculation of what a removal of cursors frees on a partition. retention::freed_by_removal() fills it in.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "model/freed_storage.h"

namespace tidemark::model {

// A plain value. A cursor is given by its index in TopicView::cursors, which is also that in results::Topic::cursors.
struct FreedByRemoval {
  // The data that is freed once this cursor and all earlier cursors of its chain are removed.
  struct Step {
    std::size_t cursor = 0;
    FreedStorage frees = {};
  };
  using Chain = std::vector<Step>;

  // Returns what is freed if the selected cursors are removed, or have caught up.
  FreedStorage without(const std::function<bool(std::size_t cursor)>& is_removed) const;
  // Returns what each of these cursors frees if they are removed one by one. The sum does not depend on the order.
  std::vector<FreedStorage> in_order(std::span<const std::size_t> cursors) const;
  // Returns, for each of the topic's `count` cursors, the `bytes` of without() that stay if that cursor is kept.
  std::vector<std::int64_t> dependent_bytes(std::size_t count,
                                            const std::function<bool(std::size_t cursor)>& is_removed) const;

  // One chain for the closed ledgers, slowest cursor first, and one for the open ledger. A scalable topic has one for
  // each segment. Empty if the ledgers or a cursor's position are unknown.
  std::vector<Chain> chains;
};

}  // namespace tidemark::model
