#include "daemon/cleanup/notice_text.h"

#include <fmt/format.h>

#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/time.h"
#include "base/units.h"
#include "daemon/cleanup/removal_text.h"
#include "model/names.h"
#include "plan/notice_schedule.h"
#include "plan/plan.h"

namespace tidemark::daemon {
namespace {

using plan::NoticeStatus;

std::string notice_subjects_text(const std::vector<const plan::MemberNotice*>& members) {
  const plan::PlannedRemoval& first = *members.front()->member;
  if (members.size() == 1) return fmt::format("{} on {}", first.subscription, model::without_domain(first.topic));
  return fmt::format("{} in {} ({})", first.group, model::namespace_of(first.topic),
                     counted(members.size(), "subscription"));
}

std::string notice_line(const plan::MemberNotice& one, const std::string& subjects, RemovalStage stage) {
  const std::string due = format_iso8601(one.notice.due_ms);
  switch (one.status) {
    case NoticeStatus::kDue:
      return fmt::format("Due: {}, announced on {}.", subjects, format_iso8601(one.notice.announced_ms));
    case NoticeStatus::kWaiting:
      return fmt::format("Waiting: {}, due on {}.", subjects, due);
    case NoticeStatus::kToAnnounce:
      return fmt::format("{}: {}, due on {}.", stage == RemovalStage::kApplied ? "Announced" : "To announce", subjects,
                         due);
    case NoticeStatus::kQueued:
      return fmt::format("Not announced yet: {}. The group's next notice can start on {}, when its pending one is due.",
                         subjects, due);
    case NoticeStatus::kNotReady:
      return fmt::format("Not announced: {}. A notice needs the state abandoned, unused or suspect on every partition.",
                         subjects);
    case NoticeStatus::kUnread:
      break;
  }
  return fmt::format("Not announced: {}. The namespace's notices were not read.", subjects);
}

}  // namespace

std::vector<std::string> notice_lines(const std::vector<plan::MemberNotice>& members, RemovalStage stage) {
  using Key = std::tuple<NoticeStatus, std::string_view, std::string_view, TimeMs>;
  std::map<Key, std::vector<const plan::MemberNotice*>> alike;
  for (const plan::MemberNotice& one : members)
    alike[{one.status, model::namespace_of(one.member->topic), one.member->group, one.notice.due_ms}].push_back(&one);
  std::vector<std::string> lines;
  lines.reserve(alike.size());
  for (const auto& [key, same] : alike) lines.push_back(notice_line(*same.front(), notice_subjects_text(same), stage));
  return lines;
}

}  // namespace tidemark::daemon
