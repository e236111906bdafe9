#include "history/state/saved_history.h"

#include "model/compact/byte_codec.h"

namespace tidemark::history {

SavedTopic::SavedTopic(std::string_view name, topics::PackedHistory packed) : history(std::move(packed)) {
  model::ByteWriter out;
  out.write(name);
  starts_with_name_ = model::SharedBytes(out.bytes());
}

std::string_view SavedTopic::name() const {
  return model::ByteReader(starts_with_name_.view()).read<std::string_view>();
}

std::size_t SavedHistory::cursors() const {
  std::size_t count = 0;
  for (const SavedTopic& topic : topics) count += topic.history.cursors();
  return count;
}

std::size_t SavedHistory::bytes() const {
  std::size_t sum = series.bytes();
  for (const SavedTopic& topic : topics) sum += topic.name().size() + topic.history.bytes();
  return sum;
}

void SavedHistory::mark_crash() {
  Topic unpacked;
  for (SavedTopic& topic : topics) {
    unpack(topic.history, unpacked);
    for (auto& [name, cursor] : unpacked.cursors) cursor.coverage.follows_crash = true;
    topic.history = pack(unpacked);
  }
}

}  // namespace tidemark::history
