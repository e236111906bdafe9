#include "model/lookup.h"

#include <algorithm>
#include <functional>

namespace tidemark::model {

const CursorView* find_cursor(const TopicView& topic, std::string_view name) {
  const auto& cursors = topic.cursors;
  auto at = std::ranges::lower_bound(cursors, name, std::less<>{}, &CursorView::name);
  if (at == cursors.end() || at->name != name) at = std::ranges::find(cursors, name, &CursorView::name);
  return at != cursors.end() ? &*at : nullptr;
}

}  // namespace tidemark::model
