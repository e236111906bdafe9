#pragma once
// What the reports say about a removal notice; see model/notices.h. Times are on the brokers' clock.

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/time.h"
#include "model/finding.h"
#include "model/results/evaluation.h"
#include "model/results/groups.h"

namespace tidemark::report {

// Formats a time as "2027-01-23 05:00 UTC". It rounds down, so a deadline never appears later than it is. Thread-safe.
std::string utc_minute_text(TimeMs at);

// Says that `announced` of a group's `members` have a notice, and when the first is due. Thread-safe.
std::string notice_sentence(TimeMs first_due_ms, std::size_t announced = 1, std::size_t members = 1);
// Returns an empty string if no member has a notice.
std::string notice_sentence(const results::Group& group);

// Finds the notice date for a cursor. That is the date of its whole subscription, because a notice must cover every
// partition. It is fastest for cursors in topic order. Not thread-safe.
class NoticeDates {
 public:
  // `evaluation` must outlive this object.
  explicit NoticeDates(const results::Evaluation& evaluation) : evaluation_(&evaluation) {}

  OptionalTime of(const model::CursorVerdict& cursor);

 private:
  const results::Evaluation* evaluation_;
  std::string topic_;  // the partitioned topic that `dates_` describes
  std::map<std::string, TimeMs, std::less<>> dates_;
};

}  // namespace tidemark::report
