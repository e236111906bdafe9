#pragma once

#include <string>
#include <vector>

#include "base/time.h"
#include "bookie/compaction.h"
#include "daemon/cli/admin_session.h"
#include "model/snapshot.h"

namespace tidemark::daemon {

// The state of a bookie at one time.
struct BookieReading {
  model::BookieView view;  // has_admin_api() is true only if every request that a compaction needs has succeeded
  // The garbage collection status of each ledger directory.
  std::vector<bookie::GarbageCollectorStatus> collectors;
  TimeMs read_ms = 0;  // when the bookie was read, on this machine's clock
  std::string error;   // the error of the first failed request, or empty; not escaped

  // The usage ratio (0 to 1) of the fullest ledger directory, or 0 if it is unknown.
  double disk_usage_ratio() const;
  bool is_read_only() const { return view.state() == model::BookieState::kReadOnly; }
  // True if the bookie has suspended major or minor compaction.
  bool has_suspended_compaction() const;
  // When the process started, in Unix milliseconds on the bookie's clock, or 0 if that is unknown.
  TimeMs started_ms() const;
};

// Reads the bookie `name` ("host:port") with blocking GET requests.
BookieReading read_bookie(AdminSession& session, const std::string& name);

}  // namespace tidemark::daemon
