#include "detector/bookie/outage.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/manual.h"
#include "base/units.h"

namespace tidemark::detector {
namespace {

bool is_silent(const model::BookieView& bookie) {
  return bookie.state() == model::BookieState::kNotResponding && !bookie.is_listed_as_writable;
}

// Returns since when so many bookies have been silent that writes would fail if they were down. Returns nullopt if that
// is not the case, or the time is unknown. `capacity` counts every silent bookie as down.
OptionalTime silent_shortage_since_ms(const model::Snapshot& snapshot, const WriteCapacity& capacity) {
  std::vector<OptionalTime> newest_first;
  for (const auto& bookie : snapshot.bookies) {
    if (is_silent(bookie)) newest_first.push_back(bookie.down_since_ms);
  }
  std::ranges::sort(newest_first, is_newer);
  const std::int64_t missing = -capacity.spare_count().value_or(0);
  if (missing <= 0 || missing > std::ssize(newest_first)) return std::nullopt;
  return newest_first[static_cast<std::size_t>(missing - 1)];
}

}  // namespace

WriteCapacity::WriteCapacity(const model::Snapshot& snapshot)
    : all(std::ssize(snapshot.bookies)),
      has_all_bookies(snapshot.has_all_bookies),
      ensemble(snapshot.defaults.ensemble) {
  const auto count = [&](auto state) { return std::ranges::count(snapshot.bookies, state, &model::BookieView::state); };
  read_only = count(model::BookieState::kReadOnly);
  unregistered = count(model::BookieState::kUnregistered);
  not_responding = std::ranges::count_if(snapshot.bookies, is_silent);
  for (const auto& [name, ns] : snapshot.namespaces) {
    if (ns.ensemble <= all) {
      ensemble = std::max(ensemble, ns.ensemble);
    } else if (too_large.empty()) {
      too_large = name;
    }
  }

  const OptionalTime since_ms = silent_shortage_since_ms(snapshot, *this);
  if (!since_ms) return;
  bool has_stored_since = false;
  for (const auto& [size, writes] : snapshot.writes_by_ensemble) {
    const bool needs_silent_bookies = size > writable();
    if (!needs_silent_bookies) continue;
    if (is_newer(writes.failed_after_ms, writes.stored_after_ms)) do_writes_fail = true;
    if (is_at_or_before(since_ms, writes.stored_after_ms)) has_stored_since = true;
  }
  // Broker stats are up to one period old. Growth shows in the poll after that, or in the next one.
  const std::chrono::seconds stats_period{snapshot.defaults.stats_period_seconds.value_or(60)};
  const bool is_too_early = Duration{snapshot.at_ms - *since_ms} < stats_period + 2 * snapshot.interval;
  if ((is_too_early && !snapshot.is_scan) || (has_stored_since && !do_writes_fail)) not_responding = 0;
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
  return results::Outage{
      "Brokers cannot read unloaded topics while too many bookies are read-only.",
      "make the bookies writable as in " + manual_page("docs/bookie-recovery.md#if-topics-cannot-be-read")};
}

}  // namespace tidemark::detector
