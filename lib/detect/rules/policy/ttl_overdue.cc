// Brokers apply the message TTL to loaded topics every few minutes. They skip a subscription with connected consumers
// and a small backlog until its messages reach 1.5 times the TTL.
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/units.h"
#include "detect/cursor/message_age.h"
#include "detect/rules/rule.h"
#include "model/policies.h"

namespace tidemark::detect::rules::ttl_overdue {
namespace {

// Returns the latest time at which the broker had expired none of the subscription's messages for a whole expiry check
// interval. Returns nullopt if that is unknown. Messages may have expired since then.
std::optional<TimeMs> nothing_expired_until(const CursorContext& c) {
  const auto& expiry = c.history.expiry;
  if (c.topic.loaded == model::Loaded::kNo || !expiry || expiry->at_ms() == 0) return std::nullopt;
  if (c.now - expiry->at_ms() > (c.topic.refresh_interval + 2 * c.snapshot.interval).count()) return std::nullopt;
  const auto until = expiry->nothing_expired_ms(model::expiry_check(c.snapshot.defaults));
  if (until == 0) return std::nullopt;
  return until;
}

void check_cursor(const CursorContext& c, const history::TopicHistory& topic_history, std::chrono::seconds ttl,
                  RuleOutput& out) {
  if (c.cursor.kind != model::CursorKind::kSubscription) return;
  const auto unchanged_until = nothing_expired_until(c);
  const auto oldest = unchanged_until ? oldest_unacknowledged(c, topic_history) : std::nullopt;
  if (!oldest) return;
  const auto until = std::min(*unchanged_until, oldest->seen_ms);
  const Duration allowed = ttl + expiry_grace(c, ttl, until) + model::expiry_check(c.snapshot.defaults);
  if (until - oldest->at <= allowed.count()) return;
  auto& finding = out.add_cursor(c.topic, c.cursor);
  finding.since_ms = oldest->at + allowed.count();
  finding.summary =
      fmt::format("The oldest unacknowledged message is at least {} old and has not expired, although the TTL is {}.",
                  format_duration(Duration{oldest->seen_ms - oldest->at}), format_duration(ttl));
  finding.evidence = {{"oldest_ms", oldest->at},
                      {"oldest_source", std::string(oldest->source)},
                      {"ttl_seconds", ttl.count()},
                      {"expired", c.history.expiry->expired()},
                      {"expired_unchanged_since_ms", c.history.expiry->unchanged_since_ms()},
                      {"connected", !c.consumerless()}};
}

void check(const TopicContext& c, RuleOutput& out) {
  // Only cursors with a TTL have an expiry history. Testing for it is faster than resolving the policy.
  if (std::ranges::none_of(c.cursors, [](const auto& cursor) { return cursor.history.expiry.has_value(); })) return;
  const auto ttl = model::ttl_seconds_of(c.snapshot, c.topic).value.value_or(0);
  if (c.topic.system || ttl == 0) return;
  for (const auto& cursor : c.cursors) check_cursor(cursor, c.history.topic_level, std::chrono::seconds{ttl}, out);
}

}  // namespace

extern constexpr Rule kRule{
    .name = "ttl_overdue",
    .level = model::Level::kSubscription,
    .severity = model::Severity::kWarning,
    .inputs = kTopicStats | kInternalStats | kInternalInfo | kPolicies | kBrokerConfiguration,
    .description = "Messages are older than their TTL, but the broker is not expiring them.",
    .remedy = "Check the broker log for expiry errors and check the producers' clocks.",
    .check_topic = check,
};

}  // namespace tidemark::detect::rules::ttl_overdue
