#include "cleanup/risks.h"

#include <algorithm>
#include <utility>

#include "detect/naming/generated.h"
#include "history/cursor/advance_cause.h"

namespace tidemark::cleanup {

bool DisposableNames::contains(const model::CursorVerdict& verdict) {
  constexpr std::size_t kMinValues = 3;
  // The configuration can declare a name as chosen by a person, and a function keeps its name when it restarts.
  if (verdict.origin == model::Origin::kNamed || !model::function_namespace(verdict.cursor).empty()) return false;
  const auto name = detect::find_generated(verdict.cursor);
  if (name.single_use.empty()) return false;
  const auto [values, is_new] = by_namespace_.try_emplace(std::string(model::namespace_of(verdict.topic)));
  results::CursorReader cursors(evaluation_, {.ns = values->first});
  while (const auto* cursor = is_new ? cursors.next() : nullptr) {
    if (cursor->kind != model::CursorKind::kSubscription) continue;
    auto other = detect::find_generated(cursor->cursor);
    if (!other.single_use.empty()) values->second[other.group].insert(std::move(other.single_use));
  }
  return values->second[name.group].size() >= kMinValues;
}

bool may_never_have_acknowledged(const model::Snapshot& snapshot, const model::TopicView& topic,
                                 const model::CursorView& cursor) {
  if (topic.scalable) return std::ranges::none_of(cursor.segments, &model::SegmentCursor::had_consumer);
  if (cursor.acked_ranges > 0) return false;
  if (cursor.mark_delete_advanced_ms) return history::last_advance_was_expiry(cursor);
  // A topic load resets the time of the last advance, so look at the position instead. If it is inside a ledger that
  // was opened after the cursor was created, the cursor must have advanced. Pulsar reports only the close time, and a
  // ledger is opened at most managedLedgerMaxLedgerRolloverTimeMinutes before that.
  if (!cursor.mark_delete || cursor.mark_delete->entry_id < 0 || !cursor.created_ms) return true;
  constexpr std::int64_t kDefaultRolloverMinutes = 240;
  const auto* ledger = topic.ledgers.find(cursor.mark_delete->ledger_id);
  if (ledger == nullptr || !ledger->closed_ms) return true;
  return (*ledger->closed_ms - *cursor.created_ms) / 60000 <=
         snapshot.defaults.max_rollover_minutes.value_or(kDefaultRolloverMinutes);
}

}  // namespace tidemark::cleanup
