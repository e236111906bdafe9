#include <fmt/format.h>

#include "base/units.h"
#include "detector/rules/rule.h"

namespace tidemark::detector::rules::counter_mismatch {
namespace {

void check(const TopicContext& c, RuleOutput& out) {
  for (const auto& context : c.cursors) {
    if (context.cursor.kind == model::CursorKind::kReader || !context.backlog_fresh) continue;
    const auto reported = *context.cursor.backlog_entries;
    const auto off_by =
        context.history.backlog.counter.at == context.cursor.position_at_ms ? context.history.backlog.counter_error : 0;
    if (reported >= 0 && off_by == 0) continue;
    auto& finding = out.add_cursor(c.topic, context.cursor);
    finding.details = {{"backlog_entries", reported}};
    if (reported < 0) {
      finding.summary = fmt::format("Broker reports a negative backlog of {}.", counted(reported, "entry", "entries"));
    } else {
      finding.summary = fmt::format("Broker reports a backlog of {}, but the cursor position implies {}.",
                                    counted(reported, "entry", "entries"), reported - off_by);
      finding.details.emplace_back("entries_by_position", reported - off_by);
    }
    if (context.cursor.mark_delete)
      finding.details.emplace_back("mark_delete", model::to_string(*context.cursor.mark_delete));
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kCounterMismatch,
    .level = model::Level::kCursor,
    .severity = model::Severity::kInfo,
    .reads_internal_stats = true,
    .description = "The reported backlog is negative, or contradicts the cursor position in two consecutive polls.",
    .needs = "One poll for a negative backlog, otherwise two inspections of the topic.",
    .remedy = "Request a precise backlog in the topic stats, or unload the topic to reset the counter.",
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::counter_mismatch
