#pragma once
// What the admin API reports about a cursor and its consumers.
// An empty optional means that the value was not reported. Timestamps are Unix milliseconds on the local clock.
// "Broker stats" is the per-broker response that covers all loaded topics; "topic stats" is the per-topic one.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "model/names.h"
#include "model/position.h"
#include "model/segments.h"
#include "model/subscription_load.h"

namespace tidemark::model {

// A range of individually acknowledged entries: (after, through].
struct AckRange {
  Position after;
  Position through;
};

// Limits the acknowledged ranges kept per cursor. The full list can take megabytes, and detection needs only its start.
inline constexpr std::size_t kMaxAckRanges = 4096;

struct ConsumerIdentity;

struct Consumer {
  std::string name;
  std::int64_t available_permits = 0;
  std::int64_t unacked_messages = 0;
  bool blocked = false;  // the consumer has reached its limit of unacknowledged messages
  OptionalTime connected_ms = {};
  OptionalTime acked_ms = {};  // time of the consumer's last acknowledgment
  std::string address = {};
};

// What the admin API reports about one cursor, merged from several responses.
struct CursorView {
  std::string name;  // URL-decoded cursor name
  CursorKind kind = CursorKind::kSubscription;

  // Position data, from internalStats or, for unloaded topics, internal-info.
  std::optional<Position> mark_delete;
  std::optional<Position> read_position;
  OptionalTime position_at_ms;  // when the cursor position was read
  // True if the position comes from the metadata store and the cursor ledger may hold a newer one.
  bool position_is_lower_bound = false;
  bool position_outdated = false;          // true if the backlog has shrunk since the cursor position was read
  std::vector<AckRange> acked;             // individually acknowledged ranges; the list may be truncated
  std::int64_t acked_ranges = 0;           // the number of ranges, including those missing from `acked`
  std::int64_t read_ahead = 0;             // entries between the mark-delete and read positions; 0 if unknown
  bool missing_on_newest_segment = false;  // the subscription has no cursor on the newest segment of its scalable topic
  std::int64_t cursor_ledger = -1;
  std::int64_t cursor_ledger_last_entry = -1;
  std::string cursor_state;         // managed cursor state, such as "Open" or "NoLedger"
  OptionalTime ledger_switched_ms;  // when the cursor was opened, or its ledger last rolled over

  // Consumer data, from topic stats or broker stats, whichever is newer.
  std::optional<int> consumers;  // number of consumers; 0 if the topic is confirmed unloaded
  OptionalTime consumers_at_ms;
  OptionalTime connected_since_ms;  // connection time of the longest-connected consumer
  std::string type;                 // subscription type; "None" until a consumer connects after a topic load
  // Consumer details from topic stats. The list is cleared when the consumers change.
  std::vector<Consumer> consumer_list;
  std::shared_ptr<const ConsumerIdentity> consumer_identity;  // identifies one connected consumer; may be null
  std::optional<std::int64_t> backlog_entries;
  OptionalTime backlog_at_ms;
  // Number of delayed entries; only topic stats report it. It includes the entries that the broker has left unread
  // because they are expected to have the same delay.
  std::optional<std::int64_t> delayed_entries;
  std::optional<std::int64_t> messages_out;  // messages dispatched since the topic was loaded
  SubscriptionLoad load;
  std::string active_consumer;  // name of the active consumer of an Exclusive or Failover subscription
  bool replicated = false;
  bool has_expired = false;    // the TTL has expired some of its messages since the topic was loaded
  bool was_throttled = false;  // a dispatch rate limit has applied since the topic was loaded (Pulsar 4.0 and later)

  // Only on a scalable topic: the subscription's cursors on the segments that were seen, sorted by segment.
  std::vector<SegmentCursor> segments;

  // Activity timestamps that the broker keeps in memory. A topic reload resets them.
  OptionalTime flow_ms;                // when a consumer last requested messages (lastConsumedFlowTimestamp)
  OptionalTime dispatched_ms;          // the last dispatch to a consumer that is still connected
  bool reports_dispatch_time = false;  // if true, an empty `dispatched_ms` means that there was no dispatch
  OptionalTime mark_delete_advanced_ms;
  OptionalTime expired_ms;                    // the last TTL expiry (lastExpireTimestamp)
  std::optional<std::int64_t> expired_total;  // messages expired since the topic was loaded
  OptionalTime earliest_publish_ms;           // publish time of the oldest backlog message, if requested
  OptionalTime stats_at_ms;                   // when the topic stats were read

  // Creation and modification time of the cursor metadata, from internal-info.
  OptionalTime created_ms;
  OptionalTime modified_ms;
  // The creation time exactly as the metadata store reports it, without clock correction. A change shows that the
  // subscription was deleted and created again.
  OptionalTime metadata_created_ms;
  OptionalTime copied_ms;  // when the metadata was copied from another metadata store

  // For replicators: whether the connection to the remote cluster is up.
  std::optional<bool> connected;

  std::map<std::string, std::string> properties;  // subscriptionProperties (Pulsar 2.10 and later)
};

}  // namespace tidemark::model
