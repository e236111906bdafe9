#include "pulsar/retention/pins.h"

#include <algorithm>

namespace tidemark::retention {

Pin measure_pinned(const model::Ledgers& ledgers, const model::Position& mark_delete) {
  const bool known = ledgers.sums_from(ledgers.normalise(mark_delete).ledger_id).known;
  return known ? pinned_at_least(ledgers, mark_delete) : Pin{};
}

Pin pinned_at_least(const model::Ledgers& ledgers, const model::Position& mark_delete) {
  const auto from = ledgers.normalise(mark_delete);
  const auto sums = ledgers.sums_from(from.ledger_id);
  const auto* own = ledgers.find(from.ledger_id);
  if (own == nullptr || own->entries <= 0 || !own->bytes) return {sums.entries, sums.bytes, sums.offloaded_bytes};
  const auto passed = std::clamp<std::int64_t>(from.entry_id + 1, 0, *own->entries);
  const auto bytes = passed == *own->entries ? *own->bytes : *own->bytes / *own->entries * passed;
  return {sums.entries - passed, sums.bytes - bytes, sums.offloaded_bytes - (own->offloaded ? bytes : 0)};
}

std::optional<bool> pins_entries(const model::Ledgers& ledgers, const model::Position& mark_delete) {
  const auto from = ledgers.normalise(mark_delete);
  bool unknown = false;
  for (const auto& ledger : ledgers.starting_at(from.ledger_id)) {
    const auto passed = ledger.id == from.ledger_id ? from.entry_id + 1 : 0;
    if (!ledger.entries) {
      unknown = true;
    } else if (*ledger.entries > passed) {
      return true;
    }
  }
  if (unknown) return std::nullopt;
  return false;
}

}  // namespace tidemark::retention
