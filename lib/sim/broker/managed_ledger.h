#pragma once
// Simulates the ledgers of one topic, including rollover and trimming. Single entries are not stored. Their sizes and
// publish times are interpolated from each ledger's totals and from the time span of each publish() call.
//
// The index of a position is the number of entries published up to and including it since the topic was created.
// Indexes stay valid after ledgers are deleted.

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "base/time.h"
#include "model/position.h"

namespace tidemark::sim {

using model::Position;

// Allocates ledger IDs, places ledgers on bookies and counts written and deleted bytes for the whole cluster.
class Storage {
 public:
  // The bookies that store one ledger, and the number of replicas of each entry (the write quorum).
  struct Placement {
    std::uint32_t bookies = 0;  // Bit i is set if bookie i stores a part of the ledger.
    int copies = 0;
  };

  Storage() = default;
  Storage(std::size_t bookies, int write_quorum)
      : bookie_totals(bookies), writable_(bookies, true), write_quorum_(write_quorum) {}

  std::int64_t allocate_id() {
    ++ledgers_created;
    return next_id_++;
  }
  // Selects the bookies that store a new ledger. If `write_quorum` is empty, the cluster's default is used.
  Placement choose_placement(std::int64_t ledger_id, std::optional<int> write_quorum = {}) const;
  void set_writable(std::size_t bookie, bool writable) { writable_.at(bookie) = writable; }
  void record_write(Placement placement, std::int64_t entries, std::int64_t bytes);
  // Records that a ledger of `bytes` was deleted from the bookies in `placement`.
  void record_ledger_deletion(Placement placement, std::int64_t entries, std::int64_t bytes);

  bool stripes_ledgers = false;         // If true, the ensemble of each ledger is all writable bookies.
  std::int64_t entry_header_bytes = 0;  // What a bookie stores per entry in addition to its payload.
  std::int64_t deleted_bytes = 0;       // Total size of the deleted ledgers, not counting replicas.
  std::int64_t ledgers_created = 0;
  std::int64_t ledgers_deleted = 0;

  // Cumulative bytes written, entries written and bytes deleted on one bookie.
  struct BookieTotals {
    std::int64_t written = 0;
    std::int64_t entries = 0;
    std::int64_t deleted = 0;
  };
  std::vector<BookieTotals> bookie_totals;

 private:
  std::int64_t next_id_ = 1;
  std::vector<bool> writable_;
  int write_quorum_ = 0;
};

struct LedgerLimits {
  std::int64_t max_entries = 50'000;
  std::int64_t max_bytes = std::int64_t{2048} << 20;
  // A full ledger stays open until it is min_rollover_age old. A non-empty ledger is closed once it is max_rollover_age
  // old.
  Duration min_rollover_age{std::chrono::minutes{10}};
  Duration max_rollover_age{std::chrono::minutes{240}};
};

// The retention time and size of a topic. A value of -1 means unlimited.
struct RetentionPolicy {
  std::int64_t minutes = 0;
  std::int64_t megabytes = 0;
};

struct SimLedger {
  std::int64_t id = 0;
  Storage::Placement placement;
  std::int64_t first_index = 0;   // Number of entries in all earlier ledgers, including deleted ones.
  std::int64_t bytes_before = 0;  // Size of all earlier ledgers, including deleted ones.
  std::int64_t entries = 0;
  std::int64_t bytes = 0;
  TimeMs opened_ms = 0;
  TimeMs closed_ms = 0;    // When the ledger was closed; 0 while it is open.
  bool offloaded = false;  // Moved from BookKeeper to tiered storage.

  std::int64_t end_index() const { return first_index + entries; }
};

class ManagedLedger {
 public:
  ManagedLedger(Storage& storage, const LedgerLimits& limits, TimeMs now, std::optional<int> write_quorum = {});

  const std::deque<SimLedger>& ledgers() const { return ledgers_; }
  const SimLedger& last() const { return ledgers_.back(); }
  const SimLedger* find(std::int64_t id) const;

  // The stored entries have the indexes [begin_index(), end_index()).
  std::int64_t end_index() const { return ledgers_.back().end_index(); }
  std::int64_t begin_index() const { return ledgers_.front().first_index; }
  std::int64_t total_bytes() const;
  std::int64_t total_entries() const { return end_index() - begin_index(); }
  // The entries and bytes written since the topic was loaded.
  std::int64_t entries_since_load() const { return entries_since_load_; }
  std::int64_t bytes_since_load() const { return bytes_since_load_; }
  // Returns the position that internalStats reports as lastConfirmedEntry.
  Position last_confirmed() const;

  // Convert between ledger:entry positions and entry indexes, which count entries since the topic was created. A
  // position in a deleted ledger resolves to the start of the next ledger.
  std::int64_t index_of(const Position& position) const;
  Position position_at(std::int64_t index) const;
  // Returns the read position of a cursor that has read the topic's first `index` entries.
  Position read_position_at(std::int64_t index) const;
  // Returns the ledger that contains the entry at `index`, or the last ledger if `index` is past the end.
  const SimLedger& ledger_at(std::int64_t index) const;
  std::int64_t bytes_after(const Position& position) const;
  // Returns the publish time of the topic's entry number `index`, counted from 0. An index that is not stored resolves
  // to the nearest stored entry. Returns 0 if there is none.
  TimeMs published_ms(std::int64_t index) const;
  std::int64_t count_entries_published_by(TimeMs until_ms) const;  // Counts entries published by `until_ms`.

  // Appends `count` entries spread evenly over the time (from, to], rolling over ledgers as needed.
  void publish(std::int64_t count, std::int64_t entry_bytes, TimeMs from, TimeMs to);

  // Closes the current ledger if it has entries and is older than max_rollover_age. Returns true if it did.
  bool roll_if_old(TimeMs now);

  // Deletes the ledgers that all durable cursors have consumed and that the retention policy no longer keeps. `slowest`
  // is the entry index of the slowest durable cursor. Returns true if any ledger was deleted.
  bool trim(std::int64_t slowest, const RetentionPolicy& retention, TimeMs now);
  // Returns the position of the last entry of the most recently trimmed ledger.
  Position last_deleted() const { return last_deleted_; }

  // Moves the ledgers that were closed at or before the time `closed_until` to tiered storage.
  void offload(TimeMs closed_until);
  std::int64_t offloaded_bytes() const;

  // Simulates a topic load: closes the last ledger, or deletes it if it is empty, and opens a new one.
  void load(TimeMs now);

  // Version and timestamps of the topic's ledger list in the metadata store. Every change to the list increments the
  // version.
  std::int64_t version() const { return version_; }
  TimeMs created_ms() const { return created_ms_; }
  TimeMs modified_ms() const { return modified_ms_; }

 private:
  // Entries of one ledger that were published at even intervals. They have the indexes [first_index, last_index].
  struct PublishSpan {
    std::int64_t first_index = 0;
    std::int64_t last_index = 0;
    TimeMs first_ms = 0;
    TimeMs last_ms = 0;
  };

  void open_ledger(TimeMs now);
  void roll_over_ledger(TimeMs now);
  void record_metadata_update(TimeMs now);
  // Returns how many more entries of `entry_bytes` fit in the open ledger. Unlimited until it is min_rollover_age old.
  std::int64_t remaining_capacity(std::int64_t entry_bytes, TimeMs now) const;

  Storage& storage_;
  LedgerLimits limits_;
  std::optional<int> write_quorum_;
  std::deque<SimLedger> ledgers_;          // The topic's ledgers, oldest first. There is always at least one.
  std::deque<PublishSpan> publish_spans_;  // The publish times of the stored entries, oldest first.
  std::int64_t entries_since_load_ = 0;
  std::int64_t bytes_since_load_ = 0;
  std::optional<Position>
      last_confirmed_override_;  // The position to report as lastConfirmedEntry while the current ledger is empty.
  Position last_deleted_;
  std::int64_t version_ = 0;
  TimeMs created_ms_ = 0;
  TimeMs modified_ms_ = 0;
};

}  // namespace tidemark::sim
