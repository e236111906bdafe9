#pragma once

#include <functional>
#include <ostream>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "cleanup/apply/audit_log.h"
#include "daemon/cleanup_tool/bookie_compactor.h"
#include "daemon/cli/admin_session.h"
#include "model/snapshot.h"
#include "settings/settings.h"

namespace tidemark::daemon {

// Implements --compact: forces compaction on all bookies of a cluster. All text is escaped for a terminal and ends with
// a line feed. Not thread-safe.
class Compaction {
 public:
  // Finds the bookies as a scan does, and reads them with GET requests. Fails if none is found. `session` must outlive
  // the result.
  static Result<Compaction> prepare(AdminSession& session, const settings::Cluster& cluster);

  // Returns the bookies as they were before the compaction, fullest first.
  std::vector<model::BookieView> bookies() const;

  // Describes what run() would do, and how to fix each bookie that cannot be compacted.
  std::string preview() const;

  // Reads the bookies again and compacts one at a time, fullest first. Stops if a bookie may still be compacting, if
  // `audit` cannot be written, or if `sleep` returns false. Returns true if every bookie was compacted.
  bool run(cleanup::AuditLog& audit, const std::function<bool(Duration)>& sleep, std::ostream& out);

  // Returns the next step for each bookie that run() did not compact, and then each disk's usage before and after.
  std::string summary() const;

 private:
  struct Bookie {
    BookieReading before;  // the first reading with a disk usage
    BookieReading after;   // the latest reading
  };

  explicit Compaction(AdminSession& session) : session_(&session) {}
  void read_all();
  Result<void> compact_all(const CompactionContext& context);

  AdminSession* session_;
  std::vector<Bookie> bookies_;
  std::string unlisted_;  // a line about bookies whose HTTP port is unknown, or empty
  std::string stopped_;   // a line that says why run() stopped early, or empty
};

}  // namespace tidemark::daemon
