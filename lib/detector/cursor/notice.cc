#include "detector/cursor/notice.h"

#include <vector>

#include "base/time.h"
#include "detector/cursor/cursor_context.h"
#include "detector/cursor/job_schedule.h"
#include "model/finding.h"
#include "model/notices.h"
#include "model/protection.h"
#include "model/snapshot.h"
#include "model/states.h"

namespace tidemark::detector {
namespace {

// Returns when the present evidence first made the subscription abandoned, unused or suspect.
OptionalTime first_leftover_time(const CursorContext& c) {
  const OptionalTime inactive_ms = c.inactivity.since_ms;
  const OptionalTime abandoned_ms = inactive_ms + c.abandoned_after;
  const OptionalTime suspect_ms = not_before(c.backlog_since_ms(), c.inactivity.possible_use_ms) + c.abandoned_after;
  const OptionalTime overdue_ms = inactive_ms + max_expected_absence(c.expected_pause.value_or(Duration{0}));
  return not_before(earlier_of(abandoned_ms, suspect_ms), overdue_ms);
}

}  // namespace

OptionalTime leftover_since(const CursorContext& c, const model::CursorVerdict& verdict) {
  if (verdict.silence || !is_abandoned_unused_or_suspect(last_known_state(verdict))) return {};
  const OptionalTime remembered_ms = c.history.verdict.leftover_since_ms;
  if (verdict.state == model::State::kUnknown)
    return is_after(c.inactivity.used_ms, remembered_ms) ? std::nullopt : remembered_ms;
  const OptionalTime keep_ended_ms = verdict.expired_silence ? verdict.expired_silence->until_ms : std::nullopt;
  const OptionalTime earliest_ms =
      latest_of({c.inactivity.since_ms.or_else(c.now), c.history.verdict.kept_ms, keep_ended_ms});
  const OptionalTime since_ms = not_after(later_of(first_leftover_time(c).or_else(c.now), earliest_ms), c.now);
  // A TTL or a quota deletes the old messages that made the subscription a suspect, so an earlier answer still counts.
  return is_at_or_before(earliest_ms, remembered_ms) ? earlier_of(since_ms, remembered_ms) : since_ms;
}

std::vector<model::FoundNotice> notices_for(const model::Snapshot& snapshot, const model::CursorVerdict& verdict) {
  const bool is_protected = descriptor_of(verdict.protection).mutes_finding;
  return model::find_notices(snapshot, {verdict.topic, verdict.cursor, verdict.group, is_protected},
                             verdict.leftover_since_ms + snapshot.clock_offset,
                             snapshot.at_ms + snapshot.clock_offset.count());
}

}  // namespace tidemark::detector
