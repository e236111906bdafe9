#include "detect/cursor/hole.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace tidemark::detect {
namespace {

// Numbers the entries of all ledgers consecutively. The entry count of the last ledger may be unknown.
class EntryIndex {
 public:
  explicit EntryIndex(const model::Ledgers& ledgers) {
    std::int64_t start = 0;
    for (const auto& ledger : ledgers.list()) {
      starts_.emplace_back(start, ledger.id);
      start += ledger.entries.value_or(0);
    }
  }

  // Returns the index of the entry at `position`. A position in a deleted ledger maps to the index just before the next
  // ledger.
  std::int64_t number_of(const model::Position& position) const {
    for (const auto& [start, id] : starts_) {
      if (id == position.ledger_id) return start + position.entry_id;
      if (id > position.ledger_id) return start - 1;
    }
    return starts_.empty() ? -1 : starts_.back().first - 1;
  }

  model::Position position_of(std::int64_t number) const {
    const auto next = std::upper_bound(starts_.begin(), starts_.end(), number,
                                       [](std::int64_t n, const auto& start) { return n < start.first; });
    if (next == starts_.begin()) return {};
    const auto& [start, id] = *std::prev(next);
    return {id, number - start};
  }

 private:
  // One pair per ledger: the topic-wide index of its first entry, and its ledger ID.
  std::vector<std::pair<std::int64_t, std::int64_t>> starts_;
};

struct Run {
  std::int64_t first = 0;
  std::int64_t last = 0;
};

// Returns the acknowledged ranges after index `mark`, sorted, with adjacent ranges merged.
std::vector<Run> acked_runs_after(const EntryIndex& index, std::int64_t mark,
                                  const std::vector<model::AckRange>& acked) {
  std::vector<Run> runs;
  for (const auto& range : acked) {
    const Run run{std::max(index.number_of(range.after), mark) + 1, index.number_of(range.through)};
    if (run.last >= run.first) runs.push_back(run);
  }
  std::sort(runs.begin(), runs.end(), [](const Run& a, const Run& b) { return a.first < b.first; });
  std::vector<Run> joined;
  for (const auto& run : runs) {
    if (!joined.empty() && run.first <= joined.back().last + 1) {
      joined.back().last = std::max(joined.back().last, run.last);
    } else {
      joined.push_back(run);
    }
  }
  return joined;
}

}  // namespace

std::optional<model::Hole> find_hole(const model::Ledgers& ledgers, const model::Position& mark_delete,
                                     const std::vector<model::AckRange>& acked) {
  if (acked.empty()) return std::nullopt;
  const EntryIndex index(ledgers);
  const auto mark = index.number_of(mark_delete);
  model::Hole hole;
  auto reached = mark;
  for (const auto& run : acked_runs_after(index, mark, acked)) {
    const auto gap = run.first - reached - 1;
    if (gap > 0 && hole.holes++ == 0) {
      hole.first = index.position_of(reached + 1);
      hole.last = index.position_of(run.first - 1);
    }
    hole.entries += std::max<std::int64_t>(0, gap);
    hole.acked_entries_behind += run.last - run.first + 1;
    reached = run.last;
  }
  if (hole.holes == 0) return std::nullopt;
  hole.inconsistent_ranges = std::ranges::any_of(
      acked, [&](const auto& range) { return range.through <= mark_delete || range.through < range.after; });
  return hole;
}

}  // namespace tidemark::detect
