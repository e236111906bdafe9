#pragma once
// The history of one topic in its unpacked form, used during evaluation, and its packed form, used between polls.

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "history/cursor/cursor_history.h"
#include "history/encoding/packing.h"
#include "history/topic/topic_history.h"

namespace tidemark::history {

// The decoded history of one topic and its cursors.
struct Topic {
  // The name and history of each cursor, sorted by name. Includes the deleted cursors that are still remembered.
  std::vector<std::pair<std::string, CursorHistory>> cursors;
  TopicHistory topic_level;  // history of the topic itself, such as producer activity and storage growth

  // Returns the history of the named cursor, or nullptr if there is none.
  const CursorHistory* find(std::string_view cursor) const;
};

// A topic's name and encoded history in one buffer.
class PackedTopic {
 public:
  explicit PackedTopic(std::string_view name) { assign(name, {}, {}); }
  // Recreates a topic from bytes previously returned by packed().
  PackedTopic(std::string_view name, TimeMs seen_ms, std::size_t cursors, std::string_view packed);

  std::string_view name() const { return {buffer_.get() + sizeof(Head), head().name}; }
  TimeMs seen_ms() const { return head().seen_ms; }  // the last poll that included the topic
  std::size_t cursors() const { return head().cursors; }
  std::size_t bytes() const { return buffer_size(head()); }

  std::string_view packed() const { return {buffer_.get() + sizeof(Head) + head().name, head().packed}; }

  // Whether the state file has an up-to-date copy of this topic's history.
  enum class Saved : std::uint8_t {
    kDirty,   // The topic's history has changed and must be written to the state file.
    kSeen,    // The state file has the same history and records the topic as present in the latest poll.
    kMissed,  // The state file has the same history and records the topic as missing from the latest poll.
  };
  Saved saved() const { return head().saved; }
  // Records whether the state file has an up-to-date copy of this topic's history.
  void set_save_status(Saved saved);
  // Marks the topic as present and unchanged in the poll at `now`.
  void mark_seen_unchanged(TimeMs now);

  // Encodes `topic` into this object, and returns whether it has changed. A timestamp that only advances with the poll
  // time is not a change. `scratch` is a reusable buffer.
  bool pack(Topic& topic, Packer& packer, std::string& scratch);
  // Decodes into `topic`, adding `shift` to all timestamps. Returns false, with a partial result, if the data is
  // corrupt.
  bool unpack(Topic& topic, Duration shift = Duration{0}) const;

 private:
  // The start of the buffer. The topic name and the encoded history follow it.
  struct Head {
    TimeMs seen_ms = 0;
    std::uint32_t name = 0;     // length of the topic name in bytes
    std::uint32_t packed = 0;   // length of the encoded history in bytes
    std::uint32_t cursors = 0;  // number of cursors
    Saved saved = Saved::kDirty;
  };

  // Returns the buffer size. It is rounded up so that a small change needs no new buffer, and so that the allocator's
  // 8-byte header completes a multiple of 16 bytes.
  static std::size_t buffer_size(const Head& head) { return (sizeof head + head.name + head.packed + 7) / 16 * 16 + 8; }

  Head head() const {
    Head copy;
    std::memcpy(&copy, buffer_.get(), sizeof copy);
    return copy;
  }
  void assign(std::string_view name, Head head, std::string_view packed);

  std::unique_ptr<char[]> buffer_;
};

}  // namespace tidemark::history
