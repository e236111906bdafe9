#pragma once
// Measures for how long the broker has sent nothing to a cursor's consumers or to its remote cluster.

#include <cstdint>
#include <optional>

#include "history/cursor/observation.h"

namespace tidemark::history {

struct DispatchHistory {
  OptionalTime read_ms;  // when the read position and the dispatch counter were last read
  // Since when nothing has been dispatched. A topic reload restarts this time, and so does waiting for acknowledgments.
  OptionalTime unchanged_since_ms;
  // Since when an open transaction appears to block the dispatch: entries are waiting, but none has been sent.
  OptionalTime transaction_wait_since_ms;
  OptionalTime disconnected_since_ms;  // set while a replicator is disconnected

  void observe(const Observation& seen);

  bool operator==(const DispatchHistory&) const = default;

 private:
  friend class Converter;

  // The values that are compared between polls. If none has changed, nothing was dispatched.
  struct Progress {
    std::uint64_t epoch = 0;  // the topic's reload count
    std::optional<model::Position> read_position;
    std::optional<std::int64_t> messages_out;

    bool operator==(const Progress&) const = default;
  } progress_;
};

// True if the topic has entries at or after the cursor's read position.
inline bool has_unread_entries(const model::TopicView& topic, const model::CursorView& cursor) {
  return cursor.read_position && cursor.read_position <= topic.last_confirmed;
}

}  // namespace tidemark::history
