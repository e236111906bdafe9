#include <fmt/format.h>

#include "base/units.h"
#include "detector/cursor/expiration.h"
#include "detector/cursor/job_schedule.h"
#include "detector/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detector::rules::expiration_at_risk {
namespace {

// Brokers expire subscriptions only on loaded topics, and never expire replicated subscriptions.
bool can_expire(const TopicContext& c, const CursorContext& context) {
  return c.topic.loaded == model::Loaded::kYes && context.cursor.kind == model::CursorKind::kSubscription &&
         !context.cursor.replicated;
}

ConsumerAbsence measure_consumer_absence(const CursorContext& context) {
  ConsumerAbsence absence;
  if (context.inactivity.since_ms) absence.present = Duration{context.now - *context.inactivity.since_ms};
  absence.longest = context.history.pauses.longest();
  return absence;
}

void check(const TopicContext& c, RuleOutput& out) {
  const auto expiration = model::effective_expiration_minutes(c.snapshot, c.topic);
  if (expiration.value.value_or(0) <= 0) return;
  const std::chrono::minutes limit{*expiration.value};
  for (const auto& context : c.cursors) {
    if (!can_expire(c, context) || !context.is_known_to_have_no_consumer() || context.has_backlog() != true) continue;
    const auto absence = measure_consumer_absence(context);
    if (!may_expire_before_return(absence, limit)) continue;
    auto& finding = out.add_cursor(c.topic, context.cursor);
    finding.since_ms = context.inactivity.since_ms;
    const auto latest = max_expected_absence(*absence.longest);
    finding.summary =
        fmt::format("The consumer's longest pause was {} ({} with a 50% margin). The subscription expires after {}.",
                    format_duration(*absence.longest), format_duration(latest), format_duration(limit));
    finding.details = {{"longest_pause_seconds", absence.longest->count() / 1000},
                       {"latest_return_seconds", latest.count() / 1000},
                       {"expiration_minutes", *expiration.value},
                       {"expiration_source", std::string(model::name_of(expiration.source))},
                       {"expires_ms", *context.inactivity.since_ms + Duration{limit}.count()}};
  }
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kExpirationAtRisk,
    .level = model::Level::kSubscription,
    .severity = model::Severity::kWarning,
    .reads_internal_stats = true,
    .description = "A periodically used subscription may expire, with its backlog, before its consumer returns.",
    .needs = "Two observed pauses of the consumer.",
    .remedy = "Raise the subscription expiration time above 1.5 times the consumer's longest pause.",
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::expiration_at_risk
