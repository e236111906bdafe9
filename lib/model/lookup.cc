#include "model/lookup.h"

#include <algorithm>
#include <functional>

namespace tidemark::model {

const TopicView* find_topic(const Snapshot& snapshot, std::string_view name) {
  const auto& topics = snapshot.topics;
  const auto at = std::lower_bound(topics.begin(), topics.end(), name,
                                   [](const auto& topic, std::string_view wanted) { return topic->name < wanted; });
  return at != topics.end() && (*at)->name == name ? at->get() : nullptr;
}

const CursorView* find_cursor(const TopicView& topic, std::string_view name) {
  const auto& cursors = topic.cursors;
  auto at = std::ranges::lower_bound(cursors, name, std::less<>{}, &CursorView::name);
  if (at == cursors.end() || at->name != name) at = std::ranges::find(cursors, name, &CursorView::name);
  return at != cursors.end() ? &*at : nullptr;
}

}  // namespace tidemark::model
