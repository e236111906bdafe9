#pragma once
// Builds the views of one topic and one cursor. A position such as {101, 19} is a ledger ID and an entry ID.

#include <ostream>

#include "base/time.h"
#include "support/poll.h"
#include "unit/builders/times.h"

namespace tidemark {

// Lets Catch2 print the value in a failed check.
inline std::ostream& operator<<(std::ostream& out, OptionalTime at) { return at ? out << *at : out << "unknown"; }

}  // namespace tidemark

namespace tidemark::testing {

// Returns a loaded topic with 250 entries of 10 bytes.
inline model::TopicView orders_topic() {
  model::TopicView topic;
  topic.name = "persistent://acme/shop/orders";
  topic.ns = "acme/shop";
  topic.loaded = model::Loaded::kYes;
  topic.ledgers = model::Ledgers{{{.id = 101, .entries = 100, .bytes = 1000},
                                  {.id = 102, .entries = 100, .bytes = 1000},
                                  {.id = 103, .entries = 50, .bytes = 500}}};
  return topic;
}

// The last entry of orders_topic(). A cursor at this position has no backlog.
inline constexpr model::Position kCaughtUp{.ledger_id = 103, .entry_id = 49};

// The backlog at the default position of a CursorReading.
inline constexpr std::int64_t kBacklogEntries = 230;
inline constexpr std::int64_t kBacklogBytes = 2300;
// The size of ledgers 101 and 102, which a removal frees.
inline constexpr std::int64_t kClosedLedgerBytes = 2000;

// What a broker reports about a cursor. By default, it has a backlog and no consumer.
struct CursorReading {
  model::Position mark_delete{.ledger_id = 101, .entry_id = 19};
  int consumers = 0;
};

// The subscription "sub" on orders_topic().
struct CursorBuilder {
  model::TopicView topic = orders_topic();
  model::CursorView cursor;

  CursorBuilder() {
    cursor.name = "sub";
    cursor.cursor_state = "Open";
  }

  // Applies `reading`, and marks all of the cursor's values as read at `now`.
  CursorBuilder& at(TimeMs now, const CursorReading& reading = {}) {
    cursor.mark_delete = reading.mark_delete;
    cursor.consumers = reading.consumers;
    cursor.position_at_ms = cursor.consumers_at_ms = cursor.stats_at_ms = cursor.backlog_at_ms = now;
    return *this;
  }
};

// Returns a poll at `now` that has only this topic and cursor.
inline Poll snapshot_of(const CursorBuilder& seen, TimeMs now) {
  auto topic = std::make_shared<model::TopicView>(seen.topic);
  topic->cursors = {seen.cursor};
  Poll snapshot;
  snapshot.at_ms = now;
  snapshot.topics = {topic};
  return snapshot;
}

}  // namespace tidemark::testing
