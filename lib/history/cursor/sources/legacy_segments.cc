// Derives the inactivity of a scalable topic's subscription from the partitions that the topic was migrated from.
// Unlike new segments, those partitions report positions and timestamps.

#include "history/cursor/source.h"

namespace tidemark::history::sources::legacy_segments {
namespace {

// Returns when a scalable topic's subscription was active and inactive on the partitions that the topic was migrated
// from.
Facts derive_facts(const SourceInput& in) {
  const auto& [used_ms, since_ms, confirmed_ms] = in.seen.inactivity_on_legacy_segments;
  if (!since_ms || in.history.evidence.has_use_after(since_ms)) return {};
  return {.uses = {make_activity_range(in.history, used_ms, since_ms)},
          .quiet = {{since_ms, in.seen.now, Certainty::kLikely}, {confirmed_ms, in.seen.now, Certainty::kProven}}};
}

}  // namespace

extern constexpr Source kSource{.id = 50, .name = "the topic before its migration", .facts = derive_facts};

}  // namespace tidemark::history::sources::legacy_segments
