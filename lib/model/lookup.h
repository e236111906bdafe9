#pragma once

#include <string_view>

#include "model/snapshot.h"

namespace tidemark::model {

// Returns a topic's cursor, or nullptr. Tries binary search first, then linear search in case the cursors are unsorted.
const CursorView* find_cursor(const TopicView& topic, std::string_view name);

}  // namespace tidemark::model
