#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "cleanup/apply/audit_log.h"
#include "daemon/cleanup_tool/bookie_compactor.h"
#include "model/snapshot.h"
#include "settings/settings.h"

namespace tidemark::daemon {

// Checks and compacts all bookies of a cluster for tidemark-cleanup. Returned strings are escaped for a terminal, and
// end with a line feed unless empty. Methods that return a Result fail if the audit log cannot be written. Not
// thread-safe.
class BookieSet {
 public:
  // Finds the bookies as a scan does, and reads them with GET requests. Fails if none is found. `context` must outlive
  // the result.
  static Result<BookieSet> find(const CompactionContext& context, const settings::Cluster& cluster,
                                cleanup::BookieRecords records);

  // Returns the most recently read state of each bookie, fullest disk first.
  std::vector<model::BookieView> views() const;
  // True if the admin API of at least one bookie could be read.
  bool has_admin_api() const;

  // Reads the bookies' state again. Skips bookies that were unreachable or are running a forced garbage collection.
  Result<void> read_again();
  // True if the safety verdict or the warning for any bookie depends on the size passed to
  // predict_usage_after_removal().
  bool depends_on_freed_bytes() const;
  // Tells each bookie's safety check its share of the `freed_bytes` that removing the subscriptions will free.
  // `freed_bytes` includes all replicas.
  void predict_usage_after_removal(std::int64_t freed_bytes);

  // Returns a warning about the bookies that would start compacting on their own once subscriptions are removed, and
  // how to prevent that.
  std::string removal_warning() const;
  // True if removing subscriptions would make a bookie start a compaction that could destroy messages.
  bool removal_risks_data() const;
  // Lists the bookies that compact() would compact. For each bookie that is unsafe to compact, says what to fix.
  std::string preview() const;
  // Returns the reason and the fix for each bookie that is unsafe to compact or whose compaction has failed.
  std::string refusal_reasons() const;
  // Returns the advice to restart each bookie whose open entry log may be damaged. Once a removal frees space, such a
  // bookie would append new messages to the damaged log.
  std::string restart_advice() const;
  // Returns advice for the operator on each bookie that has become read-only during this run.
  std::string newly_read_only_advice() const;

  // Compacts each bookie that passes the safety check, fullest first. Returns true if all bookies were compacted and
  // none is read-only.
  bool compact();
  // Returns the report to print after compact(): what the operator must still do for each bookie, and each disk's usage
  // before and after.
  std::string summary() const;

 private:
  explicit BookieSet(const CompactionContext& context) : context_(&context) {}
  void sort_fullest_first();
  bool may_lack_writable_bookies() const;
  Result<void> compact_all();

  const CompactionContext* context_;
  std::vector<BookieCompactor> bookies_;
  bool has_every_bookie_ = false;      // `bookies_` has every bookie in the brokers' list
  std::string unlisted_bookies_note_;  // a line about bookies whose HTTP port is unknown, or empty
  std::string early_stop_message_;     // lines that say why compact() stopped early, or empty
};

}  // namespace tidemark::daemon
