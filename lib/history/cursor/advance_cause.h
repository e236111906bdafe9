#pragma once
// Determines whether a client, the message TTL or the backlog quota advanced a cursor. Only client advances count as
// activity; see docs/detection.md.

#include <cstdint>
#include <optional>

#include "model/position.h"
#include "model/snapshot.h"

namespace tidemark::history {

// The effective topic policies that allow the broker to discard backlog.
struct DrainPolicies {
  std::int64_t ttl_seconds = 0;  // 0 if there is no TTL
  std::optional<model::BacklogQuota> quota;
  Duration expiry_check{0};                     // interval between the broker's message expiry checks
  std::optional<model::Position> slowest = {};  // normalised position of the slowest durable cursor; set if `quota` is
};

// Values recorded for the cursor before it advanced.
struct PreviousObservation {
  std::uint64_t epoch = 0;         // topic reload count when the cursor's previous position was read
  std::int64_t expired_total = 0;  // expired-message counter when the previous position was read
  std::optional<TimeMs> flow_ms;
  bool draining = false;  // the TTL caused the previous advance and no client has been active since
};

// True if the cursor's last advance happened within a second of its last message expiry.
bool last_advance_was_expiry(const model::CursorView& cursor);

// Returns the close time of the last listed ledger before the one that contains `position`, if known.
std::optional<TimeMs> previous_ledger_close(const model::Ledgers& ledgers, const model::Position& position);

// Counts the individually acknowledged entries after the mark-delete position. Each range beyond model::kMaxAckRanges
// counts as one entry.
std::int64_t individually_acked_entries(const model::Ledgers& ledgers, const model::CursorView& cursor);

// True if a client has written to the cursor ledger, whose last entry was `before` when it was read at `before_ms`.
// `before` has a negative ledger ID if there was no such ledger. With an unchanged mark-delete position, this shows a
// reset to that position.
bool wrote_to_cursor_ledger(const model::CursorView& cursor, const model::Position& before, TimeMs before_ms);

enum class AdvanceCause { kClient, kExpiry, kEviction };

// Returns whether a client, the TTL or the backlog quota moved the cursor forward by `entries` entries. `cursor` holds
// the values read after the move.
AdvanceCause advance_cause(const PreviousObservation& before, const model::TopicView& topic,
                           const model::CursorView& cursor, std::int64_t entries, const DrainPolicies& drains);

}  // namespace tidemark::history
