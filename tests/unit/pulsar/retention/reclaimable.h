#pragma once
// Computes the reclaimable bytes of one cursor, which are 0 unless it is among the slowest cursors of its topic.

#include <algorithm>
#include <optional>
#include <vector>

#include "pulsar/retention/reclaim.h"

namespace tidemark::testing {

struct Reclaimable {
  std::optional<std::int64_t> bytes = 0;
  std::vector<std::size_t> shared_with;
};

inline Reclaimable reclaimable_by(const retention::Topic& topic, std::size_t cursor) {
  const auto slowest = retention::find_slowest_cursors(topic);
  if (!std::binary_search(slowest.cursors.begin(), slowest.cursors.end(), cursor)) return {};
  Reclaimable share{slowest.bytes, slowest.cursors};
  std::erase(share.shared_with, cursor);
  return share;
}

}  // namespace tidemark::testing
