// Derives a cursor's inactivity from Tidemark's own polls. The cursor was inactive between two reads of its position if
// they show no client activity.

#include "history/cursor/source.h"

namespace tidemark::history::sources::polls {
namespace {

// True if the cursor had a backlog of deliverable (not delayed) messages. With such a backlog, even a briefly connected
// consumer would probably have moved the cursor. The state `abandoned` implies a backlog, even if its size is unknown.
bool had_backlog(const CursorHistory& history) {
  const auto state = history.verdict.state;
  return state == model::State::kAbandoned || (history.pinned.bytes.value_or(0) > 0 && state != model::State::kDelayed);
}

// Returns when the cursor was active and inactive, according to the changes since Tidemark's previous poll.
Facts derive_facts(const SourceInput& in) {
  const auto& use = in.changes.use;
  const auto& position = in.changes.position;
  const auto& check = in.changes.check;
  const auto& coverage = in.history.coverage;
  // If a client used the cursor during a long gap between polls, record only the earliest possible time of that use.
  // Other evidence, such as the broker's timestamps, may show when the use ended.
  const bool is_use_time_imprecise = is_after(use.latest, use.earliest + kMaxMonitoringGap);
  Facts facts{.uses = {is_use_time_imprecise ? Use{use.earliest} : use}, .possible_use_ms = use.latest};
  if (!check.at) return facts;

  const auto unused_from = [&](OptionalTime at) { return later_of(at, coverage.use_end_ms); };
  const auto watched_from = [&](OptionalTime at) { return not_before(unused_from(at), coverage.gap_end_ms); };
  const auto likely_ms = had_backlog(in.history) ? unused_from(check.previous_ms) : watched_from(check.previous_ms);
  facts.quiet.push_back({likely_ms, check.at, Certainty::kLikely});
  if (!position.may_hide_use) {
    const auto compared_ms = earlier_of(position.previous_ms, check.previous_ms);
    const OptionalTime proven_ms = not_before(unused_from(compared_ms), coverage.unbroken_since_ms());
    facts.quiet.push_back({proven_ms, position.read_ms, Certainty::kProven});
  }
  // A topic that stayed unloaded had no clients, even during a gap in Tidemark's monitoring.
  if (check.stayed_unloaded) facts.quiet.push_back({unused_from(check.previous_ms), check.at, Certainty::kProven});
  return facts;
}

}  // namespace

extern constexpr Source kSource{.id = kPollsSourceId, .name = kPollsSourceName, .facts = derive_facts};

}  // namespace tidemark::history::sources::polls
