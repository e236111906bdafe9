#pragma once

#include <ranges>

#include "model/snapshot.h"

namespace tidemark::model {

// Returns a view of the bookies with BookieView::reachable. `snapshot` must outlive it.
inline auto reachable_bookies(const Snapshot& snapshot) {
  return snapshot.bookies | std::views::filter(&BookieView::reachable);
}

}  // namespace tidemark::model
