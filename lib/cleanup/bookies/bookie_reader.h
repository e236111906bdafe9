#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "base/time.h"
#include "cleanup/bookies/bookie_api.h"
#include "pulsar/bookie/compaction.h"

namespace tidemark::cleanup {

// How far requests to a bookie's HTTP port get.
enum class BookieAccess : std::uint8_t {
  kNoResponse,
  kNoAdminApi,  // a server responds, but does not offer the admin API
  kAdminApi,    // the admin API exists or may exist, although its requests can fail
};

// The state of a bookie at one time.
struct BookieReading {
  model::BookieView view;  // incomplete unless `error` is empty
  BookieAccess access = BookieAccess::kNoResponse;
  // The garbage collection status of each ledger directory.
  std::vector<bookie::GarbageCollectorStatus> collectors;
  OptionalTime read_ms;  // when the bookie was read, on this machine's clock
  std::string error;     // the error of the first failed request, or empty; not escaped

  // The usage ratio (0 to 1) of the fullest ledger directory, or 0 if it is unknown.
  double disk_usage_ratio() const;
  bool is_read_only() const { return view.state() == model::BookieState::kReadOnly; }
  bool is_registered() const { return is_read_only() || view.state() == model::BookieState::kWritable; }
  // True if the bookie has suspended major or minor compaction.
  bool has_suspended_compaction() const;
  // Also true if a suspension can be hidden. With several ledger directories, a bookie reports one only if all of them
  // are suspended.
  bool may_have_suspended_compaction() const;
  // True if the bookie can be told to collect garbage without compacting. BookKeeper 4.14 ignores the request's body.
  bool can_collect_without_compacting() const;
  // When the process started, on the bookie's clock.
  OptionalTime started_ms() const;
  // True if this reading is known to come from another process than `earlier`.
  bool has_restarted_since(const BookieReading& earlier) const;
};

// Reads the bookies `names` ("host:port") concurrently with GET requests, and blocks until all are read. The result has
// the same order.
std::vector<BookieReading> read_bookies(BookieApi& api, const std::vector<std::string>& names);

// Asks the bookie `name` for the IDs of the bookies that are registered in the metadata store, as writable or
// read-only. While that store is down, this request blocks the bookie's HTTP server.
Result<std::set<std::string>> read_registered_bookies(BookieApi& api, const std::string& name);

}  // namespace tidemark::cleanup
