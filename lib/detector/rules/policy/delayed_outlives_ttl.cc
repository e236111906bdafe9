// Reports delayed messages that may expire before they are due. The admin API does not expose delivery times, so the
// rule warns when a cursor with delayed messages has not advanced for 75% of the TTL. The finding becomes critical once
// such messages expire undelivered.
#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "detector/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detector::rules::delayed_outlives_ttl {
namespace {

constexpr Duration kReportLossFor{24LL * 3600000};

using DelayedMessageCounts = history::RuleMemory::DelayedOutlivesTtl;

std::int64_t recently_lost_messages(const DelayedMessageCounts& own, TimeMs now) {
  return is_at_or_before(now, own.lost_ms + kReportLossFor) ? own.lost : 0;
}

// Returns how many of the `expired` messages are certain to have been delayed messages that were never delivered.
std::int64_t count_expired_undelivered(const DelayedMessageCounts& before, const DelayedMessageCounts& now,
                                       std::int64_t expired) {
  if (!now.dispatched || now.dispatched != before.dispatched) return 0;
  if (before.delayed - now.delayed == expired) return expired;
  return before.not_delayed == 0 ? std::min(expired, before.delayed) : 0;
}

void update_cursor(const CursorContext& c, history::RuleMemory& memory) {
  auto& own = memory.delayed_outlives_ttl;
  const auto& cursor = c.cursor;
  if (!c.history.backlog.has_ttl || !is_newer(cursor.stats_at_ms, own.expired.read_ms)) return;
  const auto before = own;
  const auto expired = own.expired.read_increase(c.topic, cursor).value_or(0);
  // The subscription type is "None" until a consumer connects. Until then, the broker reports 0 delayed messages even
  // if there are some.
  const bool is_reliable =
      cursor.delayed_entries && cursor.type != "None" && cursor.backlog_at_ms == cursor.stats_at_ms;
  own.dispatched = is_reliable ? cursor.messages_out : std::nullopt;
  own.delayed = cursor.delayed_entries.value_or(0);
  own.not_delayed = std::max<std::int64_t>(0, cursor.backlog_entries.value_or(0) - own.delayed);
  if (const auto lost = count_expired_undelivered(before, own, expired); lost > 0) {
    own.lost = lost + recently_lost_messages(before, *cursor.stats_at_ms);
    own.lost_ms = cursor.stats_at_ms;
  }
}

// Returns since when the cursor has had a backlog without advancing. On a quiet topic, the backlog can be much newer
// than the last advance.
OptionalTime waiting_since(const CursorContext& c) {
  const auto stopped_ms = c.history.position.unchanged_since_ms;
  if (!c.position_fresh) return std::nullopt;
  if (c.history.backlog.entries_at_last_move != 0) return stopped_ms;
  return not_before(stopped_ms, c.backlog_since_ms().or_else(c.now));
}

void check_cursor(const CursorContext& c, std::chrono::seconds ttl, RuleOutput& out) {
  if (c.cursor.kind != model::CursorKind::kSubscription) return;
  const auto& own = c.history.rules.delayed_outlives_ttl;
  const auto lost = recently_lost_messages(own, c.now);
  const auto delayed = c.history.backlog.delayed.value_or(0);
  const Duration waited{c.now - waiting_since(c).value_or(c.now)};
  if (lost == 0 && (delayed == 0 || waited < Duration{ttl} * 3 / 4)) return;
  auto& finding = out.add_cursor(c.topic, c.cursor);
  if (lost > 0) {
    finding.severity = model::Severity::kCritical;
    finding.since_ms = own.lost_ms;
    finding.summary = counted(lost, "delayed message") + " expired before delivery.";
  } else {
    finding.since_ms = c.now - waited.count();
    finding.summary = fmt::format("{} may expire before delivery. The backlog is at least {} old, and the TTL is {}.",
                                  counted(delayed, "delayed message"), format_duration(waited), format_duration(ttl));
  }
  finding.rule_values = model::RuleValues{.ttl = ttl};
  finding.details = {{"expired_undelivered", lost}, {"delayed", delayed}, {"ttl_seconds", ttl.count()}};
  finding.details.add_if_known("position_unchanged_since_ms", c.history.position.unchanged_since_ms);
}

void check(const TopicContext& c, RuleOutput& out) {
  // Skip topics without a TTL by checking the cached flag, which is faster than looking up the effective policy.
  if (std::ranges::none_of(c.cursors, [](const auto& cursor) { return cursor.history.backlog.has_ttl; })) return;
  const auto ttl = model::effective_ttl_seconds(c.snapshot, c.topic).value.value_or(0);
  if (c.topic.system || ttl == 0) return;
  for (const auto& cursor : c.cursors) check_cursor(cursor, std::chrono::seconds{ttl}, out);
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kDelayedOutlivesTtl,
    .level = model::Level::kSubscription,
    .severity = model::Severity::kWarning,
    .reads_internal_stats = true,
    .description = "Delayed messages are about to expire, or have expired, before delivery.",
    .needs =
        "The rule warns once a backlog with delayed messages has not advanced for three quarters of the TTL. Detecting "
        "a loss needs two inspections of the topic.",
    .remedy = "Raise the TTL above the longest delivery delay.",
    .update_cursor = update_cursor,
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::delayed_outlives_ttl
