// The admin API does not expose delivery times. The rule warns when a cursor with delayed messages has not advanced for
// 75% of the TTL, and becomes critical once such messages expire undelivered.
#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "detect/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detect::rules::delayed_outlives_ttl {
namespace {

constexpr Duration kReportLossFor{24LL * 3600000};

std::optional<history::Expiry::Loss> recent_loss(const CursorContext& c) {
  const auto loss = c.history.expiry ? c.history.expiry->loss() : std::nullopt;
  return loss && c.now - loss->at <= kReportLossFor.count() ? loss : std::nullopt;
}

// Returns since when the cursor has had a backlog without advancing. On a quiet topic, it stops before the backlog
// begins.
std::optional<TimeMs> waiting_since(const CursorContext& c) {
  const auto stopped_ms = c.history.frozen_since_ms;
  if (!c.position_fresh || stopped_ms == 0) return std::nullopt;
  if (c.history.backlog_at_stop != 0) return stopped_ms;
  return c.oldest ? std::optional(std::max(stopped_ms, c.oldest->at)) : std::nullopt;
}

void check_cursor(const CursorContext& c, std::chrono::seconds ttl, RuleOutput& out) {
  if (c.cursor.kind != model::CursorKind::kSubscription) return;
  const auto lost = recent_loss(c);
  const auto delayed = c.history.delayed_entries.value_or(0);
  const Duration waited{c.now - waiting_since(c).value_or(c.now)};
  if (!lost && (delayed == 0 || waited < Duration{ttl} * 3 / 4)) return;
  auto& finding = out.add_cursor(c.topic, c.cursor);
  if (lost) {
    finding.severity = model::Severity::kCritical;
    finding.since_ms = lost->at;
    finding.summary = counted(lost->messages, "delayed message") + " expired before delivery.";
  } else {
    finding.since_ms = c.now - waited.count();
    finding.summary = fmt::format("{} may expire before delivery. The backlog is at least {} old, and the TTL is {}.",
                                  counted(delayed, "delayed message"), format_duration(waited), format_duration(ttl));
  }
  finding.evidence = {{"expired_undelivered", lost ? lost->messages : 0},
                      {"delayed", delayed},
                      {"position_unchanged_since_ms", c.history.frozen_since_ms},
                      {"ttl_seconds", ttl.count()}};
}

void check(const TopicContext& c, RuleOutput& out) {
  // Only cursors with a TTL have an expiry history. Testing for it is faster than resolving the policy.
  if (std::ranges::none_of(c.cursors, [](const auto& cursor) { return cursor.history.expiry.has_value(); })) return;
  const auto ttl = model::ttl_seconds_of(c.snapshot, c.topic).value.value_or(0);
  if (c.topic.system || ttl == 0) return;
  for (const auto& cursor : c.cursors) check_cursor(cursor, std::chrono::seconds{ttl}, out);
}

}  // namespace

extern constexpr Rule kRule{
    .name = "delayed_outlives_ttl",
    .level = model::Level::kSubscription,
    .severity = model::Severity::kWarning,
    .inputs = kTopicStats | kInternalStats | kPolicies,
    .description = "Delayed messages are about to expire, or have expired, before delivery.",
    .remedy = "Raise the TTL above the longest delivery delay.",
    .check_topic = check,
};

}  // namespace tidemark::detect::rules::delayed_outlives_ttl
