#pragma once
// Converts the history to and from the messages of state.proto. To save a new member, add a field to that schema, and a
// line to the member's write() and read() functions in converter.cc. Thread-safe.

#include <optional>
#include <string>

#include "base/time.h"
#include "model/consumer_identity.h"

namespace tidemark::state {
class Series;
class Topic;
}  // namespace tidemark::state

namespace tidemark::history {

class Series;
struct Topic;

// Replaces the content of `message`. The topic's `seen_ms` is not part of it.
void to_message(const Topic& topic, state::Topic& message);
// Replaces the content of `topic`, and reuses its memory. `seen_ms` is the value that the topic had in to_message().
// `shift` is added to all times.
void from_message(const state::Topic& message, TimeMs seen_ms, Duration shift, Topic& topic);

// Replaces the content of `message`, and leaves its name empty.
void to_message(const Series& series, state::Series& message);
// Returns nullopt if the values are inconsistent.
std::optional<Series> from_message(const state::Series& message);

// Returns a serialized state::Consumer, which has no `seen_ms`. It is empty if all fields are empty.
std::string serialize_consumer(const model::ConsumerIdentity& consumer);
// Reverses serialize_consumer(). Returns an empty identity if `bytes` are malformed.
model::ConsumerIdentity parse_consumer(const std::string& bytes);

}  // namespace tidemark::history
