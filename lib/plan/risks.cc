#include "plan/risks.h"

#include <fmt/format.h>

#include <algorithm>

#include "history/cursor/observation.h"
#include "model/policies.h"

namespace tidemark::plan {

std::string waived_protection_risk(model::Protection protection) {
  return fmt::format("Included on request, although {}.", descriptor_of(protection).reason);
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
  const auto* ledger = topic.ledgers.find(cursor.mark_delete->ledger_id);
  if (ledger == nullptr || !ledger->closed_ms) return true;
  const auto age_at_close = std::chrono::floor<std::chrono::minutes>(Duration{*ledger->closed_ms - *cursor.created_ms});
  return age_at_close <= model::max_ledger_open_time(snapshot.defaults);
}

}  // namespace tidemark::plan
