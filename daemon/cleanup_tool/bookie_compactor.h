#pragma once
// Reads and compacts one bookie through its admin API. All functions block, and none is thread-safe.

#include <cstdint>
#include <functional>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "bookie/compaction.h"
#include "cleanup/apply/audit_log.h"
#include "daemon/cli/admin_session.h"
#include "model/snapshot.h"

namespace tidemark::daemon {

// The state of a bookie at one time.
struct BookieReading {
  model::BookieView view;
  bookie::CompactionSettings settings;
  std::vector<bookie::Collector> collectors;
  std::int64_t free_bytes = 0;  // of the fullest ledger directory; an estimate if there are several
  std::string problem;          // why the bookie cannot be compacted, and the fix; not escaped

  // The usage ratio (0 to 1) of the fullest ledger directory, or 0 if it is unknown.
  double usage() const;
  bool is_suspended() const;
  // Whether the live data of an entry log fits on the disk, if its share of the log is `threshold`.
  bool has_room(double threshold) const;
  // Tells the operator how to make room for a major compaction.
  std::string room_advice() const;
};

// Reads the bookie `name` ("host:port") with GET requests. A failure is reported in BookieReading::problem.
BookieReading read_bookie(AdminSession& session, const std::string& name);

struct CompactionContext {
  AdminSession& session;
  cleanup::AuditLog& audit;
  const std::function<bool(Duration)>& sleep;  // returns false after Ctrl-C
  std::ostream& out;                           // receives progress

  // Sleeps, and returns kCancelled after Ctrl-C.
  Result<void> pause(Duration length) const;
};

// An error from these methods means that no other bookie must be started: this one may still be compacting, or the
// audit log cannot be written. Other failures are reported in BookieReading::problem.
class BookieCompactor {
 public:
  // Both arguments must outlive the compactor, which keeps `bookie` up to date.
  BookieCompactor(const CompactionContext& context, BookieReading& bookie) : context_(context), bookie_(bookie) {}

  // Waits until the current run has ended. For the time `patience`, also waits for a major compaction to begin.
  Result<void> wait(Duration patience = {});

  // Forces a major compaction if there is room for it, waits for its end, and resumes suspended compaction.
  Result<void> compact();

 private:
  enum class Pass { kDeleteOnly, kMinor, kMajor };

  Result<void> force(Pass pass);
  Result<void> put(std::string_view event, const std::string& path, const std::string& json);
  bool can_run(double threshold) const;
  void refresh();
  void print(const std::string& text) const;

  const CompactionContext& context_;
  BookieReading& bookie_;
  bool has_collected_ = false;  // whether the bookie's metric of live bytes is current
};

}  // namespace tidemark::daemon
