#include "history/state/packed_history.h"

#include <stdexcept>
#include <string>

#include "history/state/converter.h"
#include "history/state/state.pb.h"

namespace tidemark::history {
namespace {

// A cleared message keeps its strings and nested messages, so reusing one avoids nearly all allocations.
state::Topic& reused_topic_message() {
  thread_local state::Topic message;
  return message;
}

}  // namespace

topics::PackedHistory pack(const Topic& topic) {
  state::Topic& saved = reused_topic_message();
  to_message(topic, saved);
  thread_local std::string buffer;
  if (!saved.SerializeToString(&buffer)) throw std::length_error("the history of a topic exceeds 2 GB");
  return {buffer, topic.topic_level.seen_ms.value_or(0), topic.cursors.size()};
}

void unpack(const topics::PackedHistory& packed, Topic& topic, Duration shift) {
  state::Topic& saved = reused_topic_message();
  const std::string_view serialized = packed.message();
  // pack() wrote these bytes. Those of a state file are converted when the file is read.
  if (!saved.ParseFromArray(serialized.data(), static_cast<int>(serialized.size())))
    throw std::logic_error("the packed history of a topic cannot be parsed");
  from_message(saved, packed.seen_ms(), shift, topic);
}

}  // namespace tidemark::history
