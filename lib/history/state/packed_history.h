#pragma once
// Between polls, the history of a topic is a serialized state::Topic message. The functions are thread-safe.

#include "base/time.h"
#include "history/topic/topic.h"
#include "topics/packed_history.h"

namespace tidemark::history {

topics::PackedHistory pack(const Topic& topic);

// Replaces the content of `topic`, and reuses its memory. Adds `shift` to all times. An empty history gives Topic{}.
void unpack(const topics::PackedHistory& packed, Topic& topic, Duration shift = Duration{0});

}  // namespace tidemark::history
