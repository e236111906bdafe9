#include "model/freed_by_removal.h"

#include <algorithm>
#include <map>

namespace tidemark::model {

FreedStorage FreedByRemoval::without(const std::function<bool(std::size_t cursor)>& is_removed) const {
  FreedStorage freed{.known = !chains.empty()};
  for (const Chain& chain : chains) {
    for (auto step = chain.begin(); step != chain.end() && is_removed(step->cursor); ++step) freed += step->frees;
  }
  return freed;
}

std::vector<FreedStorage> FreedByRemoval::in_order(std::span<const std::size_t> cursors) const {
  std::map<std::size_t, std::size_t> turns;
  for (std::size_t i = 0; i < cursors.size(); ++i) turns.emplace(cursors[i], i);
  std::vector<FreedStorage> freed(cursors.size(), {.known = !chains.empty()});
  for (const Chain& chain : chains) {
    std::size_t last_turn = 0;
    for (auto step = chain.begin(); step != chain.end() && turns.contains(step->cursor); ++step) {
      last_turn = std::max(last_turn, turns.at(step->cursor));
      freed[last_turn] += step->frees;
    }
  }
  return freed;
}

std::vector<std::int64_t> FreedByRemoval::dependent_bytes(
    std::size_t count, const std::function<bool(std::size_t cursor)>& is_removed) const {
  std::vector<std::int64_t> dependent(count);
  for (const Chain& chain : chains) {
    std::int64_t bytes = 0;
    for (auto step = std::ranges::find_if_not(chain, is_removed, &Step::cursor); step != chain.begin();) {
      bytes += (--step)->frees.bytes;
      dependent[step->cursor] += bytes;
    }
  }
  return dependent;
}

}  // namespace tidemark::model
