#pragma once
// The steps of tidemark-cleanup that store keeps in Pulsar.

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cleanup/apply/audit_log.h"
#include "cleanup/keep_store.h"
#include "daemon/cli/admin_session.h"
#include "daemon/cli/cleanup_arguments.h"
#include "model/selection.h"
#include "plan/plan.h"

namespace tidemark::daemon {

// The keeps that a run has from its start.
struct GivenKeeps {
  bool empty() const { return requests.empty() && for_other_cluster.empty(); }

  std::vector<cleanup::KeepRequest> requests;
  std::vector<plan::PlanKeep> for_other_cluster;
  plan::Removals named_members;  // those that --keep names
};

// Returns the keeps of the plan file and of --keep. `selection` limits --keep.
// Returns kConfig if a name matches nothing, or if --reason has a date that is unreadable or has passed.
Result<GivenKeeps> find_given_keeps(const CleanupArguments& arguments, const model::Selection& selection,
                                    const plan::Plan& plan);

// Stores keeps, writes them to the audit log, and prints the results. Not thread-safe.
class KeepSteps {
 public:
  using OpenAuditLog = std::function<Result<cleanup::AuditLog*>()>;

  // `session` must outlive this object.
  KeepSteps(AdminSession& session, OpenAuditLog open_audit_log);

  // These fail only if the audit log cannot be written. has_failed() tells whether the keeps were stored.
  Result<void> store(const GivenKeeps& keeps);
  Result<void> store_from_prompt(const plan::Removals& members);

  // True if a keep of this run may not be in Pulsar.
  bool has_failed() const { return has_failed_; }

 private:
  AdminSession* session_;
  OpenAuditLog open_audit_log_;
  bool has_failed_ = false;
};

}  // namespace tidemark::daemon
