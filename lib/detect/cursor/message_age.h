#pragma once
// How old what waits is, and for how long the broker may let it be.

#include <optional>
#include <string_view>

#include "detect/cursor/cursor_context.h"
#include "history/topic/topic_history.h"

namespace tidemark::detect {

// The oldest message that is not acknowledged was published at `at` or before, and waited when that was seen last.
struct Oldest {
  TimeMs at = 0;
  std::string_view source;
  TimeMs seen_ms = 0;
};

// Empty while nothing waits, the place is not known well enough, or no document tells a time.
std::optional<Oldest> oldest_unacknowledged(const CursorContext& c, const history::TopicHistory& past);

// When a closed ledger was closed at the latest, by its document or by our own looks. Empty for the last one.
std::optional<Oldest> closed_by(const model::TopicView& topic, const history::TopicHistory& past,
                                const model::Ledger& ledger);

// How much longer than the TTL the broker had let messages be by `until`: who is connected and has little to do is left
// alone until half as long again, and so was, as far as we know, who left within a check of it.
Duration expiry_grace(const CursorContext& c, std::chrono::seconds ttl, TimeMs until);

}  // namespace tidemark::detect
