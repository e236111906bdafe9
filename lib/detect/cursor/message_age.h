#pragma once
// Estimates the age of the oldest message in a cursor's backlog.

#include <optional>
#include <string_view>

#include "detect/cursor/cursor_context.h"
#include "history/topic/topic_history.h"

namespace tidemark::detect {

// Evidence of a message's age: it was published at or before `at` and was last seen at `seen_ms`.
struct Oldest {
  TimeMs at = 0;
  std::string_view source;
  TimeMs seen_ms = 0;
};

// Returns nullopt if there is no backlog, the position is outdated, or no timestamp is available.
std::optional<Oldest> oldest_unacknowledged(const CursorContext& c, const history::TopicHistory& topic_history);

// Returns an upper bound on the ledger's close time, from its metadata or from history. Empty for the last ledger.
std::optional<Oldest> closed_by(const model::TopicView& topic, const history::TopicHistory& topic_history,
                                const model::Ledger& ledger);

// Returns how long past the TTL the broker may keep messages, as of `until`. Pulsar waits for 1.5 times the TTL if a
// subscription has consumers and fewer than 1000 backlog entries. A consumer that disconnected within the last expiry
// check interval counts as connected.
Duration expiry_grace(const CursorContext& c, std::chrono::seconds ttl, TimeMs until);

}  // namespace tidemark::detect
