#include "model/ledgers.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace tidemark::model {
namespace {

// Counts the entries between two positions. `from` must be in an earlier ledger than `to`.
std::int64_t entries_across_ledgers(const Ledgers& ledgers, const Position& from, bool from_was_at_end,
                                    const Position& to) {
  std::int64_t sum = to.entry_id + 1;
  const auto* first = ledgers.find(from.ledger_id);
  if (first != nullptr && first->entries) {
    sum += std::max<std::int64_t>(0, *first->entries - 1 - from.entry_id);
  } else if (!from_was_at_end) {
    sum += 1;  // the length of `from`'s ledger is unknown, but at least one entry followed `from`
  }
  return sum + (ledgers.sums_from(from.ledger_id + 1).entries - ledgers.sums_from(to.ledger_id).entries);
}

}  // namespace

Ledgers::Ledgers(std::vector<Ledger> list, std::optional<LedgerSums> omitted)
    : list_(std::move(list)), omitted_(omitted) {
  const auto limit = (std::int64_t{1} << 62) / static_cast<std::int64_t>(std::max<std::size_t>(1, list_.size()));
  const auto bound = [limit](std::optional<std::int64_t>& value) {
    if (value) value = std::clamp<std::int64_t>(*value, 0, limit);
  };
  if (!std::ranges::is_sorted(list_, {}, &Ledger::id)) std::ranges::sort(list_, {}, &Ledger::id);
  sums_.reserve(list_.size());
  for (auto ledger = list_.rbegin(); ledger != list_.rend(); ++ledger) {
    bound(ledger->entries);
    bound(ledger->bytes);
    const LedgerSums newer = sums_.empty() ? LedgerSums{} : sums_.back();
    const auto bytes = ledger->entries == 0 ? 0 : ledger->bytes.value_or(0);
    sums_.push_back({newer.entries + ledger->entries.value_or(0), newer.bytes + bytes,
                     newer.offloaded_bytes + (ledger->offloaded ? bytes : 0),
                     newer.known && ledger->entries && ledger->bytes});
  }
}

LedgerSums Ledgers::sums() const {
  const LedgerSums listed = sums_.empty() ? LedgerSums{} : sums_.back();
  if (!omitted_) return listed;
  return {listed.entries + omitted_->entries, listed.bytes + omitted_->bytes,
          listed.offloaded_bytes + omitted_->offloaded_bytes, listed.known && omitted_->known};
}

std::optional<LedgerSums> omit_old_ledgers(std::vector<Ledger>& list, std::int64_t first_needed_id) {
  if (list.empty()) return std::nullopt;
  const std::int64_t first_kept_id = std::min(first_needed_id, list.back().id);
  const auto first_kept = std::ranges::lower_bound(list, first_kept_id, {}, &Ledger::id);
  if (first_kept - list.begin() <= 1) return std::nullopt;
  const auto omitted_end = std::prev(first_kept);
  // Subtracting keeps the limits of the whole list, so that the two parts cannot overflow when they are added.
  const Ledgers whole(list);
  const LedgerSums all = whole.sums();
  const LedgerSums kept = whole.sums_from(omitted_end->id);
  const bool known = std::all_of(list.begin(), omitted_end, [](const Ledger& one) { return one.entries && one.bytes; });
  list.erase(list.begin(), omitted_end);
  return LedgerSums{all.entries - kept.entries, all.bytes - kept.bytes, all.offloaded_bytes - kept.offloaded_bytes,
                    known};
}

std::span<const Ledger> Ledgers::starting_at(std::int64_t id) const {
  return {std::ranges::lower_bound(list_, id, {}, &Ledger::id), list_.end()};
}

LedgerSums Ledgers::sums_from(std::int64_t id) const {
  const auto count = starting_at(id).size();
  return count == 0 ? LedgerSums{} : sums_[count - 1];
}

const Ledger* Ledgers::find(std::int64_t id) const {
  const auto rest = starting_at(id);
  return !rest.empty() && rest.front().id == id ? rest.data() : nullptr;
}

Position Ledgers::normalise(const Position& position) const {
  auto result = position;
  auto next = std::ranges::upper_bound(list_, result.ledger_id, {}, &Ledger::id);
  const bool listed = next != list_.begin() && std::prev(next)->id == result.ledger_id;
  const auto* current_ledger = listed ? &*std::prev(next) : nullptr;
  // Skip the fully consumed ledger and any empty ledgers after it.
  while (next != list_.end() &&
         (current_ledger == nullptr || (current_ledger->entries && result.entry_id + 1 >= *current_ledger->entries))) {
    current_ledger = &*next++;
    result = {current_ledger->id, -1};
  }
  return result;
}

const Ledger* Ledgers::ledger_of_next_entry(const Position& position) const {
  const auto from = normalise(position);
  const auto* ledger = find(from.ledger_id);
  return ledger != nullptr && ledger->entries > from.entry_id + 1 ? ledger : nullptr;
}

std::int64_t entries_between(const Ledgers& ledgers, const Position& from, bool from_was_at_end, const Position& to) {
  if (from.ledger_id == to.ledger_id) return to.entry_id - from.entry_id;
  if (from.ledger_id < to.ledger_id) return entries_across_ledgers(ledgers, from, from_was_at_end, to);
  return -entries_across_ledgers(ledgers, to, at_end_of_ledger(ledgers, to), from);
}

bool at_end_of_ledger(const Ledgers& ledgers, const Position& position) {
  const auto* current_ledger = ledgers.find(position.ledger_id);
  return current_ledger == nullptr || (current_ledger->entries && position.entry_id + 1 >= *current_ledger->entries);
}

}  // namespace tidemark::model
