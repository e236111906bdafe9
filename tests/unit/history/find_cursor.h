#pragma once

#include <optional>
#include <string_view>

#include "history/history.h"

namespace tidemark::testing {

// Returns a copy of the cursor's history, or nullopt if there is none.
inline std::optional<history::CursorHistory> find_cursor(const history::History& history, std::string_view topic,
                                                         std::string_view cursor) {
  const auto known = history.unpack_topic(topic);
  const auto* found = known ? known->find(cursor) : nullptr;
  return found != nullptr ? std::optional(*found) : std::nullopt;
}

}  // namespace tidemark::testing
