#pragma once
// A source of evidence is a pure function that derives from one poll when a cursor was and was not used. Each file in
// sources/ defines one source as `sources::FILE_NAME::kSource`, and the build registers it. See
// docs/development/evidence.md.

#include <span>
#include <string_view>

#include "history/cursor/cursor_history.h"

namespace tidemark::history {

// What has changed about a cursor since the previous poll.
struct CursorChanges {
  Use use;  // the latest client activity shown by the consumers, the position or the cursor ledger
  PositionChange position;
  PositionCheck check;
  bool has_new_creation_date = false;
};

// The data from which a source of evidence infers a cursor's activity. It holds references, and must not outlive the
// poll.
struct SourceInput {
  const Observation& seen;  // this poll's data about the cursor
  const CursorChanges& changes;
  const CursorHistory& history;  // already updated by this poll, and by the sources that ran before this one
};

// A source of evidence: one way to tell when a cursor was used, such as from the broker's timestamps.
struct Source {
  SourceId id;                         // unique; sources run in ascending order
  std::string_view name;               // shown to operators as the source of an age
  Facts (*facts)(const SourceInput&);  // derives when the cursor was and was not used
};

// The IDs and names of those evidence sources (see sources/) that other code refers to.
inline constexpr SourceId kPollsSourceId = 0;
inline constexpr std::string_view kPollsSourceName = "observed";
inline constexpr SourceId kStoredMetadataSourceId = 10;

// Returns the sources in the order of their IDs. Thread-safe.
std::span<const Source> all_sources();
// Returns the display name of a source of evidence. An unknown ID comes from the state file of another version, and
// gets a name that says so. Thread-safe.
std::string_view source_name(SourceId id);

// Returns the time range of client activity that began at or after `earliest`. Normally the range has no upper bound.
// But if `history` wrongly shows the cursor as inactive since more than `tolerance` before `earliest`, Tidemark missed
// the activity. The range then ends at `latest`, so that the cursor's inactivity starts again there.
Use make_activity_range(const CursorHistory& history, OptionalTime earliest, OptionalTime latest,
                        Duration tolerance = kClockError);

// Converts `used_ms`, a broker's timestamp of client activity, to Facts. Activity from before Tidemark first read the
// cursor's exact position counts as certain. Later activity counts only as possible, because Tidemark's polls detect it
// without relying on the broker's clock.
Facts facts_from_activity_timestamp(const CursorHistory& history, OptionalTime used_ms);

// Returns a time after which a client may have reset the cursor, judging by a write to the cursor ledger. A reset
// leaves no other trace.
OptionalTime possible_reset_ms(const SourceInput& in);

}  // namespace tidemark::history
