#include "sim/broker/cursor.h"

#include <algorithm>
#include <utility>

namespace tidemark::sim {

Cursor::Cursor(std::string name, bool durable, Position mark_delete, std::int64_t index, TimeMs now)
    : name_(std::move(name)),
      durable_(durable),
      mark_delete_(mark_delete),
      mark_delete_index_(index),
      read_index_(index),
      open_(!durable),
      ledger_switched_ms_(now) {
  stored_.created_ms = now;
  stored_.modified_ms = now;
  stored_.mark_delete = mark_delete;
}

std::int64_t Cursor::acked_entries() const {
  std::int64_t sum = 0;
  for (const auto& run : acked_) sum += run.to - run.from;
  return sum;
}

std::int64_t Cursor::backlog(const ManagedLedger& ledger) const {
  // Entries in deleted ledgers do not count as backlog.
  const std::int64_t from = std::max(mark_delete_index_, ledger.begin_index());
  return ledger.end_index() - from - acked_entries();
}

std::vector<PositionRange> Cursor::acked_ranges(const ManagedLedger& ledger) const {
  std::vector<PositionRange> ranges;
  for (const auto& run : acked_) {
    for (std::int64_t at = run.from; at < run.to;) {
      const auto& containing = ledger.ledger_at(at);
      const std::int64_t end = std::min(run.to, containing.end_index());
      ranges.push_back(
          {{containing.id, at - containing.first_index - 1}, {containing.id, end - containing.first_index - 1}});
      at = end;
    }
  }
  return ranges;
}

void Cursor::add_acked_range(std::int64_t from, std::int64_t to) {
  auto at = std::ranges::lower_bound(acked_, from, {}, &IndexRange::to);
  auto last = at;
  while (last != acked_.end() && last->from <= to) {
    from = std::min(from, last->from);
    to = std::max(to, last->to);
    ++last;
  }
  at = acked_.erase(at, last);
  acked_.insert(at, {from, to});
}

bool Cursor::ack(const ManagedLedger& ledger, std::int64_t from, std::int64_t to) {
  from = std::max(from, mark_delete_index_);
  to = std::min(to, ledger.end_index());
  if (from >= to) return false;
  read_up_to(to);
  add_acked_range(from, to);
  if (from > mark_delete_index_) return false;
  mark_delete_index_ = acked_.front().to;
  acked_.erase(acked_.begin());
  mark_delete_ = ledger.position_at(mark_delete_index_);
  return true;
}

std::vector<IndexRange> Cursor::next_unacked(const ManagedLedger& ledger, std::int64_t count) const {
  std::vector<IndexRange> runs;
  std::int64_t at = std::max(mark_delete_index_, ledger.begin_index());
  auto hole = acked_.begin();
  while (count > 0 && at < ledger.end_index()) {
    const std::int64_t end = hole == acked_.end() ? ledger.end_index() : hole->from;
    const std::int64_t take = std::min(end - at, count);
    if (take > 0) runs.push_back({at, at + take});
    count -= std::max<std::int64_t>(take, 0);
    if (hole == acked_.end()) break;
    at = hole->to;
    ++hole;
  }
  return runs;
}

void Cursor::reset_to(Position mark_delete, std::int64_t index) {
  mark_delete_ = mark_delete;
  mark_delete_index_ = index;
  read_index_ = index;
  acked_.clear();
}

void Cursor::persist(Storage& storage, const CursorLimits& limits, std::int64_t writes, TimeMs now) {
  if (!durable_ || writes <= 0) return;
  if (!open_) {
    // Open a new cursor ledger. As in Pulsar, its first entry holds the position from before this update.
    cursor_ledger_ = storage.allocate_id();
    cursor_ledger_last_entry_ = 0;
    open_ = true;
    const Position from = stored_.mark_delete;
    write_to_metadata_store(cursor_ledger_, now);
    // The new position goes only to the cursor ledger. The metadata store keeps the previous mark-delete position.
    stored_.mark_delete = from;
  }
  cursor_ledger_last_entry_ += writes;
  roll_over_if_due(storage, limits, now);
}

void Cursor::roll_over_if_due(Storage& storage, const CursorLimits& limits, TimeMs now) {
  if (!durable_ || !open_) return;
  const bool old = now - ledger_switched_ms_ > limits.rollover.count();
  if (cursor_ledger_last_entry_ < limits.max_entries_per_ledger && !old) return;
  ++storage.ledgers_deleted;
  cursor_ledger_ = storage.allocate_id();
  cursor_ledger_last_entry_ = 0;
  ledger_switched_ms_ = now;
  write_to_metadata_store(cursor_ledger_, now);
}

void Cursor::write_to_metadata_store(std::int64_t cursors_ledger_id, TimeMs now) {
  ++stored_.version;
  stored_.modified_ms = now;
  stored_.cursors_ledger_id = cursors_ledger_id;
  stored_.mark_delete = mark_delete_;
  stored_.acked.clear();
}

void Cursor::close(const ManagedLedger& ledger, const CursorLimits& limits, TimeMs now) {
  if (!durable_) return;
  auto ranges = acked_ranges(ledger);
  if (static_cast<std::int64_t>(ranges.size()) > limits.max_ranges_in_metadata) {
    // There are too many individually acknowledged ranges for the metadata store, so they stay in the cursor ledger.
    return;
  }
  write_to_metadata_store(-1, now);
  stored_.acked = std::move(ranges);
}

void Cursor::load(TimeMs now) {
  ledger_switched_ms_ = now;
  read_index_ = mark_delete_index_;
  open_ = !durable_;
  cursor_ledger_ = stored_.cursors_ledger_id;
  cursor_ledger_last_entry_ = -1;
}

}  // namespace tidemark::sim
