#pragma once
// A timestamp that may be unknown. Unlike std::optional, it has no `<`, which would treat an unknown time as the
// earliest one. Each function here says what it does with an unknown time. All are thread-safe.

#include <algorithm>
#include <cassert>
#include <limits>
#include <optional>

#include "base/time.h"

namespace tidemark {

class OptionalTime {
 public:
  constexpr OptionalTime() = default;
  constexpr OptionalTime(std::nullopt_t) {}
  constexpr OptionalTime(TimeMs at) : at_(at) {}
  constexpr OptionalTime(const std::optional<TimeMs>& at) : at_(at.value_or(kUnknown)) {}

  constexpr bool has_value() const { return at_ != kUnknown; }
  constexpr explicit operator bool() const { return has_value(); }
  constexpr TimeMs operator*() const {
    assert(has_value());
    return at_;
  }
  constexpr TimeMs value_or(TimeMs other) const { return has_value() ? at_ : other; }
  constexpr OptionalTime or_else(OptionalTime other) const { return value_or(other.at_); }
  constexpr std::optional<TimeMs> get() const { return has_value() ? std::optional(at_) : std::nullopt; }

  bool operator==(const OptionalTime&) const = default;

 private:
  static constexpr TimeMs kUnknown = std::numeric_limits<TimeMs>::min();
  TimeMs at_ = kUnknown;
};

// These operators add a duration to a time or subtract it. An unknown time stays unknown.
constexpr OptionalTime operator+(OptionalTime at, Duration length) { return at ? *at + length.count() : at; }
constexpr OptionalTime operator-(OptionalTime at, Duration length) { return at + -length; }

// These comparisons return false if either time is unknown.
constexpr bool is_before(OptionalTime a, OptionalTime b) { return a && b && *a < *b; }
constexpr bool is_after(OptionalTime a, OptionalTime b) { return is_before(b, a); }
constexpr bool is_at_or_before(OptionalTime a, OptionalTime b) { return a && b && *a <= *b; }

// These functions return the earlier or the later of two times. If one time is unknown, they return the other.
constexpr OptionalTime earlier_of(OptionalTime a, OptionalTime b) { return is_before(b, a) ? b : a.or_else(b); }
constexpr OptionalTime later_of(OptionalTime a, OptionalTime b) { return is_after(b, a) ? b : a.or_else(b); }

// Clamp `at` to a lower or upper limit. An unknown `at` stays unknown, and an unknown limit is ignored.
constexpr OptionalTime not_before(OptionalTime at, OptionalTime limit) { return is_before(at, limit) ? limit : at; }
constexpr OptionalTime not_after(OptionalTime at, OptionalTime limit) { return is_after(at, limit) ? limit : at; }

// Returns the milliseconds from `since` to `now`, at least 0. Empty if `since` is unknown.
constexpr std::optional<std::int64_t> elapsed_ms(OptionalTime since, TimeMs now) {
  if (!since) return std::nullopt;
  return std::max<TimeMs>(0, now - *since);
}

}  // namespace tidemark
