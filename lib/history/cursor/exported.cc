#include "history/cursor/exported.h"

#include <algorithm>
#include <utility>

#include "topics/topic_source.h"

namespace tidemark::history {

std::size_t ExportedCursors::cursors() const {
  std::size_t count = 0;
  for (const auto& [name, topic] : topics) count += topic.cursors.size();
  return count;
}

void ExportedCursors::add(ExportedCursors others) {
  for (auto& [name, topic] : others.topics) {
    auto& known = topics[name];
    known.queried_ms = topic.queried_ms;
    for (auto& [cursor, exports] : topic.cursors) {
      auto& all = known.cursors[cursor];
      all.insert(all.end(), exports.begin(), exports.end());
      std::stable_sort(all.begin(), all.end(),
                       [](const ExportedCursorValues& a, const ExportedCursorValues& b) { return a.at > b.at; });
    }
  }
}

void ExportedCursors::shift(Duration by) {
  for (auto& [name, topic] : topics) {
    topic.queried_ms += by.count();
    for (auto& [cursor, exports] : topic.cursors) {
      for (auto& item : exports) {
        item.at += by.count();
        item.latest += by.count();
        item.earliest = item.earliest + by;
        item.state_since_ms = item.state_since_ms + by;
      }
    }
  }
}

OptionalTime cursors_listed_ms(const model::TopicView& topic) {
  return latest_of(
      {topic.broker_stats_at_ms, topic.stats_at_ms, topic.internal_stats_at_ms, topic.internal_info_at_ms});
}

void ExportedCursors::retain_monitored(topics::TopicSource& monitored, TimeMs now) {
  if (topics.empty()) return;
  decltype(topics) kept;
  model::TopicView view;
  for (std::size_t i = 0; i < monitored.size(); ++i) {
    const auto known = topics.find(monitored.record(i).name);
    if (known == topics.end()) continue;
    monitored.peek_view(i, view);
    auto& [queried_ms, cursors, taken_over_ms] = known->second;
    if (view.loaded != model::Loaded::kUnknown) taken_over_ms = taken_over_ms.or_else(now);
    const auto listed_ms = cursors_listed_ms(view);
    const OptionalTime monitored_ms = latest_of({queried_ms, listed_ms, view.confirmed_unloaded_ms});
    if (is_before(monitored_ms + kMaxMonitoringGap, now)) continue;
    // Drop samples of deleted cursors: a later cursor with the same name is a different subscription.
    if (listed_ms) std::erase_if(cursors, [&](const auto& cursor) { return !model::find_cursor(view, cursor.first); });
    if (!cursors.empty()) kept.insert(topics.extract(known));
  }
  topics = std::move(kept);
}

Duration max_monitoring_gap(Duration poll_interval) { return std::max(kMaxMonitoringGap, 2 * poll_interval); }

}  // namespace tidemark::history
