#pragma once
// A source of evidence is a pure function from one poll to facts. Each file in sources/ defines one as
// `sources::FILE_NAME::kSource`, and the build registers it. See docs/development/evidence.md.

#include <span>
#include <string_view>

#include "history/cursor/cursor_history.h"

namespace tidemark::history {

// How a poll differs from the previous ones.
struct Changes {
  Use use;  // the last use that any of the comparisons shows
  PositionChange position;
  PositionCheck check;
  bool has_new_creation_date = false;
};

// The input of a Source. It holds references, and must not outlive the poll.
struct SourceInput {
  const Observation& seen;
  const Changes& changes;
  const CursorHistory& history;  // includes this poll's responses, and the facts of the sources with a lower ID
};

struct Source {
  SourceId id;            // unique; sources run in ascending order
  std::string_view name;  // shown to operators as the source of an age
  Facts (*facts)(const SourceInput&);
};

// The sources that other code refers to.
inline constexpr SourceId kPollsId = 0;
inline constexpr std::string_view kObserved = "observed";
inline constexpr SourceId kStoredMetadataId = 10;

// Returns the sources in the order of their IDs. Thread-safe.
std::span<const Source> all_sources();
// Returns an empty name if no source has this ID. Thread-safe.
std::string_view source_name(SourceId id);

// Returns a use at or after `earliest`. If a stored quiet period covers that time, the period is wrong, so the use is
// extended to `latest` to cancel it. `tolerance` is the possible error of `earliest`.
Use reported_use(const CursorHistory& history, OptionalTime earliest, OptionalTime latest,
                 Duration tolerance = kClockError);

// Converts a broker's timestamp of a use to facts. A time before Tidemark's first position check becomes a Use. A later
// one is only a possible use, because polls detect those without relying on the broker's clock.
Facts use_before_polls(const CursorHistory& history, OptionalTime used_ms);

// Returns a time after which a client probably wrote to the cursor ledger. That write is the only trace of a reset.
OptionalTime possible_reset_ms(const SourceInput& in);

}  // namespace tidemark::history
