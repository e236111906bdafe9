#pragma once
// What the admin API reports about a topic.
// An empty optional means that the value was not reported. Timestamps are Unix milliseconds on the local clock.
// "Broker stats" is the per-broker response that covers all loaded topics; "topic stats" is the per-topic one.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "model/cursor_view.h"
#include "model/ledgers.h"
#include "model/position.h"
#include "model/states.h"

namespace tidemark::model {

// Returns the mean message size from a topic's publish counters, or nullopt if nothing was published.
inline std::optional<double> bytes_per_message(std::int64_t bytes_in, std::int64_t messages_in) {
  if (messages_in <= 0 || bytes_in <= 0) return std::nullopt;
  return static_cast<double>(bytes_in) / static_cast<double>(messages_in);
}

// What the admin API reports about one partition or non-partitioned topic, merged from several responses.
struct TopicView {
  std::string name;
  std::string ns;
  std::string owner;  // the broker that last reported the topic
  Loaded loaded = Loaded::kUnknown;
  bool listed = false;  // the topic appears in its namespace's topic list
  bool system = false;
  bool pending = false;  // the first request for the topic's positions or metadata is still queued

  // When broker stats, topic stats, internalStats and internal-info were last read for this topic.
  OptionalTime broker_stats_at_ms;
  OptionalTime stats_at_ms;
  OptionalTime internal_stats_at_ms;
  OptionalTime internal_info_at_ms;

  // The topic's ledgers. The size of an open ledger covers the entries confirmed so far.
  Ledgers ledgers;
  bool ledger_open = false;  // the last ledger is open for writing
  std::optional<Position> last_confirmed;
  std::optional<std::int64_t> total_bytes;    // storageSize, counting one replica
  std::optional<std::int64_t> backlog_bytes;  // backlogSize of the slowest durable cursor
  std::int64_t compacted_bytes = 0;  // one replica of the compacted ledger, which `total_bytes` and `ledgers` omit
  std::int64_t compacted_entries = 0;
  std::optional<std::int64_t> messages_in;  // messages published since the topic was loaded
  std::optional<std::int64_t> bytes_in;
  // Average number of entries per message. It is below 1 if producers batch messages.
  std::optional<double> entries_per_message;
  std::optional<std::int64_t> publishers;
  double rate_in = 0;
  std::int64_t open_transactions = 0;
  std::int64_t ended_transactions = 0;      // transactions committed or aborted since the topic was loaded
  std::optional<std::int64_t> quota_bytes;  // effective backlog quota from topic stats; -1 means unlimited
  std::optional<std::int64_t> quota_seconds;
  OptionalTime compacted_ms;             // the last successful compaction since the topic was loaded
  bool reports_compaction_time = false;  // if false, as on Pulsar 2.8, an empty `compacted_ms` means nothing
  bool last_compaction_failed = false;
  // True if the latest topic stats show a failed offload to tiered storage, and no success after it. The broker forgets
  // both when it reloads the topic.
  bool last_offload_failed = false;
  OptionalTime last_ledger_created_ms;
  bool last_ledger_failed = false;  // true if the broker failed to create a ledger and the topic has no open ledger

  // The last time that the topic was confirmed to be unloaded, because no broker's stats listed it.
  OptionalTime confirmed_unloaded_ms;
  // True if the topic's stored cursor positions have been read since the topic was unloaded.
  bool positions_read_since_unload = false;
  // True if the topic may be loaded on a broker that sent no statistics.
  bool owner_unreachable = false;
  // True if the topic's latest stats exceeded poll.max_response_bytes, or its share in the broker stats.
  bool has_too_large_stats = false;
  // The subscriptions in the topic's latest response if that did not fit in memory.max_bytes, and otherwise 0.
  std::int64_t untracked_subscriptions = 0;

  // Interval between requests for this topic's stats, or for its internal-info if it is unloaded. 0 if no requests are
  // scheduled, as when replaying a recording.
  Duration refresh_interval{0};

  std::uint64_t epoch = 0;        // incremented each time a reload of the topic is detected
  OptionalTime epoch_started_ms;  // the topic was last loaded at or before this time
  OptionalTime modified_ms;       // when a ledger was last added to or removed from the topic's metadata
  // When the topic was created, on the metadata store's clock. It changes if the topic is deleted and created again.
  OptionalTime metadata_created_ms;

  std::string shadow_source;               // source topic if this is a shadow topic, otherwise empty
  std::vector<std::string> shadow_topics;  // shadow topics that have this topic as their source
  bool dead_letter_producer = false;       // a client's dead-letter producer is connected
  bool terminated = false;                 // the topic accepts no more messages

  // True for a scalable topic (Pulsar 5). This view then merges all of the topic's segments, and has no ledgers and no
  // cursor positions.
  bool scalable = false;
  // True if some segments could not be read. Sizes and backlogs are then lower bounds, and subscriptions may be
  // missing.
  bool has_unseen_segments = false;
  // The "persistent://" topic that this scalable topic was migrated from, and that still holds the oldest segments.
  // Empty if there is none.
  std::string migrated_from;
  // If this classic topic or partition was migrated: the name of the scalable topic that now contains it.
  std::string segment_of;

  std::vector<CursorView> cursors;

  // Returns the name for looking up the topic's policies and ProtectionMarks: its name before a migration to a scalable
  // topic, or else `name`. The result may end in "-partition-N".
  const std::string& classic_name() const { return migrated_from.empty() ? name : migrated_from; }
  // True if the topic's latest response did not fit in memory.max_bytes. `cursors` is then outdated and may lack some.
  bool has_untracked_cursors() const { return untracked_subscriptions > 0; }
  // True if the topic's size is known from its stats or its metadata. A topic that was never loaded has metadata (so
  // `modified_ms` is set) but no ledgers, and is known to be empty.
  bool has_size() const { return total_bytes || !ledgers.empty() || modified_ms; }
  // Returns the mean message size since the topic was loaded, or nullopt if nothing was published.
  std::optional<double> bytes_per_message() const {
    return model::bytes_per_message(bytes_in.value_or(0), messages_in.value_or(0));
  }
};

// Returns a topic's cursor, or nullptr. Tries binary search first, then linear search in case the cursors are unsorted.
inline const CursorView* find_cursor(const TopicView& topic, std::string_view name) {
  const auto& cursors = topic.cursors;
  auto at = std::ranges::lower_bound(cursors, name, std::less<>{}, &CursorView::name);
  if (at == cursors.end() || at->name != name) at = std::ranges::find(cursors, name, &CursorView::name);
  return at != cursors.end() ? &*at : nullptr;
}

// Views that are sorted by topic name.
using TopicViewList = std::vector<std::shared_ptr<const TopicView>>;

}  // namespace tidemark::model
