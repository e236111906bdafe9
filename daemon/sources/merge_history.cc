#include "daemon/sources/merge_history.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

namespace tidemark::daemon {
namespace {

void shift_topics(std::vector<history::SavedTopic>& topics, Duration by) {
  if (std::chrono::abs(by) < std::chrono::seconds{2}) return;  // within the precision of the brokers' Date headers
  history::Topic unpacked;
  for (history::SavedTopic& topic : topics) {
    history::unpack(topic.history, unpacked, by);
    topic.history = history::pack(unpacked);
  }
}

topics::PackedHistory with_withheld_fields(const topics::PackedHistory& recent, const topics::PackedHistory& older) {
  history::Topic topic;
  history::Topic other;
  history::unpack(recent, topic);
  history::unpack(older, other);
  for (auto& [name, cursor] : topic.cursors) {
    const auto shown = cursor.consumers.last();
    const history::CursorHistory* same_cursor = other.find(name);
    if (!shown || !shown->has_withheld_fields || same_cursor == nullptr) continue;
    const auto whole = same_cursor->consumers.last();
    if (whole && whole->name == shown->name) cursor.consumers.replace_last_consumer(*whole);
  }
  return history::pack(topic);
}

}  // namespace

void merge_history(history::StateSnapshot more, history::StateSnapshot& merged) {
  shift_topics(more.history.topics, more.history.clock.ahead - merged.history.clock.ahead);
  more.history.removals.shift(more.history.clock.ahead - merged.history.clock.ahead);
  merged.history.removals.remember(*more.history.removals.subscriptions());
  merged.owners.merge(more.owners);
  std::vector<history::SavedTopic> both;
  both.reserve(merged.history.topics.size() + more.history.topics.size());
  std::merge(std::move_iterator(merged.history.topics.begin()), std::move_iterator(merged.history.topics.end()),
             std::move_iterator(more.history.topics.begin()), std::move_iterator(more.history.topics.end()),
             std::back_inserter(both), [](const auto& one, const auto& other) { return one.name() < other.name(); });
  std::vector<history::SavedTopic>& topics = merged.history.topics;
  topics.clear();
  for (history::SavedTopic& topic : both) {
    if (topics.empty() || topics.back().name() != topic.name()) {
      topics.push_back(std::move(topic));
      continue;
    }
    topics::PackedHistory& kept = topics.back().history;
    if (topic.history.seen_ms() > kept.seen_ms()) std::swap(kept, topic.history);
    kept = with_withheld_fields(kept, topic.history);
  }
}

std::set<std::string, std::less<>> topics_with_withheld_consumers(const history::SavedHistory& history) {
  std::set<std::string, std::less<>> names;
  history::Topic topic;
  const auto lacks_fields = [](const auto& named) {
    const history::CursorHistory& cursor = named.second;
    if (cursor.consumers.is_connected() && cursor.verdict.state == model::State::kOk) return false;
    const auto consumer = cursor.consumers.last();
    return consumer && consumer->has_withheld_fields;
  };
  for (const history::SavedTopic& saved : history.topics) {
    history::unpack(saved.history, topic);
    if (std::ranges::any_of(topic.cursors, lacks_fields)) names.emplace(saved.name());
  }
  return names;
}

}  // namespace tidemark::daemon
