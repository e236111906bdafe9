#pragma once
// Lookups by name. They return a pointer into the snapshot, or nullptr if the name is not found.

#include <string_view>

#include "model/snapshot.h"

namespace tidemark::model {

const TopicView* find_topic(const Snapshot& snapshot, std::string_view name);
// Uses binary search, with a linear fallback for unsorted cursors.
const CursorView* find_cursor(const TopicView& topic, std::string_view name);

}  // namespace tidemark::model
