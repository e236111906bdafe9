#pragma once
// Applies a cleanup plan, on several topics at once. Only tidemark-cleanup uses this code.

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cleanup/apply/audit_log.h"
#include "cleanup/apply/cluster_reader.h"
#include "cleanup/apply/observations.h"
#include "cleanup/apply/rules.h"
#include "cleanup/apply/storage_meter.h"
#include "cleanup/guard.h"
#include "plan/approvals.h"

namespace tidemark::cleanup {

// What execute() needs to really delete subscriptions. A dry run has no WriteAccess, so it cannot change the cluster.
struct WriteAccess {
  // Calls `may_send` just before it writes the request, also after a redirect. If that returns false, it sends nothing.
  std::function<Reply(Permit, const std::string& path, std::function<bool()> may_send)> send_delete;
  AuditLog* audit = nullptr;
  double deletions_per_second = 1;         // all partitions of a subscription count as one deletion
  GuardResults bookies = {GuardResult()};  // whether removing subscriptions is safe for the bookies
  // Asks a person whether to remove subscriptions from `topic` despite `warning`, which the confirmation did not show.
  // Empty if the cleanup is not interactive.
  std::function<bool(const std::string& topic, const plan::Warning& warning)> confirm = {};
};

// What happened to one subscription. In a dry run, kRemoved means that it would be removed. The text is not escaped.
struct Outcome {
  enum Kind { kRemoved, kSkipped, kGone, kFailed, kUnapproved } kind;
  // Why the removal was skipped or failed, or a note on the checks. May be empty.
  std::string detail = {};
  plan::Warnings warnings = {};
  model::FreedStorage frees = {};   // what this removal frees after the earlier ones from the same topic
  bool is_partly_checked = false;   // a dry run read only the metadata of a partition, to avoid loading it
  bool is_uninspected = false;      // the messages could not be inspected, and no other guard objects
  plan::Risks cautions = {};        // those that apply to a removal that has passed the checks
  bool has_unseen_caution = false;  // the approval does not cover a caution, and no other guard objects
  bool is_temporary = false;        // it was skipped, but the same command may succeed later

  // True unless the subscription was skipped, was gone or failed. Only a dry run checks unapproved removals.
  bool passed_checks() const { return kind == kRemoved || kind == kUnapproved; }
  // Returns `kind` as text for the output and the audit log, such as "removed" or "skipped".
  std::string_view event() const;
};

struct ExecuteOptions {
  // Returns the current rules. It is called before each removal, and the pointer must stay valid until the next call.
  // An error stops the cleanup.
  std::function<Result<const Rules*>()> rules;
  std::function<bool()> is_interrupted;  // true once the user has interrupted the run
  WriteAccess* write = nullptr;          // null for a dry run
  // Called with the outcome of each subscription, in the order of removals_by_topic().
  std::function<void(const plan::PlannedRemoval&, const Outcome&)> report = {};
  // Called for each subscription that must be checked, as soon as its requests are done.
  std::function<void()> advance_progress = [] {};
  // If false, a dry run predicts a run with --yes, which skips the subscriptions that need a person's decision.
  bool predicts_confirmation = true;
};

// Counts are subscriptions, not partitions. In a dry run, `removed` counts those that would be removed.
struct ExecuteSummary {
  std::size_t removed = 0;
  std::size_t partly_checked = 0;       // the part of `removed` with Outcome::is_partly_checked
  std::size_t uninspected = 0;          // the outcomes with Outcome::is_uninspected
  std::size_t with_unseen_caution = 0;  // the outcomes with Outcome::has_unseen_caution
  std::size_t skipped = 0;
  std::size_t skipped_temporarily = 0;  // the part of `skipped` with Outcome::is_temporary
  // Subscriptions that no longer existed when the cleanup reached them.
  std::size_t gone = 0;
  std::size_t failed = 0;
  plan::RemovalTotals waiting;  // the removals that are not approved
  StorageMeter storage;
  std::set<std::string> connected;  // the names of the subscriptions that had a consumer on the topics that were read
  std::optional<Error> stopped;     // why the run ended early
};

// Splits the removals by topic, in the order in which the topics first appear. A topic's approved removals come first.
std::vector<plan::Removals> removals_by_topic(const plan::Removals& removals, const plan::Approvals& approvals);

// Repeats the safety checks for each of `removals`, deletes the subscription if it is approved, and reports the
// outcome. First reads their namesakes. Before a DELETE, reads each input again that is no longer fresh; see
// Freshness. The removals between two reads of a topic are a batch. A scalable topic is read before each
// removal. TopicOrder decides which topics overlap. Call `cluster.connect()` first. Stops early on an interrupt, if the
// history or the audit log is unusable, or if the cluster keeps failing or denies a removal. It then starts no DELETE,
// except that an interrupt lets a removal reach all of its partitions.
// A dry run requests only what `observations` lacks.
ExecuteSummary execute(const plan::Plan& plan, const plan::Approvals& approvals, const plan::Removals& removals,
                       ClusterReader& cluster, const ExecuteOptions& options, Observations& observations);

// Adds what dry runs of `removals` need to `observations`, and decides nothing. Returns why it has stopped early.
Result<void> read_for_dry_runs(const plan::Plan& plan, const plan::Removals& removals, ClusterReader& cluster,
                               const ExecuteOptions& options, Observations& observations);

}  // namespace tidemark::cleanup
