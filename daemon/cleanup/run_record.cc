#include "daemon/cleanup/run_record.h"

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/json/json_writer.h"
#include "base/lookup.h"
#include "base/time.h"
#include "cleanup/apply/executor.h"
#include "model/freed_storage.h"
#include "plan/notice_schedule.h"
#include "plan/plan.h"

namespace tidemark::daemon {
namespace {

std::string_view notice_result_name(plan::NoticeStatus status) {
  switch (status) {
    case plan::NoticeStatus::kToAnnounce:
      return "announced";
    case plan::NoticeStatus::kDue:
    case plan::NoticeStatus::kWaiting:
      return "waiting";
    case plan::NoticeStatus::kQueued:
    case plan::NoticeStatus::kNotReady:
    case plan::NoticeStatus::kUnread:
      break;
  }
  return "not_announced";
}

std::string_view member_result_name(const RunRecord& record, const plan::PlannedRemoval& member,
                                    const plan::MemberNotice* notice) {
  if (record.approvals.is_kept(member)) return "kept";
  if (!record.approvals.is_wanted(member)) return "not_approved";
  if (const cleanup::Outcome* outcome = find_value(record.outcomes, &member)) return outcome->event();
  return notice != nullptr && record.approvals.is_waiting(member) ? notice_result_name(notice->status) : "not_reached";
}

}  // namespace

std::string run_record_json(const RunRecord& record, int exit_status, const std::string& error) {
  std::map<const plan::PlannedRemoval*, plan::MemberNotice> notices;
  for (const plan::MemberNotice& one : record.notices) notices.emplace(one.member, one);
  model::FreedStorage predicted;
  return formats::json_object([&](formats::JsonWriter& json) {
    json.member("dry_run", record.is_dry_run);
    json.member("exit_status", exit_status);
    json.member("error", formats::or_null(error));
    json.objects("subscriptions", record.members, [&](const plan::PlannedRemoval* member) {
      const plan::MemberNotice* notice = find_value(notices, member);
      const cleanup::Outcome* outcome = find_value(record.outcomes, member);
      const std::string_view result = member_result_name(record, *member, notice);
      const bool is_removed = outcome != nullptr && outcome->kind == cleanup::Outcome::kRemoved;
      const bool has_date = notice != nullptr &&
                            equals_any(notice->status, {plan::NoticeStatus::kToAnnounce, plan::NoticeStatus::kWaiting});
      json.member("topic", member->topic);
      json.member("subscription", member->subscription);
      json.member("group", member->group);
      json.member("owner", formats::or_null(member->owner));
      json.member("result", result);
      json.member("reason", outcome != nullptr ? formats::or_null(outcome->detail) : std::nullopt);
      json.member("notice_due_ms", has_date ? OptionalTime(notice->notice.due_ms) : member->notice_due_ms);
      json.member("frees_bytes", is_removed ? outcome->frees.known_bytes() : std::nullopt);
      if (is_removed) predicted += outcome->frees;
    });
    json.member("predicted_bytes", predicted.known_bytes());
    json.member("freed_bytes", record.freed ? record.freed->known_bytes() : std::nullopt);
  });
}

}  // namespace tidemark::daemon
