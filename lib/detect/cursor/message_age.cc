#include "detect/cursor/message_age.h"

#include <algorithm>

#include "model/policies.h"

namespace tidemark::detect {
namespace {

// Returns the latest time at which the position is known to be valid. A position read after the topic was unloaded is
// still valid now.
TimeMs position_valid_ms(const CursorContext& c) {
  if (c.topic.scalable) return c.cursor.backlog_at_ms;
  const bool frozen = c.topic.loaded == model::Loaded::kNo && c.topic.read_since_absent;
  return frozen ? c.now : c.cursor.position_at_ms;
}

// Returns the publish time of the oldest backlog message as reported by the broker. Returns nullopt if there is no
// report or the cursor may have moved since.
std::optional<Oldest> by_broker(const CursorContext& c) {
  const auto reported = c.history.expiry ? c.history.expiry->oldest() : std::nullopt;
  if (!reported) return std::nullopt;
  const auto frozen = c.history.frozen_since_ms;
  const bool same_position = c.position_fresh && frozen != 0 && frozen <= reported->at;
  if (!same_position && reported->at != c.now) return std::nullopt;
  return Oldest{reported->publish_ms, "earliestMsgPublishTimeInBacklog",
                same_position ? position_valid_ms(c) : reported->at};
}

// Returns the time of the earliest sample that shows a backlog above `error` at the cursor's current position.
std::optional<TimeMs> first_seen_ms(const CursorContext& c, const history::SampleWindow& samples, std::int64_t error) {
  const auto frozen = c.frozen_since();
  std::optional<TimeMs> first;
  for (auto sample = samples.newest(); frozen && sample && sample->at >= *frozen && sample->value > error;
       sample = samples.before(sample->at - 1))
    first = sample->at;
  return first;
}

// Returns an upper bound on when the last consumer disconnected, or nullopt if no consumer was ever seen.
std::optional<TimeMs> last_disconnect_ms(const history::CursorHistory& history) {
  const auto seen = history.consumer_seen_ms;
  const auto& last = history.activity;
  return seen && last && last->earliest == *seen ? last->latest : seen;
}

}  // namespace

std::optional<Oldest> closed_by(const model::TopicView& topic, const history::TopicHistory& topic_history,
                                const model::Ledger& ledger) {
  if (ledger.id == topic.ledgers.list().back().id) return std::nullopt;
  if (ledger.closed_ms) return Oldest{*ledger.closed_ms, "ledger close time"};
  const auto seen = topic_history.closed_ms(ledger.id);
  return seen ? std::optional(Oldest{*seen, history::kObserved}) : std::nullopt;
}

std::optional<Oldest> oldest_unacknowledged(const CursorContext& c, const history::TopicHistory& topic_history) {
  if (c.has_backlog() != true) return std::nullopt;
  if (const auto reported = by_broker(c)) return reported;
  if (!c.position_fresh) return std::nullopt;
  // The oldest backlog entry was published before its ledger was closed.
  const auto* ledger = c.topic.ledgers.find(c.topic.ledgers.normalise(*c.cursor.mark_delete).ledger_id);
  auto closed = ledger != nullptr ? closed_by(c.topic, topic_history, *ledger) : std::nullopt;
  if (closed) closed->seen_ms = position_valid_ms(c);
  return closed;
}

std::optional<Oldest> earliest_sign_of_backlog(const CursorContext& c, const history::TopicHistory& topic_history) {
  auto oldest = oldest_unacknowledged(c, topic_history);
  if (!c.pins_fresh || c.pins != true) return oldest;
  const auto not_after = [&](std::optional<TimeMs> at, std::string_view source) {
    if (at && (!oldest || *at < oldest->at)) oldest = Oldest{*at, source, position_valid_ms(c)};
  };
  not_after(first_seen_ms(c, c.history.pinned_bytes, 0), history::kObserved);
  for (const auto& own : c.cursor.segments) {
    if (own.backlog_entries > 0 && own.published_by_ms != 0) not_after(own.published_by_ms, "segment seal time");
  }
  if (!c.position_fresh) return oldest;
  const bool unloaded = c.topic.loaded == model::Loaded::kNo;
  // Pulsar 2.x reports no close times, but every ledger except the last was closed when the last one was created.
  if (c.topic.ledgers.normalise(*c.cursor.mark_delete).ledger_id < c.topic.ledgers.list().back().id)
    not_after(unloaded ? c.topic.modified_ms : c.topic.last_ledger_created_ms, "last ledger change");
  not_after(history::backlog_start(c.topic, c.cursor).latest,
            unloaded ? "modificationDate" : "earliestMsgPublishTimeInBacklog");
  not_after(first_seen_ms(c, c.history.backlog, std::max<std::int64_t>(0, c.history.counter_error)),
            history::kObserved);
  return oldest;
}

Duration backlog_age(const CursorContext& c, model::State state) {
  if (!c.oldest) return Duration{0};
  // A healthy cursor is rarely inspected, and has probably consumed the message since.
  if (state == model::State::kOk && c.now - c.oldest->seen_ms > 2 * c.snapshot.interval.count()) return Duration{0};
  const bool drained = c.history.expiry || c.history.eviction_moved_ms;
  const auto until = is_consumerless(state) && !drained ? c.now : c.oldest->seen_ms;
  return Duration{std::max<TimeMs>(0, until - c.oldest->at)};
}

Duration expiry_grace(const CursorContext& c, std::chrono::seconds ttl, TimeMs until) {
  constexpr std::int64_t kSmallBacklogEntries = 1000;
  const auto left = last_disconnect_ms(c.history);
  const bool in_use = !c.consumerless() || (left && until - *left < model::expiry_check(c.snapshot.defaults).count());
  const bool deferred = in_use && c.cursor.backlog_entries.value_or(0) < kSmallBacklogEntries;
  return deferred ? Duration{ttl} / 2 : Duration{0};
}

}  // namespace tidemark::detect
