#include "history/topic/growth.h"

#include <algorithm>

#include "base/wrapping_add.h"
#include "topics/storage_growth.h"

namespace tidemark::history {
namespace {

// True if the topic has stayed loaded since `at`. A reload would have reopened its cursors and created a new ledger.
bool loaded_since(const model::TopicView& topic, OptionalTime at) {
  if (is_at_or_before(topic.epoch_started_ms, at)) return true;
  return topic.ledger_open && is_at_or_before(topic.last_ledger_created_ms, at);
}

// True if the topic's size comes from broker stats that may predate its last topic stats. By default, a broker caches
// its broker stats for one minute.
bool may_be_outdated(const model::TopicView& topic) {
  const OptionalTime cached_until_ms = topic.stats_at_ms + std::chrono::minutes{1};
  return is_after(topic.broker_stats_at_ms, topic.stats_at_ms) && is_before(topic.broker_stats_at_ms, cached_until_ms);
}

}  // namespace

std::int64_t Growth::growth_since_baseline() const { return wrapping_add(newest_.total, -1, baseline_.total); }
std::int64_t Growth::published_since_baseline() const {
  return wrapping_add(newest_.published, -1, baseline_.published);
}

bool Growth::has_excess_growth() const {
  return topics::is_excess_growth(growth_since_baseline(), published_since_baseline());
}

// Excludes the period between the previous sample and `now` from the measured storage growth.
void Growth::skip_interval(const Sample& now) {
  baseline_.total = wrapping_add(now.total, -1, growth_since_baseline());
  baseline_.published = wrapping_add(now.published, -1, published_since_baseline());
  last_excess_growth_ms_ = last_excess_growth_ms_ + Duration{*now.at - *newest_.at};
}

// Compares storage growth with published bytes. The comparison starts again if storage shrinks, if publishing
// explains the growth, or after a `window` without excess growth. It also starts again if the topic may have been
// reloaded, unless excess growth is already being reported.
void Growth::observe(const model::TopicView& topic, Duration window, Duration max_gap) {
  const OptionalTime at = later_of(topic.broker_stats_at_ms, topic.stats_at_ms);
  if (!topic.total_bytes || !topic.bytes_in || !is_newer(at, newest_.at)) return;
  const Sample now{at, *topic.total_bytes, topics::max_stored_bytes(topic.messages_in.value_or(0), *topic.bytes_in)};
  if (now.total < newest_.total && may_be_outdated(topic)) return;
  const bool read = is_at_or_before(at, topic.internal_stats_at_ms + max_gap);
  const bool continuous = is_at_or_before(at, newest_.at + max_gap) || (read && loaded_since(topic, newest_.at));
  const bool comparable = continuous && topic.epoch == epoch_ && now.published >= newest_.published;
  const bool restart = now.total < newest_.total || (!comparable && !unexplained_growth(window));
  const bool rises = topics::is_excess_growth(wrapping_add(now.total, -1, newest_.total),
                                              wrapping_add(now.published, -1, newest_.published));
  if (comparable && rises) last_excess_growth_ms_ = at;
  if (!comparable && !restart) skip_interval(now);
  newest_ = now;
  epoch_ = topic.epoch;
  if (!restart && has_excess_growth() && is_within(window, last_excess_growth_ms_, *at)) return;
  baseline_ = newest_;
  last_excess_growth_ms_ = at;
}

std::optional<Growth::UnexplainedGrowth> Growth::unexplained_growth(Duration window) const {
  if (!is_at_or_before(baseline_.at + window, newest_.at) || !has_excess_growth()) return std::nullopt;
  return UnexplainedGrowth{*baseline_.at, growth_since_baseline(), published_since_baseline()};
}

}  // namespace tidemark::history
