// To add a source, write one file in sources/, modeled on acknowledged_ranges.cc. Its namespace is the file name.
// - Date a fact by the time of its response, such as `consumers_at_ms`, not by `in.seen.now`. Polls repeat a response
//   until it is refreshed.
// - Choose an ID up to 255 that no source has ever had. The state file stores it, and `tidemark explain` shows the
//   name.
// - A fact cannot be withdrawn. A false use lowers an age, but a false quiet period can get a needed subscription
//   deleted.
// - Report no quiet period from `t` if `in.history.evidence.has_use_after(t)`. The source has missed one use and may
//   have missed more.
// - If you know only "at or after", use `make_activity_range()`, which also cuts off a stored period that the use
//   disproves.
// - A fact with an unknown time is ignored, and a time in the future counts as now.
#include "history/cursor/source.h"

#include <algorithm>
#include <array>
#include <cassert>

#include "evidence_sources.h"

namespace tidemark::history {

#define TIDEMARK_DECLARE_SOURCE(name) \
  namespace sources::name {           \
  extern const Source kSource;        \
  }
#define TIDEMARK_SOURCE_VALUE(name) sources::name::kSource,

TIDEMARK_EVIDENCE_SOURCES(TIDEMARK_DECLARE_SOURCE)

std::span<const Source> all_sources() {
  static const auto kSources = [] {
    std::array sorted{TIDEMARK_EVIDENCE_SOURCES(TIDEMARK_SOURCE_VALUE)};
    std::ranges::sort(sorted, {}, &Source::id);
    assert(std::ranges::adjacent_find(sorted, {}, &Source::id) == sorted.end());
    return sorted;
  }();
  return kSources;
}

std::string_view source_name(SourceId id) {
  const auto all = all_sources();
  const auto found = std::ranges::find(all, id, &Source::id);
  return found != all.end() ? found->name : "another Tidemark version";
}

Use make_activity_range(const CursorHistory& history, OptionalTime earliest, OptionalTime latest, Duration tolerance) {
  const bool was_missed = is_after(earliest, history.inactivity().since_ms + tolerance);
  return {earliest, was_missed ? latest : std::nullopt};
}

Facts facts_from_activity_timestamp(const CursorHistory& history, OptionalTime used_ms) {
  // Polls detect a move by comparing exact positions. After a broker crash, the stored position is only a lower bound.
  const OptionalTime undetected_until_ms =
      history.position.first_read_ms.or_else(history.coverage.last_position_check_ms);
  if (!used_ms || is_after(used_ms, undetected_until_ms + kClockError)) return {.possible_use_ms = used_ms};
  const OptionalTime earliest_ms = not_after(used_ms, undetected_until_ms);
  return {.uses = {make_activity_range(history, earliest_ms, undetected_until_ms, kMaxClockSkew)}};
}

// A write to the cursor ledger suggests a reset only if neither the TTL nor the backlog quota has moved the cursor. The
// ledger's entry 0 does not count, because every rollover writes it.
OptionalTime possible_reset_ms(const SourceInput& in) {
  const auto& cursor = in.seen.cursor;
  const auto& position = in.history.position;
  const auto drained_ms = later_of(cursor.expired_ms, later_of(position.expiry_moved_ms, position.eviction_moved_ms));
  const bool was_written = cursor.cursor_state == "Open" && cursor.cursor_ledger_last_entry > 0;
  return was_written && !drained_ms ? cursor.ledger_switched_ms : std::nullopt;
}

}  // namespace tidemark::history
