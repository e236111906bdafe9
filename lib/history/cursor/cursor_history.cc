// Besides the uses that docs/limitations.md lists, these can make an age too high:
// - A cursor is reset, and the topic is unloaded or the cursor's ledger rolls over before the next read. If the
//   position differs from a known one, the confirmed age restarts. The estimate continues if a crash or a TTL can
//   explain the difference.
// - A cursor is reset once to the same position, after a read within two minutes of its last advance. That write to the
//   cursor ledger looks like the broker's own delayed write.
// - A cursor is reset to the same position a few times between two reads, while the broker checks its TTL.
// - A consumer acknowledges between two polls, and its broker crashes before the position is read. The age is corrected
//   when the topic is loaded, which tidemark-cleanup does before a removal.
// - A subscription is created again at the same position. The topic's next inspection notices that.
// - The state file is lost after a poll saw a consumer. The restore from Prometheus ignores the last 15 minutes without
//   a sample.
#include "history/cursor/cursor_history.h"

#include <utility>

#include "history/cursor/source.h"

namespace tidemark::history {
namespace {

Use later_use(const Use& a, const Use& b) { return {later_of(a.earliest, b.earliest), later_of(a.latest, b.latest)}; }

// Returns a new history for a subscription that was deleted and created again. The last consumer is copied from `old`
// if it was seen after the new creation time. That happens because Tidemark notices a re-creation late, only after the
// consumers have left.
CursorHistory history_after_recreation(const CursorHistory& old, const model::CursorView& cursor) {
  CursorHistory fresh;
  const auto consumer = old.consumers.last();
  if (consumer && is_at_or_before(cursor.metadata_created_ms, consumer->seen_ms))
    fresh.consumers.set_last_consumer(*consumer, consumer->seen_ms);
  return fresh;
}

// Returns when the cursor's position was last read, if monitoring has had a gap since then. A client may have started
// at any time after that read. Call it before `history` observes the poll.
OptionalTime last_read_before_gap(const CursorHistory& history, const Observation& seen, Duration min_pause) {
  const OptionalTime read_ms = history.position.read_ms;
  const bool follows_gap = seen.follows_gap || is_before(history.lifetime.seen_ms + min_pause, seen.now);
  const bool had_gap = is_after(history.coverage.gap_end_ms, read_ms);
  return follows_gap || had_gap ? read_ms.or_else(history.pauses.last_use_ms()) : std::nullopt;
}

// Returns the time from the last read of the position to the last poll, in which polls only counted the consumers.
InactivePeriod unchecked_period(const CursorHistory& history, Certainty certainty) {
  const OptionalTime now = history.lifetime.seen_ms;
  const Coverage& coverage = history.coverage;
  const OptionalTime from =
      history.consumers.is_connected() ? now : later_of(coverage.last_position_check_ms, coverage.use_end_ms);
  return {certainty == Certainty::kProven ? not_before(from, coverage.unbroken_since_ms()) : from, now, certainty};
}

}  // namespace

void CursorHistory::observe(const Observation& seen, const HistoryOptions& options) {
  const auto& cursor = seen.cursor;
  if (lifetime.was_replaced_by(cursor)) *this = history_after_recreation(*this, cursor);
  const OptionalTime inactive_since_ms = pauses.last_use_ms() ? OptionalTime{} : inactivity().since_ms;
  const OptionalTime unwatched_since_ms = last_read_before_gap(*this, seen, options.rhythm_merge);
  const InactivePeriod unchecked = unchecked_period(*this, Certainty::kProven);
  const bool has_new_creation_date = lifetime.observe(seen);

  const auto visit = consumers.observe(seen, coverage.first_position_check_ms);
  const auto move = position.observe(seen, {has_consumer(cursor) || visit.has_new_flow_request, coverage.use_end_ms});
  const bool is_new_position = move.read_ms && position.unchanged_since_ms == move.read_ms;
  if (is_new_position) verdict.stuck_since_ms = {};
  const auto reset = cursor_ledger.observe(seen, move);
  dispatch.observe(seen);
  backlog.observe(seen, move.entries != 0, options.lag_window, options.lag_floor);

  auto use = later_use({visit.consumer_present_ms, visit.consumer_present_ms}, later_use(move.use, reset));
  if (use.latest) {
    const auto connected_ms = has_consumer(cursor) ? cursor.connected_since_ms : std::nullopt;
    const auto dated_ms = move.is_dated ? use.earliest : use.latest;
    // Tidemark may have started during the first pause.
    if (inactive_since_ms && visit.consumer_present_ms)
      pauses.add(*inactive_since_ms, *inactive_since_ms, options.rhythm_merge);
    // A gap in the monitoring is part of the pause only if the cursor provably did not move during the gap.
    const bool has_stayed = move.previous && move.read_ms && move.entries == 0 && !move.use.latest && !reset.latest;
    const OptionalTime pause_end_ms = earlier_of(connected_ms, dated_ms);
    pauses.add(*not_after(pause_end_ms, has_stayed ? std::nullopt : unwatched_since_ms), *dated_ms,
               options.rhythm_merge);
    if (visit.consumer_present_ms) pauses.add_consumer();
    // The broker does not record when a consumer disconnects, so assume that the consumer stayed until Tidemark next
    // read the subscription's consumer count.
    if (!is_before(use.latest, visit.previous_count_ms)) use.latest = later_of(use.latest, consumers.counted_ms);
  }
  const CursorChanges changes{use, move, coverage.observe(seen, move.read_ms, use), has_new_creation_date};
  for (const Source& source : all_sources()) {
    const Facts facts = source.facts({seen, changes, *this});
    if (!facts.empty()) evidence.add(facts, source.id, seen.now);
  }
  // The first read after a gap in the monitoring also confirms the time that was watched before the gap.
  const bool is_first_read =
      changes.check.at && move.previous && is_before(unchecked.from, coverage.unbroken_since_ms());
  if (is_first_read && !move.may_hide_use && !use.latest)
    evidence.add({.quiet = {unchecked}}, kPollsSourceId, seen.now);
}

// Returns how long the cursor has been inactive. The time since its position was last read counts as inactive too,
// unless a poll has seen a consumer. That assumption is not stored, because the next read may disprove it.
SourcedInactivity CursorHistory::inactivity(const BacklogStart& backlog_start) const {
  if (!lifetime.seen_ms) return {};
  const auto now = *lifetime.seen_ms;
  auto current = evidence;
  current.add({.quiet = {unchecked_period(*this, Certainty::kLikely), unchecked_period(*this, Certainty::kProven)}},
              kPollsSourceId, now);
  return current.inactivity(now, not_after(backlog_start.estimate(), backlog.began_ms));
}

}  // namespace tidemark::history
