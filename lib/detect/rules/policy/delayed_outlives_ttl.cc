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

bool is_close_to_ttl(std::chrono::seconds ttl, const CursorContext& c) {
  const auto since = c.history.frozen_since_ms;
  return c.position_fresh && since != 0 && c.history.delayed_entries.value_or(0) > 0 &&
         c.now - since >= Duration{ttl}.count() * 3 / 4;
}

void check_cursor(const CursorContext& c, std::chrono::seconds ttl, RuleOutput& out) {
  if (c.cursor.kind != model::CursorKind::kSubscription) return;
  const auto lost = recent_loss(c);
  if (!lost && !is_close_to_ttl(ttl, c)) return;
  const auto delayed = c.history.delayed_entries.value_or(0);
  auto& finding = out.add_cursor(c.topic, c.cursor);
  if (lost) {
    finding.severity = model::Severity::kCritical;
    finding.since_ms = lost->at;
    finding.summary = counted(lost->messages, "delayed message") + " expired before delivery.";
  } else {
    finding.since_ms = c.history.frozen_since_ms;
    finding.summary =
        fmt::format("{} may expire before delivery. The oldest has waited at least {}, and the TTL is {}.",
                    counted(delayed, "delayed message"), format_duration(Duration{c.now - c.history.frozen_since_ms}),
                    format_duration(ttl));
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
