#pragma once

#include <cstddef>
#include <string_view>

#include "base/time.h"
#include "model/compact/shared_bytes.h"

namespace tidemark::topics {

// The history of one topic between polls, as bytes that only lib/history can read. Copies share those bytes, which
// never change, so a copy is cheap and may be used on another thread.
class PackedHistory {
 public:
  PackedHistory() = default;
  PackedHistory(std::string_view message, TimeMs seen_ms, std::size_t cursors)
      : message_(message), seen_ms_(seen_ms), cursors_(cursors) {}

  bool empty() const { return !message_; }     // true if default-constructed
  TimeMs seen_ms() const { return seen_ms_; }  // the last poll that included the topic
  std::size_t cursors() const { return cursors_; }
  // The approximate memory use; 0 if empty.
  std::size_t bytes() const {
    constexpr std::size_t kAllocationOverheadBytes = 24;
    return empty() ? 0 : sizeof(PackedHistory) + kAllocationOverheadBytes + message().size();
  }
  // Returns the serialized message. It is valid until this object is assigned to or destroyed.
  std::string_view message() const { return message_.view(); }

  // Records that the poll at `now` found the same consumers as the last one. The times of their last use, and of the
  // last response, advance with it.
  void mark_seen(TimeMs now) { seen_ms_ = now; }

 private:
  model::SharedBytes message_;
  TimeMs seen_ms_ = 0;
  std::size_t cursors_ = 0;
};

}  // namespace tidemark::topics
