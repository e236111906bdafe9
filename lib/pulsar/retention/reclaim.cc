#include "pulsar/retention/reclaim.h"

#include <algorithm>
#include <cassert>
#include <limits>
#include <utility>

#include "model/version.h"
#include "pulsar/retention/pins.h"

namespace tidemark::retention {
namespace {

using model::Version;

constexpr std::int64_t kMebibyte = 1048576;
// Caps the retention time so that converting it to milliseconds cannot overflow.
constexpr std::int64_t kMaxMinutes = std::int64_t{1} << 40;
// Stands for the first needed ledger ID if no cursor needs any ledger. It is higher than every real ID.
constexpr std::int64_t kNoCursor = std::numeric_limits<std::int64_t>::max();

bool is_in_version_range(const Version& version, const Version& from, const Version& before) {
  return version >= from && version < before;
}

std::int64_t total_bytes(const Topic& topic) {
  std::int64_t total = 0;
  for (const auto& ledger : topic.ledgers->list()) total += ledger.bytes.value_or(0);
  return total;
}

// Returns whether the retention size limit allows a deletion, or nothing if that depends on an unknown ledger size.
std::optional<bool> exceeds_retention_size(const Topic& topic, std::int64_t total, bool sizes_known,
                                           std::int64_t passed) {
  const auto limit = topic.retention->megabytes;
  if (limit < 0) return false;
  const bool whole = topic.behavior.compares_whole_size;
  // The retention size limit allows deleting a ledger only if the newer ledgers hold at least `limit` MiB. `passed` is
  // the total size of this ledger and all older ones.
  const bool over =
      whole ? total / kMebibyte >= limit && total > limit * kMebibyte : (total - passed) / kMebibyte >= limit;
  if (over || sizes_known) return over;
  return std::nullopt;
}

// Returns the lowest ledger ID that the broker keeps even without any cursor.
std::int64_t first_undeletable_ledger(const Topic& topic) {
  const auto& last = topic.ledgers->list().back();
  return last.id + (topic.unloaded && last.entries && last.bytes ? 1 : 0);
}

std::optional<bool> exceeds_retention_time(const Topic& topic, const model::Ledger& ledger) {
  const auto minutes = topic.retention->minutes;
  if (minutes <= 0) return minutes == 0;
  // Loading a topic closes its last ledger with a new timestamp, so that ledger is never past the retention time.
  if (ledger.id == topic.ledgers->list().back().id) return false;
  if (!ledger.closed_ms) return std::nullopt;
  return topic.now - *ledger.closed_ms > std::min(minutes, kMaxMinutes) * 60000;
}

// Returns whether the retention size or time limit allows deleting `ledger`, or nothing if that is unknown.
std::optional<bool> retention_allows_deletion(const Topic& topic, const model::Ledger& ledger,
                                              std::optional<bool> by_size) {
  const auto by_age = exceeds_retention_time(topic, ledger);
  if (by_size == true || by_age == true) return true;
  if (!by_size || !by_age) return std::nullopt;
  return false;
}

// Calls `visit` for each closed ledger with an ID below `bound`, oldest first, and tells it whether retention allows
// deleting the ledger. Stops after the first ledger for which that is unknown.
template <class Visitor>
void for_each_closed_ledger(const Topic& topic, std::int64_t bound, Visitor visit) {
  const auto total = total_bytes(topic);
  const bool sizes_known =
      std::ranges::all_of(topic.ledgers->list(), [](const auto& ledger) { return ledger.bytes.has_value(); });
  const auto end = std::min(bound, first_undeletable_ledger(topic));
  std::int64_t passed = 0;
  bool ended = false;
  for (const auto& ledger : topic.ledgers->list()) {
    if (ledger.id >= end) break;
    passed += ledger.bytes.value_or(0);
    const auto by_size = exceeds_retention_size(topic, total, sizes_known, passed);
    auto deletable = ended ? std::optional(false) : retention_allows_deletion(topic, ledger, by_size);
    if (deletable == true && !ledger.bytes) deletable.reset();
    visit(ledger, deletable);
    if (!deletable) break;
    ended = ended || (!*deletable && !topic.behavior.skips_retained);
  }
}

// Returns the deletable data among the oldest i ledgers, for each i up to the first ledger for which that is unknown.
std::vector<model::FreedStorage> deletable_sums(const Topic& topic) {
  std::vector<model::FreedStorage> sums(1);
  if (!topic.retention) return sums;
  for_each_closed_ledger(topic, kNoCursor, [&](const model::Ledger& ledger, std::optional<bool> deletable) {
    if (!deletable) return;
    const std::int64_t bytes = *deletable ? *ledger.bytes : 0;
    sums.push_back({sums.back().bytes + bytes, sums.back().offloaded_bytes + (ledger.offloaded ? bytes : 0)});
  });
  return sums;
}

bool all_caught_up(const Topic& topic) {
  return std::all_of(topic.durable.begin(), topic.durable.end(),
                     [&](const auto& position) { return pins_entries(*topic.ledgers, position) == false; });
}

// Returns the ID of the ledger that holds, or will hold, the cursor's next entry.
std::int64_t next_entry_ledger_id(const Topic& topic, const model::Position& mark_delete) {
  const auto next = topic.ledgers->normalise(mark_delete);
  const auto undeletable = topic.ledgers->empty() ? kNoCursor : first_undeletable_ledger(topic);
  const auto* own = topic.ledgers->find(next.ledger_id);
  const bool used_up = own != nullptr && own->id < undeletable && next.entry_id + 1 >= own->entries.value_or(kNoCursor);
  return used_up ? undeletable : next.ledger_id;
}

std::int64_t oldest_unconsumed_ledger(const Topic& topic) {
  auto needed = kNoCursor;
  for (const auto& position : topic.durable) needed = std::min(needed, next_entry_ledger_id(topic, position));
  return needed;
}

}  // namespace

TrimBehavior trim_behavior_for_version(std::string_view text) {
  const auto version = model::parse_version(text);
  TrimBehavior behavior;
  if (!version) return behavior;
  behavior.last_entry_pins_ledger = version->major < 3;
  behavior.readers_pin = *version < Version{2, 8, 2};
  behavior.compares_whole_size = *version < Version{2, 8, 1};
  behavior.skips_retained =
      is_in_version_range(*version, {2, 8, 1}, {2, 10, 6}) || is_in_version_range(*version, {2, 11, 0}, {2, 11, 3}) ||
      is_in_version_range(*version, {3, 0, 0}, {3, 0, 2}) || is_in_version_range(*version, {3, 1, 0}, {3, 2, 0});
  return behavior;
}

std::int64_t first_needed_ledger(const Topic& topic, const model::Position& mark_delete) {
  const bool last_entry_pins_ledger = topic.behavior.last_entry_pins_ledger && !topic.unloaded;
  if (last_entry_pins_ledger && topic.ledgers->find(mark_delete.ledger_id) != nullptr) return mark_delete.ledger_id;
  return next_entry_ledger_id(topic, mark_delete);
}

std::int64_t oldest_needed_ledger(const Topic& topic) { return first_needed_ledger_without(topic, {}); }

SlowestCursors find_slowest_cursors(const Topic& topic) {
  SlowestCursors found;
  auto lowest = kNoCursor;
  for (std::size_t i = 0; i < topic.durable.size(); ++i) {
    const auto bound = first_needed_ledger(topic, topic.durable[i]);
    if (bound < lowest) found.cursors.clear();
    lowest = std::min(lowest, bound);
    if (bound == lowest) found.cursors.push_back(i);
  }
  found.bound = lowest;
  return found;
}

std::int64_t first_needed_ledger_without(const Topic& topic, const std::vector<std::size_t>& removed) {
  assert(std::ranges::is_sorted(removed));
  auto remaining = kNoCursor;
  for (std::size_t i = 0; i < topic.durable.size(); ++i) {
    if (!std::ranges::binary_search(removed, i))
      remaining = std::min(remaining, first_needed_ledger(topic, topic.durable[i]));
  }
  return remaining;
}

model::FreedByRemoval freed_from_closed_ledgers(const Topic& topic) {
  const model::Ledgers& ledgers = *topic.ledgers;
  if (ledgers.empty()) return {};
  const auto ledgers_before = [&](std::int64_t bound) {
    return ledgers.list().size() - ledgers.starting_at(std::min(bound, first_undeletable_ledger(topic))).size();
  };
  std::vector<std::pair<std::size_t, std::size_t>>
      slowest_first;  // the ledgers that a cursor has passed, and its index
  for (std::size_t i = 0; i < topic.durable.size(); ++i)
    slowest_first.emplace_back(ledgers_before(first_needed_ledger(topic, topic.durable[i])), i);
  std::ranges::sort(slowest_first);
  model::FreedByRemoval freed;
  model::FreedByRemoval::Chain& chain = freed.chains.emplace_back();
  std::vector<model::FreedStorage> sums;
  for (std::size_t i = 0; i < slowest_first.size(); ++i) {
    const auto [from, cursor] = slowest_first[i];
    const std::size_t to = i + 1 < slowest_first.size() ? slowest_first[i + 1].first : ledgers_before(kNoCursor);
    chain.push_back({cursor});
    // A step that passes no closed ledger frees nothing, even if the retention policy is unknown.
    if (from == to) continue;
    if (sums.empty()) sums = deletable_sums(topic);
    chain.back().frees = to < sums.size() ? model::FreedStorage{sums[to].bytes - sums[from].bytes,
                                                                sums[to].offloaded_bytes - sums[from].offloaded_bytes}
                                          : model::kUnknownSize;
  }
  return freed;
}

UnpinnedBytes classify_unpinned_bytes(const Topic& topic) {
  UnpinnedBytes held;
  if (topic.ledgers->empty()) return held;
  const auto bound = oldest_needed_ledger(topic);
  const auto needed = oldest_unconsumed_ledger(topic);
  const auto undeletable = std::min(needed, first_undeletable_ledger(topic));
  for (const auto& ledger : topic.ledgers->list()) {
    if (ledger.id >= bound && ledger.id < undeletable) held.boundary += ledger.bytes.value_or(0);
  }
  if (!topic.unloaded && all_caught_up(topic)) held.last = topic.ledgers->list().back().bytes.value_or(0);
  if (!topic.retention) return held;
  for_each_closed_ledger(topic, needed, [&](const model::Ledger& ledger, std::optional<bool> deletable) {
    const auto bytes = ledger.bytes.value_or(0);
    if (deletable == false) {
      held.retained += bytes;
      if (ledger.offloaded) held.retained_offloaded += bytes;
      if (ledger.id >= bound) held.boundary -= bytes;
    } else if (deletable == true && ledger.id < bound) {
      held.deletable += bytes;
      if (ledger.offloaded) held.deletable_offloaded += bytes;
      held.deletable_ids.push_back(ledger.id);
    }
  });
  return held;
}

}  // namespace tidemark::retention
