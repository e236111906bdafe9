#pragma once
// Tells a job that has just returned from a service that is steadily in use. Does no I/O, and is thread-safe. Times are
// on the brokers' clock.

#include <optional>

#include "base/time.h"
#include "cleanup/guard.h"
#include "history/cursor/observation.h"
#include "plan/plan.h"

namespace tidemark::cleanup {

// What is known about a subscription that the plan does not list, on one partition.
struct NamesakeUse {
  bool is_connected = false;
  OptionalTime connected_ms = {};  // when its longest-connected consumer connected
  OptionalTime flow_ms = {};       // when a consumer last requested messages
  bool has_backlog = false;
  history::BacklogStart backlog = {};
  OptionalTime created_ms = {};
  // These two come from the daemon's history; see RecordedActivity.
  OptionalTime recorded_use_ms = {};
  std::optional<Duration> recorded_pause = {};
};

// Returns the guard that is safe unless `use`, which has the name of `removal`, may have just returned after a long
// pause. A pause is long if it exceeds two days, or half of the inactivity of `removal`. The evidence is a backlog from
// before the pause, or the daemon's history. A job that has caught up leaves neither without a daemon, so the result is
// then unknown for a consumer that has connected since the plan, or has left within the hour before the plan.
GuardResult check_has_not_returned(TimeMs plan_ms, const plan::PlannedRemoval& removal, const NamesakeUse& use);

}  // namespace tidemark::cleanup
