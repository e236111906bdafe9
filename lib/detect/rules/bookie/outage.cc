#include "detect/rules/bookie/outage.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/units.h"

namespace tidemark::detect {
namespace {

// Returns the fewest writable bookies with which some namespace can still be written.
std::int64_t smallest_ensemble(const model::Snapshot& snapshot) {
  std::int64_t smallest = snapshot.defaults.ensemble.value_or(1);
  for (const auto& [name, ns] : snapshot.namespaces) smallest = std::min(smallest, ns.ensemble.value_or(smallest));
  return smallest;
}

// Returns since when so many bookies have been silent that every write would fail if they were down. Returns 0 if that
// is not the case, or the time is unknown. `writable` counts the other bookies that may be writable.
TimeMs total_silence_since_ms(const model::Snapshot& snapshot, std::int64_t writable) {
  std::vector<TimeMs> newest_first;
  for (const auto& bookie : snapshot.bookies) {
    if (bookie.state() == model::BookieState::kNotResponding) newest_first.push_back(bookie.down_since_ms);
  }
  std::ranges::sort(newest_first, std::greater{});
  const std::int64_t missing = smallest_ensemble(snapshot) - writable;
  if (missing <= 0 || missing > std::ssize(newest_first)) return 0;
  return newest_first[static_cast<std::size_t>(missing - 1)];
}

// True if a topic has recently stored an entry, and did so after `since_ms`. Also true while it is too early to tell.
bool writes_may_have_continued(const model::Snapshot& snapshot, TimeMs since_ms) {
  // Broker stats are up to one period old. Growth shows in the poll after that, or in the next one.
  const std::chrono::seconds stats_period{snapshot.defaults.stats_period_seconds.value_or(60)};
  const Duration time_to_see_writes = stats_period + 2 * snapshot.interval;
  if (!snapshot.is_scan && Duration{snapshot.at_ms - since_ms} < time_to_see_writes) return true;
  // Allow for pauses in the traffic and for broker restarts, but still notice if the silent bookies fail later.
  constexpr Duration kMaxWritePause = std::chrono::minutes{10};
  const Duration without_writes{snapshot.at_ms - snapshot.entry_stored_after_ms};
  return snapshot.entry_stored_after_ms >= since_ms && without_writes <= time_to_see_writes + kMaxWritePause;
}

}  // namespace

WriteCapacity::WriteCapacity(const model::Snapshot& snapshot)
    : all(std::ssize(snapshot.bookies)),
      has_all_bookies(snapshot.has_all_bookies),
      ensemble(snapshot.defaults.ensemble) {
  const auto count = [&](auto state) { return std::ranges::count(snapshot.bookies, state, &model::BookieView::state); };
  read_only = count(model::BookieState::kReadOnly);
  unregistered = count(model::BookieState::kUnregistered);
  not_responding = count(model::BookieState::kNotResponding);
  const TimeMs silent_since_ms = total_silence_since_ms(snapshot, writable());
  if (silent_since_ms != 0 && writes_may_have_continued(snapshot, silent_since_ms)) not_responding = 0;
  for (const auto& [name, ns] : snapshot.namespaces) {
    if (ns.ensemble <= all) {
      ensemble = std::max(ensemble, ns.ensemble);
    } else if (too_large.empty()) {
      too_large = name;
    }
  }
}

std::optional<std::int64_t> WriteCapacity::spare_count() const {
  // If fewer bookies are known than the ensemble size, the configured bookie list is probably incomplete, so the number
  // of spare bookies is unknown.
  if (!ensemble || (all < *ensemble && !has_all_bookies)) return std::nullopt;
  return writable() - *ensemble;
}

std::string WriteCapacity::shortage_text() const {
  if (is_unconfirmed()) {
    return fmt::format("Only {} of {} are known to accept writes, but the ensemble size is {}. {} not responding.",
                       writable(), counted(all, "bookie"), ensemble.value(),
                       counted(not_responding, "bookie is", "bookies are"));
  }
  std::string text = "No bookie can accept writes.";
  if (writable() > 0) {
    text = fmt::format("Only {} of {} can accept writes, but the ensemble size is {}.", writable(),
                       counted(all, "bookie"), ensemble.value());
  }
  if (not_responding > 0)
    text += fmt::format(" {} not responding.", counted(not_responding, "bookie is", "bookies are"));
  return text;
}

std::optional<results::Outage> find_outage(const model::Snapshot& snapshot, const results::Storage& storage) {
  if (!snapshot.metadata_store_symptom.empty()) {
    return results::Outage{"The metadata store appears to be down: " + snapshot.metadata_store_symptom + ".",
                           "check the metadata store, such as ZooKeeper"};
  }
  const WriteCapacity bookies(snapshot);
  if (!bookies.has_too_few_writable()) return std::nullopt;
  if (bookies.is_unconfirmed()) {
    return results::Outage{"Writes may be failing, because too few bookies respond.",
                           "check that the bookies are running and that their metrics port is reachable"};
  }
  const bool needs_read_only_bookies = bookies.all - bookies.read_only < bookies.ensemble;
  if (bookies.read_only == 0 || !needs_read_only_bookies) {
    return results::Outage{"Brokers cannot write or load topics, because too few bookies are writable.",
                           "start or replace the missing bookies"};
  }
  if (!storage.may_omit_topics()) return std::nullopt;
  return results::Outage{"Brokers cannot read unloaded topics while too many bookies are read-only.",
                         "make the bookies writable as in docs/disk-full.md#if-topics-cannot-be-read"};
}

}  // namespace tidemark::detect
