#pragma once
// Decides whether the cluster can create ledgers, and what to repair if it cannot. All functions are thread-safe.

#include <cstdint>
#include <optional>
#include <string>

#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// Counts the writable and unavailable bookies, to tell whether enough remain to create a ledger. A firewall can block
// the bookies' metrics port while they accept writes. So a silent bookie counts as writable if another bookie lists it
// so, or if topics that need it store messages.
struct WriteCapacity {
  explicit WriteCapacity(const model::Snapshot& snapshot);

  std::int64_t unwritable_count() const { return read_only + unregistered + not_responding; }
  // Returns an upper bound on the writable bookies, which includes those whose state is unknown.
  std::int64_t writable() const { return all - unwritable_count(); }
  // How many more bookies can be lost. Negative if too few are writable, and empty if that cannot be told.
  std::optional<std::int64_t> spare_count() const;
  bool has_too_few_writable() const { return spare_count().value_or(0) < 0; }
  // True if more bookies would be spare, and enough would be writable, if those that do not respond were writable.
  bool is_unconfirmed() const { return not_responding > 0 && spare_count().value_or(0) + not_responding >= 0; }
  // True if writes are known to fail, and not only to need bookies whose metrics port does not respond.
  bool is_shortage_proven() const { return has_too_few_writable() && (!is_unconfirmed() || do_writes_fail); }
  // Describes the shortage in whole sentences. Requires has_too_few_writable().
  std::string shortage_text() const;

  std::int64_t all = 0;
  std::int64_t read_only = 0;
  std::int64_t unregistered = 0;
  std::int64_t not_responding = 0;       // omits the silent bookies that count as writable
  bool do_writes_fail = false;           // topics that need those bookies receive messages, and store none
  bool has_all_bookies = false;          // every bookie that the brokers list is counted in `all`
  std::optional<std::int64_t> ensemble;  // bookies per new ledger: the largest usable or default ensemble size
  std::string too_large;                 // a namespace whose ensemble size exceeds the number of bookies
};

// Returns the failure that prevents a cleanup, or nullopt. Read-only bookies do not prevent one while the topics are
// readable.
std::optional<results::Outage> find_outage(const model::Snapshot& snapshot, const results::Storage& storage);

}  // namespace tidemark::detector
