// Messages that are beyond their TTL and still there, while the broker expires nothing. It looks at loaded topics every
// few minutes, and leaves a subscription alone whose consumers are connected and have little to do until half the TTL
// more has gone by.
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/units.h"
#include "detect/cursor/message_age.h"
#include "detect/rules/rules.h"
#include "model/policies.h"

namespace tidemark::detect::rules {
namespace {

// Until when the counter of expired messages is known to stand while the broker looks: the last look, where it stood
// over a whole check; as long as a new load has not shown that yet, the end of the one before. Empty where it does not
// stand. Never now: what was not overdue when we looked may have expired in time since.
std::optional<TimeMs> nothing_expired_until(const CursorContext& c) {
  const auto& expiry = c.history.expiry;
  if (c.topic.loaded == model::Loaded::kNo || !expiry || expiry->at_ms() == 0) return std::nullopt;
  if (c.now - expiry->at_ms() > (c.topic.refresh_interval + 2 * c.snapshot.interval).count()) return std::nullopt;
  const auto until = expiry->nothing_expired_ms(model::expiry_check(c.snapshot.defaults));
  if (until == 0) return std::nullopt;
  return until;
}

void evaluate(const CursorContext& c, const history::TopicHistory& past, std::chrono::seconds ttl, Findings& out) {
  if (c.cursor.kind != model::CursorKind::kSubscription) return;
  const auto stands_until = nothing_expired_until(c);
  const auto oldest = stands_until ? oldest_unacknowledged(c, past) : std::nullopt;
  if (!oldest) return;
  const auto until = std::min(*stands_until, oldest->seen_ms);
  const Duration allowed = ttl + expiry_grace(c, ttl, until) + model::expiry_check(c.snapshot.defaults);
  if (until - oldest->at <= allowed.count()) return;
  auto finding = cursor_finding(model::Rule::kTtlOverdue, c.topic, c.cursor);
  finding.since_ms = oldest->at + allowed.count();
  finding.summary = fmt::format("messages are older than {}, the TTL is {}, and nothing expires",
                                format_duration(Duration{oldest->seen_ms - oldest->at}), format_duration(ttl));
  finding.evidence = {{"oldest_ms", oldest->at},
                      {"oldest_source", std::string(oldest->source)},
                      {"ttl_seconds", ttl.count()},
                      {"expired", c.history.expiry->expired()},
                      {"expired_stands_since_ms", c.history.expiry->unchanged_since_ms()},
                      {"connected", !c.consumerless()}};
  out.push_back(std::move(finding));
}

}  // namespace

void ttl_overdue(const TopicContext& c, Findings& out) {
  const auto ttl = model::ttl_seconds_of(c.snapshot, c.topic).value.value_or(0);
  if (c.topic.system || ttl == 0) return;
  for (const auto& cursor : c.cases) evaluate(cursor, c.past.whole, std::chrono::seconds{ttl}, out);
}

}  // namespace tidemark::detect::rules
