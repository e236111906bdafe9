#pragma once
// Finds topics and cursors by name. Each function returns a pointer into the snapshot, or nullptr if there is no match.

#include <string_view>

#include "model/snapshot.h"

namespace tidemark::model {

const TopicView* find_topic(const Snapshot& snapshot, std::string_view name);
// Finds a topic's cursor by name. Tries binary search first, then linear search in case the cursors are unsorted.
const CursorView* find_cursor(const TopicView& topic, std::string_view name);

}  // namespace tidemark::model
