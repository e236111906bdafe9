// Ledgers and publish times are found by binary search, so a topic with thousands of ledgers is cheap to simulate.
#include "sim/broker/managed_ledger.h"

#include <algorithm>
#include <bit>

#include "base/sorted.h"
#include "sim/random.h"

namespace tidemark::sim {

// Picks writable bookies at random. If too few are writable, it also uses read-only ones, whereas a real cluster would
// reject the writes.
Storage::Placement Storage::choose_placement(std::int64_t ledger_id, std::optional<int> write_quorum) const {
  const int copies = write_quorum.value_or(write_quorum_);
  Random random(mix(static_cast<std::uint64_t>(ledger_id)));
  const bool enough_writable = std::ranges::count(writable_, true) >= copies;
  std::vector<std::size_t> left;
  for (std::size_t i = 0; i < writable_.size(); ++i) {
    if (writable_[i] || !enough_writable) left.push_back(i);
  }
  Placement placement{.copies = std::min(copies, static_cast<int>(left.size()))};
  for (int member = 0; (stripes_ledgers || member < copies) && !left.empty(); ++member) {
    const auto chosen =
        left.begin() + static_cast<std::ptrdiff_t>(random.fraction() * static_cast<double>(left.size()));
    placement.bookies |= 1U << *chosen;
    left.erase(chosen);
  }
  return placement;
}

void Storage::record_write(Placement placement, std::int64_t entries, std::int64_t bytes) {
  const std::int64_t disk_bytes = bytes + entries * entry_header_bytes;
  for (std::size_t i = 0; i < bookie_totals.size(); ++i) {
    if ((placement.bookies >> i & 1U) == 0) continue;
    bookie_totals[i].written += disk_bytes * placement.copies / std::popcount(placement.bookies);
    bookie_totals[i].entries += entries * placement.copies / std::popcount(placement.bookies);
  }
}

void Storage::record_ledger_deletion(Placement placement, std::int64_t entries, std::int64_t bytes) {
  const std::int64_t disk_bytes = bytes + entries * entry_header_bytes;
  deleted_bytes += bytes;
  ++ledgers_deleted;
  for (std::size_t i = 0; i < bookie_totals.size(); ++i) {
    if ((placement.bookies >> i & 1U) != 0)
      bookie_totals[i].deleted += disk_bytes * placement.copies / std::popcount(placement.bookies);
  }
}

ManagedLedger::ManagedLedger(Storage& storage, const LedgerLimits& limits, TimeMs now, std::optional<int> write_quorum)
    // A broker creates the metadata before the first ledger. Equal dates would look like a metadata store migration.
    : storage_(storage), limits_(limits), write_quorum_(write_quorum), created_ms_(now - 1), modified_ms_(now) {
  open_ledger(now);
}

const SimLedger* ManagedLedger::find(std::int64_t id) const { return find_sorted(ledgers_, id, &SimLedger::id); }

std::int64_t ManagedLedger::total_bytes() const {
  return ledgers_.back().bytes_before + ledgers_.back().bytes - ledgers_.front().bytes_before;
}

Position ManagedLedger::last_confirmed() const {
  if (ledgers_.back().entries == 0 && last_confirmed_override_) return *last_confirmed_override_;
  if (ledgers_.back().entries == 0 && ledgers_.size() > 1) {
    const auto& before = ledgers_[ledgers_.size() - 2];
    return {before.id, before.entries - 1};
  }
  return {ledgers_.back().id, ledgers_.back().entries - 1};
}

std::int64_t ManagedLedger::index_of(const Position& position) const {
  const auto at = std::ranges::lower_bound(ledgers_, position.ledger_id, {}, &SimLedger::id);
  if (at == ledgers_.end()) return end_index();
  if (at->id != position.ledger_id) return at->first_index;
  return at->first_index + std::clamp<std::int64_t>(position.entry_id + 1, 0, at->entries);
}

const SimLedger& ManagedLedger::ledger_at(std::int64_t index) const {
  const auto after = std::ranges::upper_bound(ledgers_, index, {}, &SimLedger::end_index);
  return after == ledgers_.end() ? ledgers_.back() : *after;
}

Position ManagedLedger::position_at(std::int64_t index) const {
  if (index <= begin_index()) return {ledgers_.front().id, -1};
  const auto& ledger = ledger_at(index - 1);
  return {ledger.id, index - 1 - ledger.first_index};
}

Position ManagedLedger::read_position_at(std::int64_t index) const {
  if (index < end_index()) {
    const auto& ledger = ledger_at(index);
    return {ledger.id, std::max<std::int64_t>(index - ledger.first_index, 0)};
  }
  const Position end = last_confirmed();
  if (find(end.ledger_id) != nullptr) return {end.ledger_id, end.entry_id + 1};
  return {ledgers_.front().id, 0};
}

std::int64_t ManagedLedger::bytes_after(const Position& position) const {
  const auto* containing = find(position.ledger_id);
  const std::int64_t end = ledgers_.back().bytes_before + ledgers_.back().bytes;
  if (containing == nullptr) return end - ledger_at(index_of(position)).bytes_before;
  if (position.entry_id + 1 >= containing->entries) return end - containing->bytes_before - containing->bytes;
  return end - containing->bytes_before - containing->bytes / containing->entries * (position.entry_id + 1);
}

TimeMs ManagedLedger::published_ms(std::int64_t index) const {
  if (publish_spans_.empty()) return 0;
  const auto batch = std::ranges::lower_bound(publish_spans_, index, {}, &PublishSpan::last_index);
  if (batch == publish_spans_.end()) return publish_spans_.back().last_ms;
  if (index <= batch->first_index) return batch->first_ms;
  return batch->first_ms +
         (batch->last_ms - batch->first_ms) * (index - batch->first_index) / (batch->last_index - batch->first_index);
}

std::int64_t ManagedLedger::count_entries_published_by(TimeMs until_ms) const {
  const auto batch = std::ranges::upper_bound(publish_spans_, until_ms, {}, &PublishSpan::last_ms);
  if (batch == publish_spans_.end()) return end_index();
  if (until_ms < batch->first_ms) return batch->first_index;
  return batch->first_index + 1 +
         (batch->last_index - batch->first_index) * (until_ms - batch->first_ms) / (batch->last_ms - batch->first_ms);
}

std::int64_t ManagedLedger::remaining_capacity(std::int64_t entry_bytes, TimeMs now) const {
  const auto& ledger = ledgers_.back();
  if (now - ledger.opened_ms < limits_.min_rollover_age.count()) return INT64_MAX;
  const std::int64_t by_entries = limits_.max_entries - ledger.entries;
  const std::int64_t by_bytes =
      entry_bytes > 0 ? (limits_.max_bytes - ledger.bytes + entry_bytes - 1) / entry_bytes : INT64_MAX;
  return std::max<std::int64_t>(std::min(by_entries, by_bytes), 0);
}

void ManagedLedger::publish(std::int64_t count, std::int64_t entry_bytes, TimeMs from, TimeMs to) {
  std::int64_t done = 0;
  while (done < count) {
    const TimeMs next_ms = from + (to - from) * (done + 1) / count;
    const std::int64_t capacity = remaining_capacity(entry_bytes, next_ms);
    if (capacity == 0) {
      roll_over_ledger(std::max(from, next_ms));
      continue;
    }
    const std::int64_t batch = std::min(capacity, count - done);
    auto& ledger = ledgers_.back();
    const TimeMs last_ms = from + (to - from) * (done + batch) / count;
    // Keep publish times in ascending order, even if another producer has already published for the same time span.
    const TimeMs first_ms = publish_spans_.empty() ? next_ms : std::max(next_ms, publish_spans_.back().last_ms);
    publish_spans_.push_back({.first_index = end_index(),
                              .last_index = end_index() + batch - 1,
                              .first_ms = first_ms,
                              .last_ms = std::max(first_ms, last_ms)});
    ledger.entries += batch;
    ledger.bytes += batch * entry_bytes;
    storage_.record_write(ledger.placement, batch, batch * entry_bytes);
    done += batch;
    // The broker rolls over a full ledger immediately, without waiting for the next entry.
    if (batch == capacity) roll_over_ledger(last_ms);
  }
  last_confirmed_override_.reset();
  entries_since_load_ += count;
  bytes_since_load_ += count * entry_bytes;
}

bool ManagedLedger::roll_if_old(TimeMs now) {
  const auto& ledger = ledgers_.back();
  if (ledger.entries == 0) return false;
  // The broker adds up to 5% of jitter so that topics do not all roll over together.
  const auto limit = limits_.max_rollover_age.count();
  const auto jitter = static_cast<std::int64_t>(mix(static_cast<std::uint64_t>(ledger.id)) %
                                                static_cast<std::uint64_t>(limit / 20 + 1));
  if (now - ledger.opened_ms < limit + jitter) return false;
  roll_over_ledger(now);
  return true;
}

void ManagedLedger::roll_over_ledger(TimeMs now) {
  ledgers_.back().closed_ms = now;
  open_ledger(now);
}

void ManagedLedger::open_ledger(TimeMs now) {
  SimLedger ledger;
  ledger.id = storage_.allocate_id();
  ledger.placement = storage_.choose_placement(ledger.id, write_quorum_);
  ledger.opened_ms = now;
  if (!ledgers_.empty()) {
    const auto& before = ledgers_.back();
    ledger.first_index = before.end_index();
    ledger.bytes_before = before.bytes_before + before.bytes;
  }
  ledgers_.push_back(ledger);
  record_metadata_update(now);
}

void ManagedLedger::record_metadata_update(TimeMs now) {
  ++version_;
  modified_ms_ = now;
}

bool ManagedLedger::trim(std::int64_t slowest, const RetentionPolicy& retention, TimeMs now) {
  const std::int64_t limit = retention.megabytes * (std::int64_t{1} << 20);
  bool deleted = false;
  while (ledgers_.size() > 1) {
    const auto& oldest = ledgers_.front();
    if (oldest.end_index() > slowest) break;
    const bool by_size = retention.megabytes >= 0 && total_bytes() - oldest.bytes >= limit;
    const bool by_time = retention.minutes >= 0 && now - oldest.closed_ms > retention.minutes * 60'000;
    if (!by_size && !by_time) break;
    if (ledgers_.back().entries == 0 && !last_confirmed_override_) last_confirmed_override_ = last_confirmed();
    last_deleted_ = {oldest.id, oldest.entries - 1};
    if (!oldest.offloaded) storage_.record_ledger_deletion(oldest.placement, oldest.entries, oldest.bytes);
    ledgers_.pop_front();
    deleted = true;
  }
  while (!publish_spans_.empty() && publish_spans_.front().last_index < begin_index()) publish_spans_.pop_front();
  if (deleted) record_metadata_update(now);
  return deleted;
}

void ManagedLedger::offload(TimeMs closed_until) {
  for (auto& ledger : ledgers_) {
    if (ledger.closed_ms == 0 || ledger.closed_ms > closed_until) break;
    if (!ledger.offloaded) storage_.record_ledger_deletion(ledger.placement, ledger.entries, ledger.bytes);
    ledger.offloaded = true;
  }
}

std::int64_t ManagedLedger::offloaded_bytes() const {
  std::int64_t sum = 0;
  for (const auto& ledger : ledgers_) sum += ledger.offloaded ? ledger.bytes : 0;
  return sum;
}

void ManagedLedger::load(TimeMs now) {
  SimLedger before = ledgers_.back();
  ledgers_.back().closed_ms = now;
  if (before.entries == 0) {
    // Delete the last ledger because it is empty. The next ledger starts at the same entry index.
    storage_.record_ledger_deletion(before.placement, 0, 0);
    ledgers_.pop_back();
  }
  const bool nothing_left = ledgers_.empty();
  last_confirmed_override_.reset();
  if (!nothing_left) last_confirmed_override_ = Position{ledgers_.back().id, ledgers_.back().entries - 1};
  open_ledger(now);
  if (nothing_left) {
    ledgers_.back().first_index = before.end_index();
    ledgers_.back().bytes_before = before.bytes_before;
    last_confirmed_override_ = Position{ledgers_.back().id, -1};
  }
  entries_since_load_ = 0;
  bytes_since_load_ = 0;
}

}  // namespace tidemark::sim
