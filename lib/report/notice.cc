#include "report/notice.h"

#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <string_view>

#include "base/time.h"
#include "model/finding.h"
#include "model/results/groups.h"
#include "model/results/subscription.h"

namespace tidemark::report {

std::string utc_minute_text(TimeMs at) {
  std::string text = format_iso8601(at);
  text.erase(text.rfind(':'));
  return text.replace(text.find('T'), 1, " ") + " UTC";
}

std::string notice_sentence(TimeMs first_due_ms, std::size_t announced, std::size_t members) {
  const std::string date = utc_minute_text(first_due_ms);
  if (members == 1) return fmt::format("Announced: it may be removed on or after {}.", date);
  const std::string share = announced == members ? "each" : std::to_string(announced);
  return fmt::format("Announced: {} of these {} subscriptions. The earliest removal is on {}.", share, members, date);
}

std::string notice_sentence(const results::Group& group) {
  if (!group.notice_due_ms) return {};
  return notice_sentence(*group.notice_due_ms, group.announced, static_cast<std::size_t>(group.members.total()));
}

OptionalTime NoticeDates::of(const model::CursorVerdict& cursor) {
  const std::string_view topic = results::topic_of(cursor);
  if (!cursor.notice_due_ms || topic == cursor.topic) return cursor.notice_due_ms;
  if (topic != topic_) {
    topic_ = topic;
    dates_.clear();
    evaluation_->for_each_subscription({.topic = topic_}, [&](const results::Subscription& one) {
      if (one.notice_due_ms) dates_.emplace(one.cursor, *one.notice_due_ms);
    });
  }
  const auto found = dates_.find(cursor.cursor);
  return found != dates_.end() ? OptionalTime(found->second) : OptionalTime();
}

}  // namespace tidemark::report
