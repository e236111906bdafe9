#include "cleanup/apply/returning_job.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>

#include "base/time.h"
#include "base/units.h"
#include "cleanup/guard.h"
#include "detector/thresholds.h"
#include "model/name_glob.h"
#include "plan/plan.h"

namespace tidemark::cleanup {
namespace {

// Returns the longest pause before `run_ms` for which there is evidence.
Duration known_pause(const NamesakeUse& use, TimeMs run_ms, bool is_recent_run) {
  const Duration backlog_age{elapsed_ms(use.backlog.latest, run_ms).value_or(0)};
  // The daemon may not have seen this run yet.
  const Duration since_recorded_use{elapsed_ms(use.recorded_use_ms, run_ms).value_or(0)};
  // The history does not say when its last pause ended, so that pause counts only for a recent run.
  const Duration recorded = is_recent_run ? use.recorded_pause.value_or(Duration{0}) : Duration{0};
  return std::max({backlog_age, since_recorded_use, recorded});
}

}  // namespace

GuardResult check_has_not_returned(TimeMs plan_ms, const plan::PlannedRemoval& removal, const NamesakeUse& use) {
  constexpr Duration kMaxLongPause = std::chrono::days{2};
  constexpr Duration kRecentRun = std::chrono::days{1};
  const Duration long_pause = std::min(Duration{plan_ms - removal.inactive_since_ms} / 2, kMaxLongPause);
  const OptionalTime run_ms =
      use.is_connected ? use.connected_ms.or_else(plan_ms) : later_of(use.flow_ms, use.recorded_use_ms);
  if (!is_after(run_ms - long_pause, removal.inactive_since_ms)) return GuardResult::safe();
  // The subscription has not existed for a long pause.
  if (is_within(long_pause, use.created_ms, *run_ms)) return GuardResult::safe();

  const bool is_after_plan = is_after(run_ms, plan_ms);
  const bool is_recent_run = is_within(kRecentRun, run_ms, plan_ms);
  // The next run of a client with a generated name has another name.
  const bool may_still_run = is_recent_run && model::has_chosen_name(removal.group);
  if (!use.is_connected && !is_after_plan && !may_still_run) return GuardResult::safe();

  if (const Duration pause = known_pause(use, *run_ms, is_recent_run); pause > long_pause) {
    return GuardResult::unsafe(
        fmt::format("a consumer returned at {}, after about {}", format_iso8601(*run_ms), format_duration(pause)));
  }
  if (use.recorded_use_ms || !is_within(detector::kMaxReconnectTime, run_ms, plan_ms)) return GuardResult::safe();
  const bool has_no_old_backlog = !use.has_backlog || is_within(long_pause, use.backlog.estimate(), *run_ms);
  if (use.is_connected && !is_after_plan && has_no_old_backlog) return GuardResult::safe();
  return GuardResult::unknown(
      fmt::format("a consumer connected at {}, possibly after a long pause; use the daemon's history, or write a new "
                  "plan in an hour",
                  format_iso8601(*run_ms)));
}

}  // namespace tidemark::cleanup
