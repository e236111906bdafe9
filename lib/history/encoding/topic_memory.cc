#include "history/encoding/topic_memory.h"

#include <algorithm>
#include <cstring>
#include <memory>

#include "base/sorted.h"

namespace tidemark::history {

const CursorHistory* Topic::find(std::string_view cursor) const {
  const auto* named = find_sorted(cursors, cursor, &std::pair<std::string, CursorHistory>::first);
  return named != nullptr ? &named->second : nullptr;
}

void PackedTopic::assign(std::string_view name, Head head, std::string_view packed) {
  head.name = static_cast<std::uint32_t>(name.size());
  head.packed = static_cast<std::uint32_t>(packed.size());
  const auto size = buffer_size(head);
  if (!buffer_ || bytes() != size) {
    auto buffer = std::make_unique_for_overwrite<char[]>(size);
    std::copy(name.begin(), name.end(), buffer.get() + sizeof head);
    buffer_ = std::move(buffer);
  }
  std::memcpy(buffer_.get(), &head, sizeof head);
  std::copy(packed.begin(), packed.end(), buffer_.get() + sizeof head + head.name);
}

PackedTopic::PackedTopic(std::string_view name, TimeMs seen_ms, std::size_t cursors, std::string_view packed) {
  assign(name, {seen_ms, 0, 0, static_cast<std::uint32_t>(cursors)}, packed);
}

void PackedTopic::set_save_status(Saved saved) {
  auto changed = head();
  changed.saved = saved;
  std::memcpy(buffer_.get(), &changed, sizeof changed);
}

void PackedTopic::mark_seen_unchanged(TimeMs now) {
  auto changed = head();
  changed.seen_ms = now;
  std::memcpy(buffer_.get(), &changed, sizeof changed);
}

// Layout: the topic record, followed by a name and a record for each cursor.
bool PackedTopic::pack(Topic& topic, Packer& packer, std::string& scratch) {
  scratch.clear();
  const auto poll_ms = topic.topic_level.seen_ms;
  packer.first_record(topic.topic_level, scratch, poll_ms);
  for (auto& [name, history] : topic.cursors) {
    packer.begin();
    history.fields(packer);
    put_text(name, scratch);
    packer.end(scratch);
  }
  const bool has_changed = scratch != packed();
  Saved saved = head().saved;
  if (has_changed || (saved == Saved::kMissed && poll_ms != seen_ms())) saved = Saved::kDirty;
  assign(name(), {poll_ms, 0, 0, static_cast<std::uint32_t>(topic.cursors.size()), saved}, scratch);
  return has_changed;
}

bool PackedTopic::unpack(Topic& topic, Duration shift) const {
  const auto header = head();
  topic.topic_level = {};
  const auto seen_ms = header.seen_ms + shift.count();
  topic.topic_level.seen_ms = seen_ms;
  const bool plausible = header.packed != 0 && header.cursors <= header.packed;
  topic.cursors.resize(plausible ? header.cursors : 0);  // reuses existing elements to avoid allocations
  if (!plausible) return header.cursors == 0;
  Unpacker unpacker(packed());
  unpacker.first_record(topic.topic_level, header.seen_ms, shift);
  for (auto& [name, history] : topic.cursors) {
    name.assign(unpacker.text());
    unpacker.begin();
    std::destroy_at(&history);
    std::construct_at(&history);
    history.fields(unpacker);
  }
  return !unpacker.failed() && unpacker.at_end();
}

}  // namespace tidemark::history
