#pragma once
// Keeps a trend finding for as long as its cause persists. A trend near its threshold, or under a weekly cycle, is
// detected only in some polls, so the finding is held in between. After a cleanup, the old samples would show the trend
// for days, so they are ignored from then on.
// A trend that is mostly reconstructed is not held, because it must end with the data from which it was estimated.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <tuple>

#include "detect/rules/rule_state.h"

namespace tidemark::detect {

// A trend that a rule has detected in one poll.
struct DetectedTrend {
  TimeMs since_ms = 0;
  // The cause counts as removed when its size, in a unit that the rule chooses, falls below this value.
  std::int64_t floor = 0;
  std::int64_t cause = 0;  // tells the causes of one rule apart
};

struct HeldTrend : RuleState {
  Timestamp detected;  // the last poll that detected the trend; not set once its cause is removed
  Timestamp removed;   // when a cause was last removed; the rule must ignore earlier samples
  Timestamp since;
  std::int64_t floor = 0;
  std::int64_t cause = 0;

  auto fields() { return std::tie(detected, removed, since, floor, cause); }

  // The finding is held for half of `window`, which is normally the period over which the rule looks for the trend.
  bool is_held(TimeMs now, Duration window) const {
    return detected.ms != 0 && Duration{now - detected.ms} <= window / 2;
  }

  // Call once per poll with the current size of the held cause, if it is known. Returns true if the state has changed.
  bool update(TimeMs now, Duration window, std::optional<std::int64_t> size, std::optional<DetectedTrend> trend) {
    const bool held = is_held(now, window);
    if (held && size && *size < floor) {
      detected = {};
      removed = {now};
      return true;
    }
    if (!trend) return false;
    // The floor must not follow a cleanup that takes several polls.
    floor = held && cause == trend->cause ? std::max(floor, trend->floor) : trend->floor;
    cause = trend->cause;
    since = {trend->since_ms};
    detected = {now};
    return true;
  }
};

}  // namespace tidemark::detect
