// Derives a cursor's inactivity from the metadata store: the cursor's creation and modification times, and the close
// times of the topic's ledgers.

#include "history/cursor/source.h"

namespace tidemark::history::sources::stored_metadata {
namespace {

// Returns when the cursor was active and inactive, according to the timestamps in the metadata store.
Facts derive_facts(const SourceInput& in) {
  const auto& topic = in.seen.topic;
  const auto& cursor = in.seen.cursor;
  if (!cursor.mark_delete) return {};

  // A client acknowledged the entry at the mark-delete position after it was written, so the cursor was used after that
  // write. If a TTL or a quota moved the cursor instead, the error is safe: it only shortens the inactivity.
  const auto acknowledged_ms = earliest_write_time(topic.ledgers, *cursor.mark_delete);
  const bool may_be_client =
      in.history.position.was_first_read_at_or_after(cursor) && !is_advanced_only_by_ttl(in.seen);
  const auto used_ms = may_be_client ? acknowledged_ms : std::nullopt;
  const bool may_be_expiry = last_advance_may_be_expiry(cursor) && is_before(used_ms, cursor.mark_delete_advanced_ms);
  auto facts = may_be_expiry ? Facts{.possible_use_ms = used_ms} : facts_from_activity_timestamp(in.history, used_ms);
  if (!cursor.acked.empty()) facts.possible_use_ms = previous_ledger_close(topic.ledgers, cursor.acked.back().through);
  // Creating a subscription counts as a use. Record it only when the creation time is first read, because later polls
  // may mistake the time of a metadata store migration for the creation time.
  if (in.changes.has_new_creation_date) facts.uses.push_back({cursor.created_ms});
  if (!in.seen.is_unloaded()) return facts;

  // Cursor metadata that was copied from another metadata store has lost the time of the topic's unload. Use the time
  // of the copy instead: if there is no cursor ledger, nothing was acknowledged since then.
  const bool is_untouched_copy = !cursor.modified_ms && cursor.cursor_ledger == -1;
  const auto unchanged_ms = is_untouched_copy ? cursor.copied_ms : clean_unload_ms(topic, cursor);
  if (is_after(acknowledged_ms, unchanged_ms) || in.history.evidence.has_use_after(unchanged_ms)) return facts;
  const auto backlog_ms = backlog_start(topic, cursor).latest;
  const auto certainty = backlog_ms && !is_untouched_copy ? Certainty::kProven : Certainty::kNoTraffic;
  facts.quiet.push_back({not_before(unchanged_ms, backlog_ms), cursor.position_at_ms, certainty});
  return facts;
}

}  // namespace

extern constexpr Source kSource{.id = kStoredMetadataSourceId, .name = "stored metadata", .facts = derive_facts};

}  // namespace tidemark::history::sources::stored_metadata
