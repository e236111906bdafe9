#include "detector/topic_totals.h"

#include <algorithm>

#include "detector/cursor/cursor_context.h"
#include "history/cursor/exported.h"
#include "model/policies.h"

namespace tidemark::detector {
namespace {

bool is_known_empty(const model::TopicView& topic) {
  if (topic.total_bytes) return *topic.total_bytes == 0;
  return !topic.ledgers.empty() &&
         std::ranges::all_of(topic.ledgers.list(), [](const auto& ledger) { return ledger.bytes == 0; });
}

// True if an idle or suspect subscription's position has not been read. Without the position, the age, size and growth
// of its backlog are unknown.
bool has_unread_position(const EvaluatedTopic& c) {
  const auto is_unread = [](const auto& cursor) {
    return (cursor.state == model::State::kIdle || cursor.state == model::State::kSuspect) && !cursor.mark_delete;
  };
  return !c.topic.scalable && std::ranges::any_of(c.verdicts, is_unread);
}

// True if the topic is unloaded and the exact positions of all its cursors were read from the metadata. A
// subscription's state can still be unknown, because the metadata does not say where the last ledger ends.
bool has_exact_stored_positions(const model::TopicView& topic, const model::Snapshot& snapshot) {
  const bool is_still_unloaded = topic.loaded == model::Loaded::kNo && consumers_are_fresh(snapshot, topic, {});
  return is_still_unloaded && topic.positions_read_since_unload && !topic.scalable &&
         std::ranges::none_of(topic.cursors, &model::CursorView::position_is_lower_bound);
}

void add_traffic(const model::TopicView& topic, results::TopicTotals& totals) {
  const auto message_size = topic.bytes_per_message().value_or(0);
  totals.published_bytes_per_second = to_bytes_per_second(topic.rate_in, message_size);
  for (const auto& cursor : topic.cursors) {
    if (cursor.kind == model::CursorKind::kSubscription) totals.consumers += cursor.consumers.value_or(0);
  }
}

}  // namespace

double to_bytes_per_second(double rate, double message_size) {
  constexpr double kMaxRate = 1e15;
  const auto bytes = rate * message_size;
  return bytes > 0 && bytes < kMaxRate ? bytes : 0;
}

results::TopicTotals compute_topic_totals(const EvaluatedTopic& c) {
  const auto& topic = c.topic;
  const auto verdicts = c.verdicts;
  results::TopicTotals totals;
  totals.topics = 1;
  totals.system = topic.system ? 1 : 0;
  totals.listed = topic.listed ? 1 : 0;
  totals.loaded = topic.loaded == model::Loaded::kYes ? 1 : 0;
  totals.empty = is_known_empty(topic) ? 1 : 0;
  const auto unknown = std::ranges::count(verdicts, model::State::kUnknown, &model::CursorVerdict::state);
  const bool may_lack_cursors = topic.has_unseen_segments || topic.has_untracked_cursors();
  if (history::cursors_listed_ms(topic) && unknown == 0 && !may_lack_cursors)
    ++(has_unread_position(c) ? totals.unread_positions : totals.evaluated);
  // The namespace's expiration time does not affect a topic that has its own.
  if (std::ranges::any_of(verdicts, model::must_not_expire) &&
      model::effective_expiration_minutes(c.snapshot, topic).source != model::PolicySource::kTopic)
    totals.topics_unsafe_for_expiration = 1;
  add_storage(c, totals);
  if (topic.pending) {
    totals.pending = 1 - totals.evaluated;
    totals.topics_awaiting_size = totals.unknown_size;
  } else if (has_exact_stored_positions(topic, c.snapshot)) {
    totals.inconclusive = 1 - totals.evaluated;
  }
  if (topic.loaded == model::Loaded::kYes) add_traffic(topic, totals);
  return totals;
}

bool is_long_empty(const EvaluatedTopic& c, const results::TopicTotals& totals, Duration min_age) {
  const auto& topic = c.topic;
  // Loading a topic creates a ledger, so a topic without ledgers is unloaded even if no broker stats confirm that.
  const bool is_unloaded =
      topic.loaded == model::Loaded::kNo || (topic.loaded == model::Loaded::kUnknown && topic.ledgers.empty());
  if (topic.system || !is_unloaded || totals.stored.total() > 0 || topic.ledgers.sums().bytes > 0) return false;
  const auto is_old = [&](OptionalTime at) { return is_at_or_before(at + min_age, c.snapshot.at_ms); };
  const auto is_on_an_entry = [&](const std::optional<model::Position>& at) {
    return at && at->entry_id >= 0 && !topic.ledgers.empty() && at->ledger_id == topic.ledgers.list().back().id;
  };
  return is_old(topic.modified_ms) && std::ranges::all_of(topic.cursors, [&](const auto& cursor) {
           return is_old(later_of(cursor.modified_ms, cursor.copied_ms)) && !is_on_an_entry(cursor.mark_delete);
         });
}

}  // namespace tidemark::detector
