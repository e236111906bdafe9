// Reports messages that have outlived their TTL. Brokers apply the TTL to loaded topics every few minutes. They skip a
// subscription with connected consumers and a small backlog until its messages reach 1.5 times the TTL.
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/units.h"
#include "detector/cursor/message_age.h"
#include "detector/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detector::rules::ttl_overdue {
namespace {

void update_cursor(const CursorContext& c, history::RuleMemory& memory) {
  auto& own = memory.ttl_overdue;
  const auto at = c.cursor.stats_at_ms;
  if (!c.history.backlog.has_ttl) {
    own = {};
  } else if (is_newer(at, own.expired.read_ms)) {
    if (own.expired.read_increase(c.topic, c.cursor) != 0) own.unchanged_since_ms = at;
    if (own.expired.total > 0) own.nothing_expired_ms = {};
    if (is_at_or_before(own.unchanged_since_ms + model::expiry_check_interval(c.snapshot.defaults), at))
      own.nothing_expired_ms = at;
  }
}

void check_cursor(const CursorContext& c, const history::TopicHistory& topic_history, std::chrono::seconds ttl,
                  RuleOutput& out) {
  const auto& own = c.history.rules.ttl_overdue;
  // Nothing expires on an unloaded topic, so what was overdue before the unload still is.
  const bool is_current = c.is_unloaded() || is_at_or_before(c.now, own.expired.read_ms + c.topic.refresh_interval +
                                                                        2 * c.snapshot.interval);
  if (!c.is_subscription() || !is_current || !own.nothing_expired_ms) return;
  const auto oldest = oldest_unacknowledged(c, topic_history);
  if (!oldest) return;
  const auto until = std::min(*own.nothing_expired_ms, oldest->seen_ms);
  const Duration allowed = max_unexpired_age(c, ttl, until);
  if (until - oldest->published_ms <= allowed.count()) return;
  auto& finding = out.add_cursor(c.topic, c.cursor);
  finding.since_ms = oldest->published_ms + allowed.count();
  finding.summary =
      fmt::format("The oldest unacknowledged message is at least {} old and has not expired, although the TTL is {}.",
                  format_duration(Duration{oldest->seen_ms - oldest->published_ms}), format_duration(ttl));
  finding.details = {{"oldest_ms", oldest->published_ms},
                     {"oldest_source", std::string(oldest->source)},
                     {"ttl_seconds", ttl.count()},
                     {"expired", own.expired.total},
                     {"expired_unchanged_since_ms", own.unchanged_since_ms.value_or(until)},
                     {"connected", !c.is_known_to_have_no_consumer()}};
}

void check(const TopicContext& c, RuleOutput& out) {
  // Skip topics without a TTL by checking the cached flag, which is faster than looking up the effective policy.
  if (std::ranges::none_of(c.cursors, [](const auto& cursor) { return cursor.history.backlog.has_ttl; })) return;
  const auto ttl = model::effective_ttl_seconds(c.snapshot, c.topic).value.value_or(0);
  if (c.topic.system || ttl == 0) return;
  for (const auto& cursor : c.cursors) check_cursor(cursor, c.history.topic_level, std::chrono::seconds{ttl}, out);
}

}  // namespace

extern constexpr Rule kRule{
    .id = model::RuleId::kTtlOverdue,
    .level = model::Level::kSubscription,
    .severity = model::Severity::kWarning,
    .reads_internal_stats = true,
    .description = "Messages are older than their TTL, but the broker is not expiring them.",
    .needs = "Two inspections of the topic, with one of the broker's expiry checks between them.",
    .remedy = "Check the broker log for expiry errors and check the producers' clocks.",
    .update_cursor = update_cursor,
    .check_topic = check,
};

}  // namespace tidemark::detector::rules::ttl_overdue
