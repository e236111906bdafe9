#pragma once
// Decodes GET .../{topic}/internalStats, which lists a topic's ledgers and cursor positions. The request loads an
// unloaded topic. The response includes non-durable cursors without marking them. Cursor names are URL-decoded.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "model/cursor_view.h"
#include "model/ledgers.h"
#include "model/position.h"

namespace tidemark::pulsar {

// A cursor in an internalStats response.
struct InternalCursor {
  std::string name;
  std::optional<model::Position> mark_delete;
  std::optional<model::Position> read_position;
  std::vector<model::AckRange> acked;         // the first kMaxAckRanges individually acknowledged ranges
  std::int64_t acked_ranges = 0;              // total number of acknowledged ranges
  std::optional<std::int64_t> cursor_ledger;  // ID of the cursor's ledger; -1 if it has none
  std::int64_t cursor_ledger_last_entry = -1;
  std::string state;
  // When the cursor was opened, or its cursor ledger last rolled over (lastLedgerSwitchTimestamp).
  OptionalTime ledger_switched_ms;
  bool replicated = false;
};

// Returns when the broker opened the cursor, which it does when it loads the topic or creates the subscription. Returns
// nullopt if the cursor ledger may have just rolled over, because a rollover overwrites that timestamp.
inline OptionalTime opened_ms(const InternalCursor& cursor) {
  return cursor.state == "Open" && cursor.cursor_ledger_last_entry == 0 ? std::nullopt : cursor.ledger_switched_ms;
}

struct InternalStats {
  std::int64_t entries_added = 0;  // entries written since the topic was loaded
  std::int64_t entries = 0;
  std::int64_t total_bytes = 0;
  std::optional<model::Position> last_confirmed;
  std::string state;  // managed ledger state, such as "LedgerOpened"
  OptionalTime last_ledger_created_ms;
  // When the broker last failed to create a ledger for the topic.
  OptionalTime ledger_creation_failed_ms;
  std::vector<model::Ledger> ledgers;  // the broker reports 0 entries and 0 bytes for the open ledger
  std::vector<InternalCursor> cursors;
  std::vector<model::Ledger> schema_ledgers;      // ledgers that store the topic's schema; use only their IDs
  std::optional<model::Ledger> compacted_ledger;  // ledger with the compacted topic data; its ID is -1 if there is none
  // The totals of the older ledgers that Tidemark has dropped from `ledgers` to save memory. Decoding never sets it.
  std::optional<model::LedgerSums> omitted_ledgers = {};
};

// True if the response proves that the topic holds no message, not even a compacted one.
inline bool is_empty(const InternalStats& stats) {
  return stats.entries <= 0 && stats.entries_added <= 0 && stats.compacted_ledger && stats.compacted_ledger->id < 0;
}

// Decodes an internalStats response. Fails with kMalformed if it is invalid, and with kTruncated if it is incomplete.
// A response that reports entries but no ledgers is incomplete.
Result<InternalStats> decode_internal_stats(std::string_view body);

// How commands that poll only once, such as `scan` and `tidemark-cleanup`, retry an incomplete internalStats response.
// Pulsar 2.x fills in the ledger list asynchronously, and sometimes responds before it has done so.
inline constexpr int kIncompleteStatsRetries = 3;
inline constexpr Duration kIncompleteStatsRetryDelay{200};

// Parses at most `limit` ranges from an individuallyDeletedMessages string, for example
// "[(100:19..100:60],(101:-1..101:4]]". Each bound can be open or closed. Malformed ranges are skipped.
std::vector<model::AckRange> parse_ack_ranges(std::string_view text, std::size_t limit);

// Returns the names of a topic's shadow topics, taken from its cursors named "<replicator_prefix>-<shadow topic>".
std::vector<std::string> shadow_topics(const InternalStats& stats, const std::string& replicator_prefix);

}  // namespace tidemark::pulsar
