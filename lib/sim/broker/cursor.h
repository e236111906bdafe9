#pragma once
// A simulated cursor: its mark-delete position, individually acknowledged ranges, cursor ledger and stored metadata.
// The stored position is exact only after a graceful unload. See managed_ledger.h for entry indexes.

#include <cstdint>
#include <string>
#include <vector>

#include "sim/broker/managed_ledger.h"

namespace tidemark::sim {

// The entries with indexes in [from, to).
struct IndexRange {
  std::int64_t from = 0;
  std::int64_t to = 0;
};

// An acknowledged range (after, through] as the broker reports it. It never spans two ledgers.
struct PositionRange {
  Position after;
  Position through;
};

struct CursorLimits {
  std::int64_t max_entries_per_ledger = 50'000;
  // Age at which a cursor ledger is replaced with a new one.
  Duration rollover{std::chrono::hours{4}};
  // Maximum number of individually acknowledged ranges that are saved in the metadata store.
  std::int64_t max_ranges_in_metadata = 1000;
};

// The cursor's record in the metadata store, which internal-info returns.
struct StoredCursor {
  std::int64_t version = 0;
  TimeMs created_ms = 0;
  TimeMs modified_ms = 0;
  // ID of the cursor ledger, or -1 if there is none. Pulsar calls this field cursorsLedgerId.
  std::int64_t cursors_ledger_id = -1;
  Position mark_delete;
  std::vector<PositionRange> acked;
};

class Cursor {
 public:
  Cursor(std::string name, bool durable, Position mark_delete, std::int64_t index, TimeMs now);

  const std::string& name() const { return name_; }
  bool durable() const { return durable_; }
  const Position& mark_delete() const { return mark_delete_; }
  // Number of entries ever published up to and including the mark-delete position.
  std::int64_t mark_delete_index() const { return mark_delete_index_; }
  // Like mark_delete_index(), but for the read position: the entries before this index have been read for dispatch.
  std::int64_t read_index() const { return read_index_; }
  // Returns the individually acknowledged ranges after the mark-delete position, in ascending order.
  const std::vector<IndexRange>& acked() const { return acked_; }
  std::int64_t acked_entries() const;  // Counts individually acknowledged entries.
  std::int64_t backlog(const ManagedLedger& ledger) const;
  // Returns the individually acknowledged ranges as ledger:entry positions, split at ledger boundaries.
  std::vector<PositionRange> acked_ranges(const ManagedLedger& ledger) const;

  // Acknowledges the entries with indexes in [from, to). Returns true if the mark-delete position advanced.
  bool ack(const ManagedLedger& ledger, std::int64_t from, std::int64_t to);

  // Returns the ranges that contain the first `count` unacknowledged entries.
  std::vector<IndexRange> next_unacked(const ManagedLedger& ledger, std::int64_t count) const;

  // Resets the cursor to a position and discards its individually acknowledged ranges.
  void reset_to(Position mark_delete, std::int64_t index);
  // Advances the read position to the entry `index`. Never moves it backwards.
  void read_up_to(std::int64_t index) { read_index_ = index > read_index_ ? index : read_index_; }
  // Moves the read position back to the first entry after the mark-delete position.
  void rewind_read() { read_index_ = mark_delete_index_; }

  // Appends `writes` position updates to the cursor ledger, creating it or rolling it over as needed.
  void persist(Storage& storage, const CursorLimits& limits, std::int64_t writes, TimeMs now);
  // Replaces an open cursor ledger that is full or old. Pulsar 4.0 also does this periodically for idle cursors.
  void roll_over_if_due(Storage& storage, const CursorLimits& limits, TimeMs now);

  // Writes the position to the metadata store, as a graceful unload does.
  void close(const ManagedLedger& ledger, const CursorLimits& limits, TimeMs now);
  // Resets the cursor's in-memory state, as a topic load does.
  void load(TimeMs now);

  bool is_open() const { return open_; }  // True for cursor state "Open", false for "NoLedger".
  std::int64_t cursor_ledger() const { return cursor_ledger_; }
  std::int64_t cursor_ledger_last_entry() const { return cursor_ledger_last_entry_; }
  TimeMs ledger_switched_ms() const { return ledger_switched_ms_; }
  const StoredCursor& stored() const { return stored_; }

 private:
  // Adds the entries [from, to) to the acknowledged ranges, merging ranges that touch.
  void add_acked_range(std::int64_t from, std::int64_t to);
  // Writes the mark-delete position to the cursor's record in the metadata store.
  void write_to_metadata_store(std::int64_t cursors_ledger_id, TimeMs now);

  std::string name_;
  bool durable_;
  Position mark_delete_;
  std::int64_t mark_delete_index_;
  std::int64_t read_index_;
  std::vector<IndexRange> acked_;

  bool open_ = false;
  std::int64_t cursor_ledger_ = -1;
  std::int64_t cursor_ledger_last_entry_ = -1;
  TimeMs ledger_switched_ms_;  // When the cursor was last created or loaded, or its cursor ledger last rolled over.
  StoredCursor stored_;
};

}  // namespace tidemark::sim
