#pragma once

#include <cstddef>
#include <string_view>

#include "base/time.h"
#include "history/topic/topic.h"
#include "model/compact/shared_bytes.h"

namespace tidemark::history {

// The history of one topic between polls, as a serialized state::Topic message. Copies share those bytes, which never
// change, so a copy is cheap and may be used on another thread.
class PackedHistory {
 public:
  PackedHistory() = default;
  explicit PackedHistory(const Topic& topic);

  bool empty() const { return !message_; }     // true if default-constructed
  TimeMs seen_ms() const { return seen_ms_; }  // the last poll that included the topic
  std::size_t cursors() const { return cursors_; }
  std::size_t bytes() const;  // approximate memory use; 0 if empty
  // Returns the serialized message. It is valid until this object is assigned to or destroyed.
  std::string_view message() const { return message_.view(); }

  // Replaces the content of `topic`, and reuses its memory. Adds `shift` to all times. An empty history gives Topic{}.
  void unpack(Topic& topic, Duration shift = Duration{0}) const;

  // Records that the poll at `now` found the same consumers as the last one. The times of their last use, and of the
  // last response, advance with it.
  void mark_seen(TimeMs now) { seen_ms_ = now; }

 private:
  model::SharedBytes message_;
  TimeMs seen_ms_ = 0;
  std::size_t cursors_ = 0;
};

}  // namespace tidemark::history
