#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <string_view>

#include "cleanup/apply/executor.h"
#include "cleanup/apply/freshness.h"
#include "model/names.h"

namespace tidemark::cleanup {

// The state of one execute() call, shared by the cleanups of all its topics. Not thread-safe.
struct ExecutionState {
  bool is_dry_run() const { return options.write == nullptr; }
  // Only a dry run checks the unapproved removals too.
  bool must_check(const plan::PlannedRemoval& removal) const { return approvals.is_approved(removal) || is_dry_run(); }

  bool is_excluded(const plan::PlannedRemoval& removal) const {
    return !rules->namespaces.contains(model::namespace_of(removal.topic));
  }

  void audit(std::string_view event, const plan::PlannedRemoval& removal, const plan::PlannedCursor& cursor,
             std::string_view reason, const std::optional<model::FreedStorage>& frees = {});

  // Returns the outcome for `error`, and ends the run if all further requests would fail too.
  Outcome to_failed_outcome(const Error& error);

  // Records in the audit log that a subscription is not removed from any partition. Returns `outcome`.
  Outcome audit_not_removed(const plan::PlannedRemoval& removal, Outcome outcome);

  void report(const plan::PlannedRemoval& removal, const Outcome& outcome);

  // Waits until the rate limit allows a deletion, and gets the current rules. Returns false if the run must stop.
  bool wait_for_next_removal();

  // Gets the current history and rules from the caller. An error stops the run.
  void read_rules();

  // Reads the namesakes of the subscriptions that the run has yet to check. Gives up if the run must stop.
  void read_namesakes();

  const plan::Plan& plan;
  const plan::Approvals& approvals;
  const ExecuteOptions& options;
  ClusterReader& cluster;
  Namesakes& namesakes;
  const AdminApi& api = cluster.api();
  std::set<const plan::PlannedRemoval*> pending = {};  // the removals that must be checked, and are not reported yet
  Freshness namesakes_freshness{Freshness::Lifetime::kLong};
  Freshness rules_freshness{Freshness::Lifetime::kShort};
  const Rules* rules = nullptr;
  std::chrono::steady_clock::time_point next_deletion = api.now();
  ExecuteSummary summary = {};
};

}  // namespace tidemark::cleanup
