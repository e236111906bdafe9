#pragma once
// Timestamps are milliseconds since the Unix epoch, as in Pulsar's admin API. Detection code receives the current time
// as an argument instead of reading a Clock.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace tidemark {

using TimeMs = std::int64_t;  // Milliseconds since the Unix epoch.
using Duration = std::chrono::milliseconds;

class Clock {
 public:
  virtual ~Clock() = default;
  virtual TimeMs now() const = 0;
  // Returns monotonic time in milliseconds, including system suspend. Compare it with now() to detect wall-clock jumps.
  virtual TimeMs steady() const { return now(); }
};

class SystemClock final : public Clock {
 public:
  TimeMs now() const override;
  TimeMs steady() const override;
};

// Parses a timestamp such as "2025-01-09T22:00:00Z". Seconds, fraction and UTC offset are optional. Returns nullopt if
// the text is invalid.
std::optional<TimeMs> parse_iso8601(std::string_view text);

// Formats a timestamp as "2025-01-09T22:00:00Z". Milliseconds are included if they are not zero.
std::string format_iso8601(TimeMs at);

}  // namespace tidemark
