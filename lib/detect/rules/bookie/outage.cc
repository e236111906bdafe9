#include "detect/rules/bookie/outage.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"

namespace tidemark::detect {

WriteCapacity::WriteCapacity(const model::Snapshot& snapshot)
    : all(std::ssize(snapshot.bookies)),
      has_all_bookies(snapshot.has_all_bookies),
      ensemble(snapshot.defaults.ensemble) {
  const auto count = [&](auto state) { return std::ranges::count(snapshot.bookies, state, &model::BookieView::state); };
  read_only = count(model::BookieState::kReadOnly);
  unregistered = count(model::BookieState::kUnregistered);
  not_responding = count(model::BookieState::kNotResponding);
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
