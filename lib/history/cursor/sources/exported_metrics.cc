// Restores the confirmed inactivity that an earlier run or another Tidemark instance exported to Prometheus, if the
// cursor has not changed since.
#include <algorithm>

#include "history/cursor/source.h"

namespace tidemark::history::sources::exported_metrics {
namespace {

// True if the cursor has moved, or has individually acknowledged more entries, since the export to Prometheus.
bool has_changed_since(const ExportedCursorValues& exported, const SourceInput& in) {
  const auto& cursor = in.seen.cursor;
  const auto& ledgers = in.seen.topic.ledgers;
  const auto& position = in.history.position;
  if (!exported.mark_delete) return false;
  // `position.acked_entries` includes one entry for each range beyond model::kMaxAckRanges, but the exported count does
  // not. Subtract these ranges before comparing.
  const auto unlisted_ranges = std::max<std::int64_t>(0, cursor.acked_ranges - std::ssize(cursor.acked));
  // entries_between() must know whether the exported position was at the end of its ledger. That ledger may have been
  // deleted, so infer the answer from the exported state: an `unused` or `ok` cursor counts as caught up.
  const bool was_caught_up = exported.state == model::State::kUnused || exported.state == model::State::kOk;
  return position.acked_entries - unlisted_ranges > exported.acked_entries ||
         model::entries_between(ledgers, model::clamp_entry_id(*exported.mark_delete), was_caught_up,
                                *position.mark_delete) != 0;
}

// True if a consumer may have been connected at the last scrape. It is then unknown when that consumer left.
bool may_have_had_consumer(const ExportedCursorValues& exported) {
  return !is_consumerless(exported.state) && is_after(exported.latest + kMaxMonitoringGap, exported.at);
}

// Returns until when the cursor was monitored without interruption, first by the Tidemark instance that exported the
// metrics and then by this instance. A gap of up to kMaxMonitoringGap between the two is ignored, unless a crash lost
// polls in it.
OptionalTime monitored_until(const ExportedCursorValues& exported, const SourceInput& in) {
  const auto until = exported.at + kMaxMonitoringGap;
  const auto compared_ms = in.history.position.read_ms;
  const auto taken_over_ms = not_before(in.seen.taken_over_ms, in.history.coverage.gap_end_ms);
  const bool has_crashed_since = is_after(in.history.coverage.crash_end_ms, exported.at);
  if (is_at_or_before(taken_over_ms, until) && !has_crashed_since) return compared_ms;
  return not_after(compared_ms, exported.at);
}

// Returns when the cursor was active and inactive, according to the metrics that Tidemark exported earlier.
Facts derive_facts(const SourceInput& in) {
  const auto exports = in.seen.exports;
  if (exports.empty()) return {};
  const auto* last_used = &exports.front();
  OptionalTime changed_ms;
  for (const auto& exported : exports) {
    if (later_of(last_used->earliest, exported.earliest) != last_used->earliest) last_used = &exported;
    if (in.history.position.mark_delete && has_changed_since(exported, in))
      changed_ms = later_of(changed_ms, exported.at);
  }
  const auto use_end_ms = may_have_had_consumer(*last_used) ? last_used->at + kMaxMonitoringGap : last_used->latest;
  Facts facts{.uses = {make_activity_range(in.history, last_used->earliest, use_end_ms)}};
  // Without a TTL, a move since the export is a use. The brokers' timestamps and metrics may both have missed it.
  const bool was_read_since = is_at_or_before(changed_ms, in.history.position.read_ms);
  if (was_read_since && in.seen.drains.ttl_seconds == 0) facts.uses.push_back({.earliest = changed_ms});

  // A client may have reset the cursor after the Tidemark instance that exported these metrics last read its position.
  // The cursor ledger would show such a reset.
  const auto used_ms = later_of(last_used->earliest, possible_reset_ms(in));

  // A scalable topic has no position to compare with the exported one, so its inactivity is only likely, not proven.
  const bool is_scalable = in.seen.topic.scalable;
  for (const auto& exported : exports) {
    const bool is_unchanged = (exported.mark_delete || is_scalable) && !is_at_or_before(exported.at, changed_ms);
    const bool missed_a_use =
        is_after(used_ms, exported.latest + kClockError) || in.history.evidence.has_use_after(exported.latest);
    if (!is_unchanged || missed_a_use || may_have_had_consumer(exported)) continue;
    facts.quiet.push_back(
        {exported.latest, monitored_until(exported, in), is_scalable ? Certainty::kLikely : Certainty::kProven});
  }
  return facts;
}

}  // namespace

extern constexpr Source kSource{.id = 30, .name = "Prometheus history", .facts = derive_facts};

}  // namespace tidemark::history::sources::exported_metrics
