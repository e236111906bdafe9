#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/sorted.h"
#include "history/cursor/cursor_history.h"
#include "history/topic/topic_history.h"

namespace tidemark::history {

// The decoded history of one topic and its cursors. Between polls, it is stored as a PackedHistory.
struct Topic {
  // The name and history of each cursor, sorted by name. Includes the deleted cursors that are still remembered.
  std::vector<std::pair<std::string, CursorHistory>> cursors;
  TopicHistory topic_level;  // history of the topic itself, such as producer activity and storage growth

  // Returns the history of the named cursor, or nullptr if there is none.
  const CursorHistory* find(std::string_view cursor) const {
    const auto* named = find_sorted(cursors, cursor, &std::pair<std::string, CursorHistory>::first);
    return named != nullptr ? &named->second : nullptr;
  }
};

}  // namespace tidemark::history
