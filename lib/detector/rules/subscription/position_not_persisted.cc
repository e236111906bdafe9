#include <fmt/format.h>

#include "base/units.h"
#include "detector/rules/rule.h"
#include "pulsar/retention/pins.h"

namespace tidemark::detector::rules::position_not_persisted {
namespace {

void check(const TopicContext& c, RuleOutput& out) {
  for (const auto& context : c.cursors) {
    const auto from = context.history.cursor_ledger.outdated_persisted_position();
    if (!from || !context.position_fresh || context.cursor.cursor_state.empty()) continue;
    const auto entries = model::entries_between(c.topic.ledgers, *from, false, *context.cursor.mark_delete);
    auto& finding = out.add_cursor(c.topic, context.cursor);
    finding.summary =
        fmt::format("Cursor position is not being persisted (state {}). A broker restart would rewind it by {} to {}.",
                    context.cursor.cursor_state, counted(entries, "entry", "entries"), model::to_string(*from));
    finding.details = {{"stored_position", model::to_string(*from)},
                       {"mark_delete", model::to_string(*context.cursor.mark_delete)},
                       {"entries", entries},
                       {"cursor_state", context.cursor.cursor_state},
                       {"cursor_ledger", context.cursor.cursor_ledger}};
    const auto before = retention::measure_pinned(c.topic.ledgers, *from).bytes;
    if (before && context.pin.bytes) {
      finding.bytes = *before - *context.pin.bytes;
      finding.details.emplace_back("bytes", *finding.bytes);
    }
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kPositionNotPersisted,
    .level = model::Level::kCursor,
    .severity = model::Severity::kWarning,
    .reads_internal_stats = true,
    .description = "A cursor advances in memory, but the broker is not persisting its position.",
    .needs = "Two inspections of the topic.",
    .remedy = "Check the broker log for cursor ledger errors, and check that enough bookies are writable.",
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::position_not_persisted
