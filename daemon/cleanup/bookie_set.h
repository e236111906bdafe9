#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cleanup/apply/audit_log.h"
#include "config/settings.h"
#include "daemon/cleanup/bookie_compactor.h"
#include "model/snapshot.h"

namespace tidemark::daemon {

// Checks and compacts all bookies of a cluster for tidemark-cleanup. Returned strings are escaped for a terminal, and
// end with a line feed unless empty. Methods that return a Result fail if the audit log cannot be written. Not
// thread-safe.
class BookieSet {
 public:
  // Finds the bookies as a scan does, and reads them with GET requests. `context` must outlive
  // the result.
  static Result<BookieSet> find(const CompactionContext& context, const config::Cluster& cluster,
                                cleanup::BookieRecords records);

  // Why no bookie was found, or nullopt if one was.
  const std::optional<Error>& discovery_error() const { return discovery_error_; }
  // Returns the most recently read state of each bookie.
  std::vector<model::BookieView> views() const;
  // True if the admin API of at least one bookie has responded in this run.
  bool has_admin_api() const;

  // Reads the bookies' state again. Skips bookies that have never responded.
  Result<void> read_again();
  // Like read_again(), but also reads the write rates and registrations where a guard needs them. Can take seconds.
  Result<void> read_for_guards();
  // True if the safety verdict or the warning for any bookie depends on the size passed to
  // predict_usage_after_removal().
  bool depends_on_freed_bytes() const;
  // Tells each bookie's safety check its share of the `freed_bytes` that removing the subscriptions will free.
  // `freed_bytes` includes all replicas.
  void predict_usage_after_removal(std::int64_t freed_bytes);

  // Returns a warning about the bookies that would start compacting on their own once subscriptions are removed, and
  // how to prevent that.
  std::string removal_warning() const;
  // If a bookie is read-only or down, returns a warning that readers may not be protected.
  std::string reader_warning() const;
  // Returns the guards for removing subscriptions. Call read_for_guards() first. `plan_had_admin_api` says whether
  // `tidemark plan` reached a bookie's admin API. May send GET requests.
  cleanup::GuardResults removal_guards(bool plan_had_admin_api) const;
  // Names the bookies that do not respond and are no longer registered. They do not block a removal. They block a
  // compaction only if their own last compaction is unconfirmed.
  std::string departed_bookies_note() const;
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
  std::vector<std::string> discover(const config::Cluster& cluster);
  std::string unlisted_bookies_note() const;
  bool do_all_registered_bookies_respond() const;
  // True if the bookie has not responded in this run, and is no longer registered.
  bool has_left(const BookieCompactor& bookie) const;
  // Formats the note that `note_of` returns for each bookie that has not left. Bookies with the same note share one
  // line.
  std::string format_notes(const std::function<std::string(const BookieCompactor&)>& note_of) const;
  // Requires has_admin_api().
  cleanup::GuardResult check_no_bookie_is_omitted() const;
  cleanup::GuardResults compaction_guards() const;
  // Fails if compaction_guards() forbids going on to another bookie.
  Result<void> check_may_continue() const;
  // Not safe if `next` must wait for a bookie whose compaction in an earlier run is not known to have succeeded.
  cleanup::GuardResult earlier_compaction_guard(const BookieCompactor& next) const;
  // Returns the check that `next` runs before each request to compact. It refers to this set and to `next`.
  AllBookiesCheck check_before_compacting(const BookieCompactor& next);
  void sort_for_compaction();
  bool may_lack_writable_bookies() const;
  Result<void> compact_all();

  const CompactionContext* context_;
  std::vector<BookieCompactor> bookies_;
  std::optional<Error> discovery_error_;
  bool has_discovery_failed_ = false;  // the request for the bookie list has failed, and was not merely denied
  bool all_registered_bookies_respond_ = false;
  bool has_every_bookie_ = false;   // `bookies_` has every bookie in the brokers' list
  std::string shared_host_;         // a host with several bookies, of which only one is in `bookies_`; or empty
  std::string early_stop_message_;  // lines that say why compact() stopped early, or empty
};

}  // namespace tidemark::daemon
