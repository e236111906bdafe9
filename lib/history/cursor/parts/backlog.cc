#include "history/cursor/parts/backlog.h"

#include <algorithm>
#include <cassert>
#include <cstdlib>
#include <utility>

#include "topics/in_flight.h"

namespace tidemark::history {
namespace {

// Returns when the backlog of a subscription without consumers began. Falls back to the subscription's creation time,
// because Pulsar 2.x reports no ledger close times.
OptionalTime start_of_unconsumed_backlog(const Observation& seen) {
  if (has_consumer(seen.cursor) || seen.cursor.backlog_entries.value_or(0) <= 0) return {};
  return backlog_start(seen.topic, seen.cursor).estimate().or_else(seen.cursor.created_ms);
}

}  // namespace

void BacklogHistory::observe(const Observation& seen, bool has_moved, Duration lag_window, Duration lag_floor) {
  const auto& cursor = seen.cursor;
  has_ttl = seen.drains.ttl_seconds > 0;
  if (has_moved) {
    delayed = entries_at_last_move = std::nullopt;
    began_ms = {};
  }
  if (!seen.is_unloaded()) began_ms = start_of_unconsumed_backlog(seen);
  if (is_newer(cursor.stats_at_ms, stats_read_ms_)) observe_stats(cursor);
  if (cursor.backlog_entries && is_newer(cursor.backlog_at_ms, backlog_read_ms_))
    add_backlog_sample(seen, lag_window, lag_floor);
}

void BacklogHistory::observe_stats(const model::CursorView& cursor) {
  stats_read_ms_ = cursor.stats_at_ms;
  // A reloaded topic reports 0 delayed messages until a consumer connects, so accept a lower count only with consumers.
  const auto lowest_credible = has_consumer(cursor) ? 0 : delayed.value_or(0);
  if (cursor.delayed_entries && *cursor.delayed_entries >= lowest_credible) delayed = cursor.delayed_entries;
  if (!has_ttl || !cursor.earliest_publish_ms) return;
  oldest_publish_ms = cursor.earliest_publish_ms;
  oldest_reported_ms = stats_read_ms_;
}

void BacklogHistory::add_backlog_sample(const Observation& seen, Duration lag_window, Duration lag_floor) {
  const auto& cursor = seen.cursor;
  backlog_read_ms_ = cursor.backlog_at_ms;
  entries_at_last_move = entries_at_last_move.value_or(*cursor.backlog_entries);
  const bool is_consumed = cursor.kind == model::CursorKind::kReplicator || has_consumer(cursor);
  const auto due = is_consumed ? non_delayed_entries(cursor) : 0;
  if (!due) return;
  const model::TopicView& topic = seen.topic;
  const auto published = topic.messages_in.value_or(0);
  const topics::Traffic traffic{topic.rate_in, published, topic.bytes_in.value_or(0), topic.backlog_bytes.value_or(0)};
  const bool keeps_up = has_consumer(cursor) && topics::is_in_flight(topics::backlog_seconds(traffic, *due), lag_floor);
  if (*due <= 0 || keeps_up) return samples.clear();
  const bool was_reloaded = published < samples.newest().value_or(Sample{}).counter;
  if (was_reloaded) samples.clear();
  samples.add({*cursor.backlog_at_ms, *due, published}, lag_window);
}

std::optional<std::int64_t> BacklogHistory::non_delayed_entries(const model::CursorView& cursor) const {
  const bool has_delayed = std::max(delayed.value_or(0), cursor.delayed_entries.value_or(0)) > 0;
  if (has_delayed && cursor.stats_at_ms != cursor.backlog_at_ms) return std::nullopt;
  return cursor.backlog_entries.value_or(0) - delayed.value_or(0);
}

void BacklogHistory::check_backlog_counter(const BacklogCounterCheck& check, OptionalTime moved_ms, double in_flight) {
  assert(check.at);
  if (is_at_or_before(check.at, counter.at)) return;
  const auto before = std::exchange(counter, check);
  const bool is_comparable = check.acked == before.acked && (check.excess > 0) == (before.excess > 0);
  const auto smallest = std::min(std::llabs(check.excess), std::llabs(before.excess));
  const auto published = std::llabs(check.behind - before.behind);
  const bool is_steady = static_cast<double>(std::llabs(check.excess - before.excess)) <= in_flight;
  const bool exceeds_tolerance =
      is_after(moved_ms, before.at) ? is_steady && static_cast<double>(smallest) > in_flight : smallest > published;
  counter_error = is_comparable && exceeds_tolerance ? check.excess : 0;
}

}  // namespace tidemark::history
