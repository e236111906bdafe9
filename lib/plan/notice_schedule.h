#pragma once
// Decides which members of a plan are due, which wait for a notice, and which notices a cleanup writes and deletes. See
// model/notices.h. It does no I/O. Times are on the brokers' clock.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/time.h"
#include "model/notices.h"
#include "model/snapshot.h"
#include "plan/approvals.h"
#include "plan/plan.h"

namespace tidemark::plan {

enum class NoticeStatus : std::uint8_t {
  kDue,
  kWaiting,
  kToAnnounce,
  kQueued,    // its property has a pending notice for earlier members, which is never overwritten
  kNotReady,  // it is not abandoned, unused or suspect on every partition
  kUnread,    // the policies of its namespace, or the cluster's name, are unknown
};

struct MemberNotice {
  const PlannedRemoval* member = nullptr;
  NoticeStatus status = NoticeStatus::kNotReady;
  model::NoticeProperty property = {};  // empty for kNotReady and kUnread
  // `due_ms` is the earliest removal with this run's period. For kQueued, this is the pending notice.
  model::Notice notice = {};
};

// A property to write or delete.
struct NoticeChange {
  model::NoticeProperty property;
  std::string before = {};  // the value that the decision is based on; empty if the property does not exist
  std::string after = {};   // empty to delete the property
  std::vector<MemberNotice> announced = {};
};

// Immutable and thread-safe.
class NoticeSchedule {
 public:
  // `policies` has the broker defaults, the namespaces of the plan's members and finished notices, and the brokers'
  // time. `period` is 0 if the run does not wait for notices. `plan` must outlive this object.
  NoticeSchedule(const Plan& plan, model::Snapshot policies, Duration period);

  // Returns the members that this run must not remove, even if they are approved.
  Removals not_due() const;

  // Returns an entry for each member whose removal the user wants, in the plan's order.
  std::vector<MemberNotice> of(const Approvals& approvals) const;

  // Returns what to change after the run's removals. `gone` has the members that no longer exist.
  std::vector<NoticeChange> changes(const Approvals& approvals, const std::set<const PlannedRemoval*>& gone) const;

 private:
  TimeMs due_with_period(const model::Notice& notice) const;
  std::string stored_value(const model::NoticeProperty& property) const;
  // Leaves out the notices that have lapsed, and those that the plan found to be finished.
  model::Notices notices_in_force(const model::NoticeProperty& property) const;
  // Returns the notice that is due first with this run's period. The status is kNotReady if none covers the member.
  MemberNotice covering(const PlannedRemoval& member) const;
  MemberNotice next_notice(const PlannedRemoval& member, model::NoticeScope scope) const;
  // Returns the properties whose last subscriptions this run has removed.
  std::set<model::NoticeProperty> completed(const Approvals& approvals,
                                            const std::set<const PlannedRemoval*>& gone) const;

  const Plan* plan_;
  model::Snapshot policies_;
  Duration period_;
  std::set<model::NoticeProperty> finished_;  // those of Plan::finished_notices that have not changed since
  std::map<const PlannedRemoval*, std::vector<model::FoundNotice>> found_;
  model::Notice new_notice_;
};

}  // namespace tidemark::plan
