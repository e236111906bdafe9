#include "history/encoding/topic_memory.h"

#include <algorithm>
#include <cstring>
#include <memory>

namespace tidemark::history {

const CursorHistory* Topic::find(std::string_view cursor) const {
  const auto at = std::lower_bound(cursors.begin(), cursors.end(), cursor,
                                   [](const auto& known, std::string_view name) { return known.first < name; });
  return at != cursors.end() && at->first == cursor ? &at->second : nullptr;
}

PackedTopic::Head PackedTopic::head_of(const char* buffer) {
  Head head;
  std::memcpy(&head, buffer, sizeof head);
  return head;
}

void PackedTopic::assign(std::string_view name, Head head, std::string_view packed) {
  head.name = static_cast<std::uint32_t>(name.size());
  head.packed = static_cast<std::uint32_t>(packed.size());
  const auto size = size_of(head);
  if (!buffer_ || bytes() != size) {
    const auto& deleter = buffer_.get_deleter();
    std::unique_ptr<char[], Deleter> buffer(deleter.pool->allocate(size), deleter);
    std::copy(name.begin(), name.end(), buffer.get() + sizeof head);
    std::memcpy(buffer.get(), &head, sizeof head);
    buffer_ = std::move(buffer);
  }
  std::memcpy(buffer_.get(), &head, sizeof head);
  std::copy(packed.begin(), packed.end(), buffer_.get() + sizeof head + head.name);
}

PackedTopic::PackedTopic(SizeClassPool& pool, std::string_view name, TimeMs seen_ms, std::size_t cursors,
                         std::string_view packed)
    : buffer_(nullptr, {&pool}) {
  assign(name, {seen_ms, 0, 0, static_cast<std::uint32_t>(cursors)}, packed);
}

void PackedTopic::mark(Saved saved) {
  auto changed = head();
  changed.saved = saved;
  std::memcpy(buffer_.get(), &changed, sizeof changed);
}

void PackedTopic::seen_again(TimeMs now) {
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
    history.fields(packer, poll_ms);
    put_text(name, scratch);
    packer.end(scratch);
  }
  auto saved = head().saved;
  const bool changed = scratch != packed();
  if (changed || (saved == Saved::kMissed && poll_ms != seen_ms())) saved = Saved::kDirty;
  assign(name(), {poll_ms, 0, 0, static_cast<std::uint32_t>(topic.cursors.size()), saved}, scratch);
  return changed;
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
    history.fields(unpacker, seen_ms);
  }
  return !unpacker.failed() && unpacker.at_end();
}

}  // namespace tidemark::history
