#include "daemon/cleanup/notice_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/lookup.h"
#include "base/result.h"
#include "base/time.h"
#include "base/units.h"
#include "cleanup/apply/audit_log.h"
#include "cleanup/apply/executor.h"
#include "cleanup/notice_store.h"
#include "daemon/cleanup/console.h"
#include "daemon/cleanup/notice_text.h"
#include "daemon/cleanup/removal_text.h"
#include "daemon/cli/admin_session.h"
#include "model/keeps.h"
#include "model/namespace_view.h"
#include "model/notices.h"
#include "plan/approvals.h"
#include "plan/notice_schedule.h"
#include "plan/plan.h"

namespace tidemark::daemon {
namespace {

using cleanup::NoticeEntry;
using plan::MemberNotice;
using plan::NoticeStatus;

Result<void> log_notices(const std::vector<NoticeEntry>& entries, cleanup::AuditLog& audit) {
  for (const NoticeEntry& entry : entries) {
    if (Result<void> written = audit.write_notice(entry); !written) return written;
  }
  return {};
}

// Returns one entry per notice, because a nightly run repeats them for weeks.
std::vector<NoticeEntry> waiting_entries(const std::vector<MemberNotice>& members) {
  std::map<std::tuple<NoticeStatus, model::NoticeProperty, TimeMs>, std::size_t> counts;
  for (const MemberNotice& one : members) {
    if (equals_any(one.status, {NoticeStatus::kWaiting, NoticeStatus::kQueued}))
      ++counts[{one.status, one.property, one.notice.due_ms}];
  }
  std::vector<NoticeEntry> entries;
  for (const auto& [key, count] : counts) {
    const auto& [status, property, due_ms] = key;
    entries.push_back({status == NoticeStatus::kQueued ? "queued" : "waiting", property, nullptr, count, due_ms});
  }
  return entries;
}

}  // namespace

NoticeSteps::NoticeSteps(AdminSession& session, const plan::Plan& plan, Duration period)
    : session_(&session), plan_(&plan), period_(period) {}

plan::Removals NoticeSteps::read(const model::BrokerDefaults& defaults, std::set<std::string> namespaces) {
  namespaces_ = std::move(namespaces);
  return schedule_.emplace(read_schedule(defaults)).not_due();
}

std::vector<MemberNotice> NoticeSteps::members(const plan::Approvals& approvals) const {
  return schedule_ ? schedule_->of(approvals) : std::vector<MemberNotice>();
}

Result<void> NoticeSteps::report_due(const plan::Approvals& approvals, cleanup::AuditLog& audit) const {
  std::vector<MemberNotice> due = members(approvals);
  std::erase_if(due, [](const MemberNotice& one) { return one.status != NoticeStatus::kDue; });
  std::ranges::for_each(notice_lines(due, RemovalStage::kApplied), print_line);
  std::vector<NoticeEntry> entries;
  entries.reserve(due.size());
  for (const MemberNotice& one : due) entries.push_back({"due", one.property, one.member, 0, one.notice.due_ms});
  return log_notices(entries, audit);
}

Result<void> NoticeSteps::finish(const model::BrokerDefaults& defaults, const plan::Approvals& approvals,
                                 const Outcomes& outcomes, cleanup::AuditLog& audit) {
  std::set<const plan::PlannedRemoval*> gone;
  for (const auto& [member, outcome] : outcomes) {
    if (!equals_any(outcome.kind, {cleanup::Outcome::kRemoved, cleanup::Outcome::kGone})) continue;
    gone.insert(member);
    if (member->notice_due_ms) namespaces_.merge(notice_namespaces({member}));
  }
  if (namespaces_.empty()) return {};
  // Read again, because the removals or the questions may have taken hours, and a period starts when it is written.
  const plan::NoticeSchedule schedule = read_schedule(defaults);
  remaining_ = schedule.of(approvals);
  std::erase_if(remaining_, [&](const MemberNotice& one) { return !approvals.is_waiting(*one.member); });
  for (MemberNotice& one : remaining_) {
    if (one.status == NoticeStatus::kDue) one.status = NoticeStatus::kWaiting;  // It became due during this run.
  }
  const std::vector<NoticeEntry> changed = make_changes(schedule.changes(approvals, gone));
  std::ranges::for_each(notice_lines(remaining_, RemovalStage::kApplied), print_line);
  if (Result<void> written = log_notices(changed, audit); !written) return written;
  return log_notices(waiting_entries(remaining_), audit);
}

plan::NoticeSchedule NoticeSteps::read_schedule(const model::BrokerDefaults& defaults) {
  cleanup::NoticePolicies policies = cleanup::read_notice_policies(*session_, defaults, namespaces_);
  for (const auto& [ns, error] : policies.errors) {
    if (unread_namespaces_.insert(ns).second) print_error(error.at("cannot read the notices of " + ns));
    has_failed_ = waits_for_notices();
  }
  return {*plan_, std::move(policies.snapshot), period_};
}

// Returns the entries for the audit log. Takes the members that could not be announced out of `remaining_`.
std::vector<NoticeEntry> NoticeSteps::make_changes(const std::vector<plan::NoticeChange>& changes) {
  const std::map<model::NoticeProperty, Error> errors =
      cleanup::change_notices(*session_, std::bind_front(&AdminSession::send_put, session_),
                              std::bind_front(&AdminSession::delete_property, session_), changes);
  std::vector<NoticeEntry> entries;
  std::size_t deleted = 0;
  for (const auto& [property, before, after, announced] : changes) {
    if (const Error* error = find_value(errors, property)) {
      print_error(error->at(fmt::format("cannot {} the notice '{}' in {}", after.empty() ? "delete" : "write",
                                        property.key, property.ns)));
      entries.push_back({"notice_failed", property, nullptr, announced.size(), std::nullopt, error->text()});
      has_failed_ = waits_for_notices();
    } else if (after.empty()) {
      entries.push_back({"notice_deleted", property});
      ++deleted;
    } else {
      for (const MemberNotice& one : announced)
        entries.push_back({"announced", property, one.member, 0, one.notice.due_ms});
    }
  }
  std::erase_if(remaining_, [&](const MemberNotice& one) {
    return one.status == NoticeStatus::kToAnnounce && errors.contains(one.property);
  });
  if (deleted > 0)
    print_line(fmt::format("Deleted {} no subscription any more.",
                           counted(deleted, "notice that covers", "notices that cover")));
  return entries;
}

std::set<std::string> notice_namespaces(const plan::Removals& members) {
  std::set<std::string> namespaces;
  for (const plan::PlannedRemoval* member : members) {
    for (const model::KeepPlace& place : model::keep_places(member->topic)) namespaces.emplace(place.ns);
  }
  return namespaces;
}

}  // namespace tidemark::daemon
