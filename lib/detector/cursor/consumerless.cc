// States of a subscription that has no consumers: abandoned, suspect, idle and unused.
#include <algorithm>

#include "detector/cursor/message_age.h"
#include "detector/cursor/states.h"
#include "detector/thresholds.h"

namespace tidemark::detector::states {
namespace {

bool is_subscription_without_consumer(const CursorContext& c) {
  return c.is_subscription() && c.is_known_to_have_no_consumer();
}

bool is_long_inactive(const CursorContext& c) {
  return is_subscription_without_consumer(c) && c.inactive_for(c.abandoned_after) && !c.within_usual_pause();
}

// True if the topic's `stats` are too old to newly report the subscription as abandoned. Only `stats` reveal a consumer
// that connected and left without acknowledging. False if the subscription is already abandoned or unused.
bool awaits_topic_stats(const CursorContext& c) {
  const bool stats_have_stopped = c.history.dispatch.read_ms && !c.consumer_stats_fresh && !c.is_unloaded();
  return stats_have_stopped && !is_abandoned_or_unused(c.history.verdict.state);
}

bool has_no_recent_use(const CursorContext& c) {
  return !c.is_recent(c.inactivity.possible_use_ms) && !c.within_usual_pause();
}

}  // namespace

bool is_inactive_with_unknown_size(const CursorContext& c) {
  return c.was_read_after_unload() && c.cursor.mark_delete && !c.pins && c.inactivity_is_confirmed() &&
         is_long_inactive(c);
}

bool is_abandoned(const CursorContext& c) {
  if (is_inactive_with_unknown_size(c)) return c.cursor.position_is_lower_bound || c.has_backlog() == true;
  return c.pins_now() == true && is_long_inactive(c) && !awaits_topic_stats(c);
}

bool is_idle(const CursorContext& c) { return is_subscription_without_consumer(c) && c.has_backlog() == true; }

bool is_suspect(const CursorContext& c) {
  return is_idle(c) && backlog_age(c, model::State::kSuspect) >= c.abandoned_after && has_no_recent_use(c);
}

OptionalTime no_consumer_since(const CursorContext& c) {
  if (!is_subscription_without_consumer(c)) return std::nullopt;
  OptionalTime since = c.inactivity.confirmed_since_ms.value_or(c.now);
  // The broker does not record when a consumer disconnects. A past consumer that acknowledged nothing may therefore
  // have stayed connected until Tidemark's first poll.
  if (c.cursor.flow_ms) since = later_of(since, c.history.coverage.first_position_check_ms);
  // The type "None" means that no consumer has connected since the topic was loaded.
  if (c.cursor.type == "None") since = earlier_of(since, not_before(c.topic.epoch_started_ms, c.cursor.created_ms));
  return earlier_of(since, history::clean_unload_ms(c.topic, c.cursor));
}

bool is_consumer_gone(const CursorContext& c) { return is_subscription_without_consumer(c) && has_no_recent_use(c); }

OptionalTime reconnect_wait_end(const CursorContext& c) {
  const OptionalTime end_ms = no_consumer_since(c) + std::min(kMaxReconnectTime, c.abandoned_after);
  return is_after(end_ms, c.now) ? end_ms : std::nullopt;
}

bool is_unused(const CursorContext& c) {
  return is_inactive_with_unknown_size(c) || (c.pins_now() == false && is_long_inactive(c));
}

}  // namespace tidemark::detector::states
