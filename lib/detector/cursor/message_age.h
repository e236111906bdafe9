#pragma once
// Estimates the age of the oldest message in a cursor's backlog.

#include <optional>

#include "detector/cursor/cursor_context.h"
#include "history/topic/topic_history.h"

namespace tidemark::detector {

// Returns when the oldest unacknowledged message was published, using the same timestamps as the broker's TTL and quota
// checks. Returns nullopt if there is no backlog, the position is outdated, or no timestamp is available.
std::optional<model::MessageAge> oldest_unacknowledged(const CursorContext& c,
                                                       const history::TopicHistory& topic_history);

// Like oldest_unacknowledged(), but returns an earlier time if other evidence, such as a past poll, shows that the
// backlog already existed then.
std::optional<model::MessageAge> earliest_sign_of_backlog(const CursorContext& c,
                                                          const history::TopicHistory& topic_history);

// Returns a lower bound on the age of the oldest unacknowledged message, or 0 if no timestamp is available. If the
// cursor may have advanced since its position was read, returns the age at the time of that read.
Duration backlog_age(const CursorContext& c, model::State state);

// Returns an upper bound on the ledger's close time, from its metadata or from history. Empty for the last ledger.
std::optional<model::MessageAge> latest_possible_close_time(const model::TopicView& topic,
                                                            const history::TopicHistory& topic_history,
                                                            const model::Ledger& ledger);

// Returns the age by which a broker that enforces the TTL has expired a message of the cursor, as of `until`. Brokers
// check the TTL periodically, and wait for 1.5 times the TTL if a subscription has consumers and fewer than 1000
// backlog entries. A consumer that disconnected within the last check interval counts as connected.
Duration max_unexpired_age(const CursorContext& c, std::chrono::seconds ttl, TimeMs until);

// Returns the topic's TTL. Returns nullopt if it has none, or if the cursor has a message that is clearly older than
// max_unexpired_age().
std::optional<Duration> enforced_ttl(const CursorContext& c);

}  // namespace tidemark::detector
