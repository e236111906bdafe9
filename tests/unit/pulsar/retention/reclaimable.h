#pragma once
// Computes the reclaimable bytes of one cursor, which are 0 unless it is among the slowest cursors of its topic.

#include <algorithm>
#include <optional>
#include <vector>

#include "pulsar/retention/reclaim.h"

namespace tidemark::testing {

inline std::optional<std::int64_t> bytes_freed_by_removing(const retention::Topic& topic,
                                                           const std::vector<std::size_t>& removed) {
  const auto is_removed = [&](std::size_t i) { return std::ranges::binary_search(removed, i); };
  return retention::freed_from_closed_ledgers(topic).without(is_removed).known_bytes();
}

inline std::vector<std::optional<std::int64_t>> freed_in_order(const retention::Topic& topic,
                                                               const std::vector<std::size_t>& order) {
  std::vector<std::optional<std::int64_t>> sizes;
  for (const auto& freed : retention::freed_from_closed_ledgers(topic).in_order(order))
    sizes.push_back(freed.known_bytes());
  return sizes;
}

struct Reclaimable {
  std::optional<std::int64_t> bytes = 0;
  std::vector<std::size_t> shared_with;
};

inline Reclaimable reclaimable_by(const retention::Topic& topic, std::size_t cursor) {
  const auto slowest = retention::find_slowest_cursors(topic);
  if (!std::binary_search(slowest.cursors.begin(), slowest.cursors.end(), cursor)) return {};
  Reclaimable share{bytes_freed_by_removing(topic, slowest.cursors), slowest.cursors};
  std::erase(share.shared_with, cursor);
  return share;
}

}  // namespace tidemark::testing
