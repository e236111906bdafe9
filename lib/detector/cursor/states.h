#pragma once
// One pure predicate per cursor state. They are tried in the order of model::kStates and the first match wins. See
// docs/detection.md.

#include "detector/cursor/cursor_context.h"

namespace tidemark::detector::states {

// True if the data needed to classify the cursor is missing or outdated.
bool is_unknown(const CursorContext& c);
// True if a seek or reset recently moved the cursor back.
bool is_rewound(const CursorContext& c);
// True if the whole backlog consists of delayed messages that are not yet due.
bool is_delayed(const CursorContext& c);
// True if the subscription pins storage, has no consumer and has been inactive for detect.abandoned_after.
bool is_abandoned(const CursorContext& c);
// True if the subscription has no consumer, no sign of recent use, and a backlog older than detect.abandoned_after.
bool is_suspect(const CursorContext& c);
// True if consumers keep connecting, but the cursor has had a backlog without moving for detect.abandoned_after.
bool reconnects_without_progress(const CursorContext& c);
// True if the subscription has a backlog but no consumer.
bool is_idle(const CursorContext& c);
// True if the subscription is as inactive as an abandoned one, but is not known to pin storage.
bool is_unused(const CursorContext& c);
// True if unacknowledged messages block delivery, or the consumers receive messages but acknowledge none.
bool is_unacked_blocked(const CursorContext& c);
// True if an unacknowledged message holds the cursor back although later messages are acknowledged.
bool is_ack_hole(const CursorContext& c);
// True if the broker is failing to dispatch, replicate, compact or take deduplication snapshots.
bool is_stalled(const CursorContext& c);
// True if the cursor is not keeping up with the producers.
bool is_lagging(const CursorContext& c);

// For a cursor that is otherwise `ok`, true if its backlog may be older than detect.stuck_after, and polls have not
// observed it for long enough to rule out `stalled` and `lagging`.
bool needs_more_history(const CursorContext& c);

// Returns when the broker stopped dispatching. This is normally `observed_ms`, the time when a poll first noticed. If
// dispatch had stopped before the first poll, the broker's timestamps may give an earlier time.
OptionalTime dispatch_stopped_ms(const CursorContext& c, OptionalTime observed_ms);

// Returns the consumer whose unacknowledged messages keep the cursor from advancing, or null if the statistics do not
// identify one. The result points into `c.cursor`.
const model::Consumer* find_blocking_consumer(const CursorContext& c);

// True if a subscription has provably been inactive for detect.abandoned_after, but its exact backlog is unknown
// because its topic is unloaded.
bool is_inactive_with_unknown_size(const CursorContext& c);

// True for the states in which a cursor has a backlog that it should be consuming, but does not advance.
bool is_stuck(model::State state);

// True if the backlog has grown since the cursor reached its position.
bool has_growing_backlog(const CursorContext& c);

// True for the subscription types in which all consumers receive messages.
bool is_shared(const model::CursorView& cursor);

// Returns the time after which the subscription has provably had no consumer, or nullopt if it may have one now.
OptionalTime no_consumer_since(const CursorContext& c);

// True if the subscription has no consumer, and no activity within detect.abandoned_after is known.
bool is_consumer_gone(const CursorContext& c);

// Returns when the subscription will have had no consumer for an hour, or for detect.abandoned_after if that is
// shorter. Returns nullopt if that time has passed, or if it may have a consumer now.
OptionalTime reconnect_wait_end(const CursorContext& c);

// True if unacknowledged messages keep the broker from sending more to the subscription's consumers.
bool delivery_is_blocked(const CursorContext& c);

// Returns since when connected consumers have acknowledged nothing although the subscription had a backlog. Returns
// nullopt unless they have received some of it.
OptionalTime unacknowledged_since(const CursorContext& c);

// True if a consumer that is eligible for dispatch has available permits. Failover standby consumers are ignored.
bool has_available_permits(const model::CursorView& cursor);

// True if, for at least `length`, the subscription's consumers were ready but received nothing while the topic had an
// open transaction. A broker dispatches no entry that follows the first entry of an open transaction.
bool waits_for_transaction(const CursorContext& c, Duration length);

}  // namespace tidemark::detector::states
