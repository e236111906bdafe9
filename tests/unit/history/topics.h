#pragma once
// Test fixture: a topic with three ledgers and one cursor.

#include <ostream>

#include "base/optional_time.h"
#include "model/snapshot.h"

namespace tidemark {

// Lets Catch2 print the value in a failed check.
inline std::ostream& operator<<(std::ostream& out, OptionalTime at) { return at ? out << *at : out << "unknown"; }

}  // namespace tidemark

namespace tidemark::testing {

inline constexpr TimeMs kMinute = 60000;
inline constexpr TimeMs kHour = 60 * kMinute;
inline constexpr TimeMs kDay = 24 * kHour;
inline constexpr TimeMs kStart = 1735776000000;

struct OneCursor {
  model::TopicView topic;
  model::CursorView cursor;

  OneCursor() {
    topic.name = "persistent://acme/shop/orders";
    topic.ns = "acme/shop";
    topic.loaded = model::Loaded::kYes;
    topic.ledgers =
        model::Ledgers{{{101, 100, 1000, {}, false}, {102, 100, 1000, {}, false}, {103, 50, 500, {}, false}}};
    cursor.name = "sub";
    cursor.cursor_state = "Open";
  }

  // Sets the cursor's position and consumer count as read at `now`.
  OneCursor& at(TimeMs now, model::Position position, int consumers = 0) {
    cursor.mark_delete = position;
    cursor.position_at_ms = cursor.consumers_at_ms = cursor.stats_at_ms = cursor.backlog_at_ms = now;
    cursor.consumers = consumers;
    return *this;
  }
};

}  // namespace tidemark::testing
