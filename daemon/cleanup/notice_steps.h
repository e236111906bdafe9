#pragma once
// The steps of tidemark-cleanup that read, write and report removal notices.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "cleanup/apply/audit_log.h"
#include "daemon/cleanup/removal_text.h"
#include "daemon/cli/admin_session.h"
#include "model/namespace_view.h"
#include "plan/approvals.h"
#include "plan/notice_schedule.h"
#include "plan/plan.h"

namespace tidemark::daemon {

// Not thread-safe.
class NoticeSteps {
 public:
  // `period` is 0 without --notice. `session` and `plan` must outlive this object.
  NoticeSteps(AdminSession& session, const plan::Plan& plan, Duration period);

  bool waits_for_notices() const { return period_ > Duration{0}; }

  // Reads the notices of the namespaces, and returns the members that are not due.
  plan::Removals read(const model::BrokerDefaults& defaults, std::set<std::string> namespaces);

  // Returns the status of each wanted member at the last read. Empty without --notice.
  std::vector<plan::MemberNotice> members(const plan::Approvals& approvals) const;

  // Prints and logs the members that are due. Call it before the removals. Fails if the audit log cannot be written.
  Result<void> report_due(const plan::Approvals& approvals, cleanup::AuditLog& audit) const;

  // Call it after the removals. Writes the new notices, deletes the finished ones, and prints and logs what is
  // announced and what waits. Without --notice, it only deletes the notices of removed members. Fails like
  // report_due().
  Result<void> finish(const model::BrokerDefaults& defaults, const plan::Approvals& approvals, const Outcomes& outcomes,
                      cleanup::AuditLog& audit);

  // The members that finish() has announced or left waiting.
  const std::vector<plan::MemberNotice>& remaining() const { return remaining_; }
  // True if a run with --notice could not read or change some notice.
  bool has_failed() const { return has_failed_; }

 private:
  plan::NoticeSchedule read_schedule(const model::BrokerDefaults& defaults);
  std::vector<cleanup::NoticeEntry> make_changes(const std::vector<plan::NoticeChange>& changes);

  AdminSession* session_;
  const plan::Plan* plan_;
  Duration period_;
  std::set<std::string> namespaces_;
  std::set<std::string> unread_namespaces_;       // their errors have been printed
  std::optional<plan::NoticeSchedule> schedule_;  // from before the removals
  std::vector<plan::MemberNotice> remaining_;
  bool has_failed_ = false;
};

// Returns the namespaces that can hold the members' notices.
std::set<std::string> notice_namespaces(const plan::Removals& members);

}  // namespace tidemark::daemon
