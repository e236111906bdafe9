// Reports a cursor that moved backward into a deleted ledger. Without a backward move, a mark-delete position in a
// deleted ledger is normal since Pulsar 3.0.
#include <fmt/format.h>

#include "detector/rules/rule.h"

namespace tidemark::detector::rules::dangling_position {
namespace {

void check(const TopicContext& c, RuleOutput& out) {
  const auto& ledgers = c.topic.ledgers;
  if (ledgers.empty() || ledgers.omitted()) return;
  for (const auto& context : c.cursors) {
    if (!context.history.position.backward_move.at || context.pins_now() != true) continue;
    const auto& position = *context.cursor.mark_delete;
    if (position.ledger_id >= ledgers.list().front().id) continue;
    auto& finding = out.add_cursor(c.topic, context.cursor);
    finding.since_ms = context.history.position.backward_move.at;
    finding.summary =
        fmt::format("Cursor moved back to {}, before the oldest remaining ledger {}, and pins the whole topic.",
                    model::to_string(position), ledgers.list().front().id);
    finding.details = {{"mark_delete", model::to_string(position)},
                       {"first_ledger_id", ledgers.list().front().id},
                       {"moved_back_ms", *context.history.position.backward_move.at}};
    finding.pinned_bytes = context.pin.bytes.value_or(0);
    finding.details.add_if_known("pinned_bytes", context.pin.bytes);
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kDanglingPosition,
    .level = model::Level::kCursor,
    .severity = model::Severity::kWarning,
    .reads_internal_stats = true,
    .description = "A cursor moved back to before the oldest remaining ledger and pins the whole topic.",
    .needs = "Two inspections of the topic.",
    .remedy = "Reset the cursor to a valid position, or remove the subscription if it is not needed.",
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::dangling_position
