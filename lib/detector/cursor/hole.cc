#include "detector/cursor/hole.h"

#include <algorithm>
#include <cstdint>
#include <iterator>

namespace tidemark::detector {
namespace {

std::int64_t entries_before(const model::Ledgers& ledgers, std::int64_t id) {
  return ledgers.sums().entries - ledgers.sums_from(id).entries;
}

// Returns the index of the entry at `position` among the entries of all ledgers. A position in a deleted ledger maps to
// the index just before the next ledger.
std::int64_t topic_entry_index(const model::Ledgers& ledgers, const model::Position& position) {
  if (ledgers.empty()) return -1;
  const auto start = entries_before(ledgers, std::min(position.ledger_id, ledgers.list().back().id));
  return start + (ledgers.find(position.ledger_id) != nullptr ? position.entry_id : -1);
}

model::Position position_at_entry_index(const model::Ledgers& ledgers, std::int64_t number) {
  const auto start_of = [&](const model::Ledger& ledger) { return entries_before(ledgers, ledger.id); };
  const auto next = std::ranges::upper_bound(ledgers.list(), number, {}, start_of);
  if (next == ledgers.list().begin()) return {};
  return {std::prev(next)->id, number - start_of(*std::prev(next))};
}

// Consecutive entries of a topic, numbered as by topic_entry_index(). Both ends are inclusive.
struct EntryIndexRange {
  std::int64_t first = 0;
  std::int64_t last = 0;
};

// Returns the acknowledged ranges after index `mark`, sorted by their first entry.
std::vector<EntryIndexRange> acked_ranges_after(const model::Ledgers& ledgers, std::int64_t mark,
                                                const std::vector<model::AckRange>& acked) {
  std::vector<EntryIndexRange> runs;
  for (const auto& range : acked) {
    const EntryIndexRange run{std::max(topic_entry_index(ledgers, range.after), mark) + 1,
                              topic_entry_index(ledgers, range.through)};
    if (run.last >= run.first) runs.push_back(run);
  }
  std::ranges::sort(runs, {}, &EntryIndexRange::first);
  return runs;
}

}  // namespace

std::optional<model::AckHoleDetails> find_hole(const model::Ledgers& ledgers, const model::Position& mark_delete,
                                               const std::vector<model::AckRange>& acked) {
  if (acked.empty()) return std::nullopt;
  const auto mark = topic_entry_index(ledgers, mark_delete);
  model::AckHoleDetails hole;
  auto reached = mark;
  for (const auto& run : acked_ranges_after(ledgers, mark, acked)) {
    if (run.last <= reached) continue;
    const auto gap = run.first - reached - 1;
    if (gap > 0 && hole.holes++ == 0) {
      hole.first = position_at_entry_index(ledgers, reached + 1);
      hole.last = position_at_entry_index(ledgers, run.first - 1);
    }
    hole.entries += std::max<std::int64_t>(0, gap);
    hole.acked_entries_behind += run.last - std::max(reached, run.first - 1);
    reached = run.last;
  }
  if (hole.holes == 0) return std::nullopt;
  hole.inconsistent_ranges = std::ranges::any_of(
      acked, [&](const auto& range) { return range.through <= mark_delete || range.through < range.after; });
  return hole;
}

}  // namespace tidemark::detector
