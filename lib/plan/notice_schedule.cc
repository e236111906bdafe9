#include "plan/notice_schedule.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/lookup.h"
#include "base/time.h"
#include "model/names.h"
#include "model/namespace_view.h"
#include "model/notices.h"
#include "model/snapshot.h"
#include "model/states.h"
#include "plan/approvals.h"
#include "plan/plan.h"

namespace tidemark::plan {
namespace {

using model::NoticeScope;
using GroupInPlace = std::pair<std::string_view, std::string_view>;  // a namespace or a topic, and a group

GroupInPlace group_in_namespace(const PlannedRemoval& member) {
  return {model::namespace_of(member.topic), member.group};
}

// Returns where a notice for a whole group would also tell the owner of an unapproved member of a removal. Undecided
// suspects beside approved members do not count, because the same --approve takes them once they are abandoned.
std::set<GroupInPlace> partly_approved_groups(const Plan& plan, const Approvals& approvals) {
  std::set<GroupInPlace> with_approved_leak;
  for (const PlannedRemoval* member : plan.removals()) {
    if (approvals.is_wanted(*member) && is_abandoned_or_unused(member->state))
      with_approved_leak.insert(group_in_namespace(*member));
  }
  Removals others = plan.removals();
  std::erase_if(others, [&](const PlannedRemoval* member) {
    const bool follows_leak = member->state == model::State::kSuspect && !approvals.is_declined(*member) &&
                              with_approved_leak.contains(group_in_namespace(*member));
    return approvals.is_wanted(*member) || approvals.is_kept(*member) || follows_leak;
  });
  for (const PlannedRemoval& member : plan.unselected) others.push_back(&member);
  std::set<GroupInPlace> groups;
  for (const PlannedRemoval* member : others) {
    if (member->leftover_since_ms) groups.insert({group_in_namespace(*member), {member->topic, member->group}});
  }
  return groups;
}

NoticeScope widest_notice_scope(const PlannedRemoval& member, const std::set<GroupInPlace>& partly_approved) {
  if (partly_approved.contains({member.topic, member.group})) return NoticeScope::kSubscription;
  const bool needs_topic = partly_approved.contains(group_in_namespace(member)) || member.notice_subject().is_protected;
  return std::max(member.notice_scope, needs_topic ? NoticeScope::kTopic : NoticeScope::kNamespace);
}

// Returns a notice in whole seconds that covers every leftover of the plan.
model::Notice notice_from_now(const Plan& plan, TimeMs now, Duration period) {
  using std::chrono::seconds;
  seconds announced = std::chrono::floor<seconds>(Duration{now});
  for (const PlannedRemoval* member : plan.removals())
    announced = std::max(announced, std::chrono::ceil<seconds>(Duration{member->leftover_since_ms.value_or(0)}));
  return {.due_ms = Duration{announced + std::chrono::ceil<seconds>(period)}.count(),
          .announced_ms = Duration{announced}.count()};
}

}  // namespace

NoticeSchedule::NoticeSchedule(const Plan& plan, model::Snapshot policies, Duration period)
    : plan_(&plan),
      policies_(std::move(policies)),
      period_(period),
      new_notice_(notice_from_now(plan, policies_.at_ms, period)) {
  for (const auto& [property, value] : plan.finished_notices) {
    if (stored_value(property) == value && !value.empty()) finished_.insert(property);
  }
  for (const PlannedRemoval* member : plan.all_members())
    found_[member] = find_notices(policies_, member->notice_subject(), member->leftover_since_ms, policies_.at_ms);
}

Removals NoticeSchedule::not_due() const {
  Removals members = plan_->removals();
  std::erase_if(members, [&](const PlannedRemoval* member) { return covering(*member).status == NoticeStatus::kDue; });
  return members;
}

std::vector<MemberNotice> NoticeSchedule::of(const Approvals& approvals) const {
  const std::set<GroupInPlace> partly_approved = partly_approved_groups(*plan_, approvals);
  std::vector<MemberNotice> members;
  for (const PlannedRemoval* member : plan_->removals()) {
    if (!approvals.is_wanted(*member)) continue;
    const bool is_covered = !found_.at(member).empty();
    members.push_back(is_covered ? covering(*member)
                                 : next_notice(*member, widest_notice_scope(*member, partly_approved)));
  }
  return members;
}

std::vector<NoticeChange> NoticeSchedule::changes(const Approvals& approvals,
                                                  const std::set<const PlannedRemoval*>& gone) const {
  const std::set<model::NoticeProperty> done = completed(approvals, gone);
  std::map<model::NoticeProperty, std::vector<MemberNotice>> announced;  // nobody for a property to delete
  for (const model::NoticeProperty& property : done) announced[property];
  if (period_ > Duration{0}) {
    for (const model::NoticeProperty& property : finished_) announced[property];
    for (const MemberNotice& one : of(approvals)) {
      if (one.status == NoticeStatus::kToAnnounce && !gone.contains(one.member)) announced[one.property].push_back(one);
    }
  }
  std::vector<NoticeChange> changes;
  for (auto& [property, members] : announced) {
    // A member that was skipped tonight keeps its due notice. The latest one covers all that an earlier one does.
    const model::Notices earlier = done.contains(property) ? model::Notices() : notices_in_force(property);
    const model::Notices after =
        earlier.empty() ? model::Notices{new_notice_} : model::Notices{earlier.back(), new_notice_};
    changes.push_back(
        {property, stored_value(property), members.empty() ? "" : format_notices(after), std::move(members)});
  }
  return changes;
}

TimeMs NoticeSchedule::due_with_period(const model::Notice& notice) const {
  return std::max(notice.due_ms, notice.announced_ms + period_.count());
}

std::string NoticeSchedule::stored_value(const model::NoticeProperty& property) const {
  const model::NamespaceView* ns = find_value(policies_.namespaces, property.ns);
  return ns != nullptr ? value_or_default(ns->properties, property.key) : "";
}

model::Notices NoticeSchedule::notices_in_force(const model::NoticeProperty& property) const {
  if (finished_.contains(property)) return {};
  model::Notices notices = model::parse_notices(stored_value(property));
  std::erase_if(notices, [&](const model::Notice& notice) { return notice.has_lapsed(policies_.at_ms); });
  return notices;
}

MemberNotice NoticeSchedule::covering(const PlannedRemoval& member) const {
  const std::vector<model::FoundNotice>& found = found_.at(&member);
  if (found.empty()) return {&member};
  const model::FoundNotice& first =
      *std::ranges::min_element(found, {}, [&](const model::FoundNotice& one) { return due_with_period(one.notice); });
  const TimeMs due_ms = due_with_period(first.notice);
  return {&member,
          due_ms <= policies_.at_ms ? NoticeStatus::kDue : NoticeStatus::kWaiting,
          first.property,
          {.due_ms = due_ms, .announced_ms = first.notice.announced_ms}};
}

MemberNotice NoticeSchedule::next_notice(const PlannedRemoval& member, NoticeScope scope) const {
  const std::optional<model::NoticeProperty> property = notice_property(policies_, member.notice_subject(), scope);
  if (!property) return {&member, NoticeStatus::kUnread};
  if (!member.leftover_since_ms) return {&member, NoticeStatus::kNotReady};
  for (const model::Notice& notice : notices_in_force(*property)) {
    if (notice.due_ms > policies_.at_ms) return {&member, NoticeStatus::kQueued, *property, notice};
  }
  return {&member, NoticeStatus::kToAnnounce, *property, new_notice_};
}

std::set<model::NoticeProperty> NoticeSchedule::completed(const Approvals& approvals,
                                                          const std::set<const PlannedRemoval*>& gone) const {
  std::set<GroupInPlace> with_skipped_member;
  for (const SkippedSubscription& one : plan_->skipped)
    with_skipped_member.emplace(model::namespace_of(one.topic), one.group);
  std::set<model::NoticeProperty> used;
  std::set<model::NoticeProperty> still_needed;
  for (const auto& [member, notices] : found_) {
    if (approvals.is_kept(*member)) continue;
    for (const model::FoundNotice& one : notices) {
      // A later plan finds out whether the subscriptions that this plan does not list still need the notice.
      const bool may_cover_others =
          one.scope != NoticeScope::kSubscription &&
          (one.scope < member->notice_scope || with_skipped_member.contains(group_in_namespace(*member)));
      (gone.contains(member) && !may_cover_others ? used : still_needed).insert(one.property);
    }
  }
  std::erase_if(used, [&](const model::NoticeProperty& property) { return still_needed.contains(property); });
  return used;
}

}  // namespace tidemark::plan
