#pragma once
// Hand-written verdicts, and text forms of what an evaluation returns.

#include <initializer_list>
#include <string>
#include <vector>

#include "support/build_evaluation.h"
#include "support/catch.h"
#include "unit/builders/times.h"

namespace tidemark::testing {

using model::CursorVerdict;
using model::State;

inline constexpr TimeMs kNow = 1736467200000;

// Returns the full name of a topic. Without a slash, it is in the namespace "t/n".
inline std::string topic_name(const std::string& name) {
  return (name.find('/') == std::string::npos ? "persistent://t/n/" : "persistent://") + name;
}

// Returns a subscription that has been inactive for nine days and pins 1000 bytes.
inline CursorVerdict verdict(const std::string& topic, const std::string& name, State state = State::kAbandoned) {
  CursorVerdict result;
  result.topic = intern(topic_name(topic));
  result.cursor = intern(name);
  result.state = state;
  result.severity = descriptor_of(state).severity;
  result.consumer_gone = is_abandoned_or_unused(state);
  result.age.evidence_kind = model::EvidenceKind::kObserved;
  result.connection = state == State::kOk ? model::Connection::kConnected : model::Connection::kIdle;
  result.group = name;
  result.inactivity.since_ms = kNow - 9 * kDay;
  result.age.since_ms = kNow - 9 * kDay;
  result.pinned_bytes = 1000;
  return result;
}

inline model::StateSet states(std::initializer_list<State> list) {
  model::StateSet set;
  for (const auto state : list) set.add(state);
  return set;
}

inline results::Evaluation build(const std::vector<CursorVerdict>& cursors) {
  Poll poll;
  poll.at_ms = kNow;
  return build_evaluation(cursors, poll);
}

// Appends " TOPIC:CURSOR", with only the last part of the topic name.
inline void append_name(std::string& text, std::string_view topic, std::string_view cursor) {
  text.append(text.empty() ? "" : " ").append(topic.substr(topic.rfind('/') + 1)).append(":").append(cursor);
}

inline std::string subscriptions_of(const results::Evaluation& evaluation, const results::Filter& filter = {}) {
  std::string text;
  evaluation.for_each_subscription(filter,
                                   [&](const auto& one) { append_name(text, results::topic_of(one), one.cursor); });
  return text;
}

inline std::string cursors_of(const results::Evaluation& evaluation, const results::Filter& filter = {}) {
  std::string text;
  for (results::CursorReader reader(evaluation, filter); const auto* cursor = reader.next();)
    append_name(text, cursor->topic, cursor->cursor);
  return text;
}

}  // namespace tidemark::testing
