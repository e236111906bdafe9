#include "pulsar/retention/reclaim.h"

#include <algorithm>
#include <cassert>
#include <limits>
#include <set>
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

// Predicts the bytes that the broker deletes when the slowest cursor position moves. Walks the ledgers at most once.
class TrimForecast {
 public:
  explicit TrimForecast(const Topic& topic) : topic_(topic) {}

  // Returns the bytes freed when the slowest cursor position moves from ledger `from` to ledger `to`. If it passes no
  // closed ledger, the result is 0 even when the retention policy is unknown.
  std::optional<std::int64_t> freed(std::int64_t from, std::int64_t to) {
    const auto& ledgers = *topic_.ledgers;
    if (ledgers.empty()) return std::nullopt;
    const auto first = ledgers.list().size() - ledgers.starting_at(from).size();
    const auto end = ledgers.list().size() - ledgers.starting_at(std::min(to, first_undeletable_ledger(topic_))).size();
    if (first >= end) return 0;
    if (deletable_sums_.empty()) compute_deletable_sums();
    return end < deletable_sums_.size() ? std::optional(deletable_sums_[end] - deletable_sums_[first]) : std::nullopt;
  }

 private:
  void compute_deletable_sums() {
    deletable_sums_.reserve(topic_.ledgers->list().size() + 1);
    deletable_sums_.push_back(0);
    if (!topic_.retention) return;
    for_each_closed_ledger(topic_, kNoCursor, [this](const model::Ledger& ledger, std::optional<bool> deletable) {
      if (!deletable) return;
      const bool counts = *deletable && (ledger.offloaded || !topic_.offloaded_only);
      deletable_sums_.push_back(deletable_sums_.back() + (counts ? *ledger.bytes : 0));
    });
  }

  const Topic& topic_;
  // deletable_sums_[i] is the deletable size of the oldest i ledgers. Stops at the first ledger for which that is
  // unknown.
  std::vector<std::int64_t> deletable_sums_;
};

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
  auto next = kNoCursor;
  for (std::size_t i = 0; i < topic.durable.size(); ++i) {
    const auto bound = first_needed_ledger(topic, topic.durable[i]);
    if (bound < lowest) {
      next = std::exchange(lowest, bound);
      found.cursors.clear();
    } else if (bound > lowest) {
      next = std::min(next, bound);
    }
    if (bound == lowest) found.cursors.push_back(i);
  }
  found.bound = lowest;
  found.bytes = TrimForecast(topic).freed(lowest, next);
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

std::optional<std::int64_t> bytes_freed_by_removing(const Topic& topic, const std::vector<std::size_t>& removed) {
  if (removed.empty() && !topic.ledgers->empty()) return 0;
  return TrimForecast(topic).freed(oldest_needed_ledger(topic), first_needed_ledger_without(topic, removed));
}

std::vector<std::optional<std::int64_t>> freed_in_order(const Topic& topic, const std::vector<std::size_t>& order) {
  std::multiset<std::int64_t> bounds;
  for (const auto& position : topic.durable) bounds.insert(first_needed_ledger(topic, position));
  const auto bound = [&bounds] { return bounds.empty() ? kNoCursor : *bounds.begin(); };
  TrimForecast forecast(topic);
  std::vector<std::optional<std::int64_t>> sizes;
  for (const auto index : order) {
    const auto before = bound();
    bounds.erase(bounds.find(first_needed_ledger(topic, topic.durable[index])));
    sizes.push_back(forecast.freed(before, bound()));
  }
  return sizes;
}

std::vector<std::optional<std::int64_t>> freed_by_removing_slower_cursors(const Topic& topic,
                                                                          const std::vector<std::size_t>& cursors) {
  const auto slowest = oldest_needed_ledger(topic);
  TrimForecast forecast(topic);
  std::vector<std::optional<std::int64_t>> sizes;
  sizes.reserve(cursors.size());
  for (const auto index : cursors)
    sizes.push_back(forecast.freed(slowest, first_needed_ledger(topic, topic.durable[index])));
  return sizes;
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
