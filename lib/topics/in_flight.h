#pragma once
// A busy topic nearly always has a few unacknowledged messages. They are no backlog that anyone must watch.
// Thread-safe.

#include <algorithm>
#include <cstdint>
#include <limits>

#include "base/time.h"

namespace tidemark::topics {

// What a topic's stats say about its traffic.
struct Traffic {
  double rate_in = 0;  // messages per second
  std::int64_t messages_in = 0;
  std::int64_t bytes_in = 0;
  std::int64_t backlog_bytes = 0;  // of the slowest cursor
};

// Returns how many seconds of the present traffic a backlog of `entries` can be. An entry may be a large batch, so the
// topic's backlog in bytes counts too.
inline float backlog_seconds(const Traffic& topic, std::int64_t entries) {
  if (entries <= 0) return 0;
  if (!(topic.rate_in > 0) || topic.messages_in <= 0 || topic.bytes_in <= 0)
    return std::numeric_limits<float>::infinity();
  const double message_bytes = static_cast<double>(topic.bytes_in) / static_cast<double>(topic.messages_in);
  const double messages =
      std::max(static_cast<double>(entries), static_cast<double>(topic.backlog_bytes) / message_bytes);
  return static_cast<float>(std::min<double>(messages / topic.rate_in, std::numeric_limits<float>::max()));
}

// True if a backlog is far below detect.lag_floor: up to 30 seconds of traffic by default.
inline bool is_in_flight(float seconds, Duration lag_floor) {
  constexpr double kShareOfLagFloor = 0.05;
  return seconds <= kShareOfLagFloor * std::chrono::duration<double>(lag_floor).count();
}

}  // namespace tidemark::topics
