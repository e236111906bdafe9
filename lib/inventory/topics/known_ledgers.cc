#include "inventory/topics/known_ledgers.h"

#include <algorithm>
#include <cassert>
#include <utility>
#include <vector>

namespace tidemark::inventory {
namespace {

// internalStats lists the open ledger with size 0, and its currentLedger fields include unconfirmed writes. Derive the
// size from the last confirmed entry and the total size instead. During a rollover the open ledger may not be listed
// yet.
void fill_open_ledger(std::vector<model::Ledger>& ledgers, const pulsar::InternalStats& internal) {
  if (ledgers.empty()) return;
  auto& last = ledgers.back();
  const auto& confirmed = internal.last_confirmed;
  if (confirmed && confirmed->ledger_id > last.id) return;
  const auto total = std::max<std::int64_t>(0, internal.total_bytes);
  std::int64_t closed = 0;
  for (std::size_t i = 0; i + 1 < ledgers.size(); ++i) {
    closed = std::clamp<std::int64_t>(closed + ledgers[i].bytes.value_or(0), 0, total);
  }
  last.entries = confirmed && confirmed->ledger_id == last.id ? confirmed->entry_id + 1 : 0;
  last.bytes = total - closed;
}

}  // namespace

model::Ledgers known_ledgers(const TopicCacheEntry& entry, const TopicResponses& responses, model::Loaded loaded) {
  const auto* info = responses.info;
  const auto* internal = responses.internal;
  // An internal-info response older than internalStats may lack recently created ledgers.
  const bool unloaded_since =
      loaded == model::Loaded::kNo && info != nullptr && entry.info.at_ms >= entry.internal.at_ms;
  if (internal == nullptr || unloaded_since) {
    auto ledgers = info != nullptr ? info->ledgers : std::vector<model::Ledger>{};
    // The metadata store has no size for the last ledger. Use the size seen when the topic was last loaded.
    if (ledgers.empty() || ledgers.back().entries) return model::Ledgers(std::move(ledgers));
    const auto id = ledgers.back().id;
    if (internal != nullptr && !internal->ledgers.empty() && internal->ledgers.back().id == id) {
      auto known = internal->ledgers;
      fill_open_ledger(known, *internal);
      ledgers.back() = known.back();
    } else if (internal == nullptr && responses.restored != nullptr && responses.restored->last_ledger &&
               responses.restored->last_ledger->id == id) {
      ledgers.back() = *responses.restored->last_ledger;
    }
    return model::Ledgers(std::move(ledgers));
  }
  auto ledgers = internal->ledgers;
  assert(std::ranges::is_sorted(ledgers, {}, &model::Ledger::id));
  fill_open_ledger(ledgers, *internal);
  if (info != nullptr) {
    assert(std::ranges::is_sorted(info->ledgers, {}, &model::Ledger::id));
    auto ledger = ledgers.begin();
    for (const auto& stored : info->ledgers) {
      while (ledger != ledgers.end() && ledger->id < stored.id) ++ledger;
      if (ledger != ledgers.end() && ledger->id == stored.id) ledger->closed_ms = stored.closed_ms;
    }
  }
  return model::Ledgers(std::move(ledgers));
}

}  // namespace tidemark::inventory
