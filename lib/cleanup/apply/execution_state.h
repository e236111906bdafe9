#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "cleanup/apply/executor.h"
#include "cleanup/apply/freshness.h"
#include "cleanup/apply/topic_order.h"
#include "model/names.h"

namespace tidemark::cleanup {

// The state of one execute() call, shared by the cleanups of all its topics. They are tasks of one Scheduler, so
// it can change during each request.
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

  // Counts the outcome, and passes it on once all earlier topics have ended. `topic` is the number of its topic.
  void report(std::size_t topic, const plan::PlannedRemoval& removal, const Outcome& outcome);
  void end_reports(std::size_t topic);

  // Returns false if the run must stop. Notices an interrupt.
  bool may_continue();
  // Like may_continue(), for a removal that has already reached a partition. An interrupt lets it finish.
  bool may_finish_removal() const { return !summary.stopped || summary.stopped->code() == Errc::kCancelled; }
  // Returns early if the run must stop.
  void sleep_until(std::chrono::steady_clock::time_point time);
  // The time between two deletions under the rate limit.
  std::chrono::steady_clock::duration deletion_interval() const;

  // Waits until the rate limit allows a deletion, and gets the current rules. Returns false if the run must stop.
  bool wait_for_next_removal();

  // Gets the current history and settings from the caller. An error stops the run.
  void read_rules();

  // Reads the namesakes of the subscriptions that the run has yet to check. Gives up if the run must stop.
  void read_namesakes();
  // Reads all of them again if they are not fresh, or waits for the task that does.
  void refresh_namesakes();
  bool has_fresh_namesakes() const { return !is_reading_namesakes && namesakes_freshness.is_fresh(cluster.now()); }

  const plan::Plan& plan;
  const plan::Approvals& approvals;
  const ExecuteOptions& options;
  ClusterReader& cluster;
  Namesakes& namesakes;
  AdminApi& api = cluster.api();
  Scheduler& scheduler = api.scheduler();
  TopicOrder order{deletion_interval()};
  std::set<const plan::PlannedRemoval*> pending = {};  // the removals that must be checked, and are not reported yet
  Freshness namesakes_freshness{Freshness::Lifetime::kLong};
  Freshness rules_freshness{Freshness::Lifetime::kShort};
  const Rules* rules = nullptr;
  std::chrono::steady_clock::time_point next_deletion = api.now();
  bool is_reading_namesakes = false;
  bool is_waiting_for_rate = false;
  std::size_t deletes_in_flight = 0;
  ExecuteSummary summary = {};

  // The outcomes that wait for an earlier topic.
  struct HeldReports {
    std::vector<std::pair<const plan::PlannedRemoval*, Outcome>> outcomes;
    bool has_ended = false;
  };
  std::map<std::size_t, HeldReports> held_reports = {};
  std::size_t reporting_topic = 0;
};

}  // namespace tidemark::cleanup
