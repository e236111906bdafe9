#pragma once
// Describes a forecast in the same words for every output. All functions are pure.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "model/results/evaluation.h"
#include "model/snapshot.h"

namespace tidemark::detector {

// Formats the time left as, for example, "in about 3.5 days", "in about 30 hours" or "now".
std::string time_left_text(Duration left);

// Formats a rate as, for example, "2.5% per day" or "40% per hour". `per_day` is a fraction of the disk size.
std::string growth_rate_text(double per_day);

// Names a source of growth, as in "the backlog of 'crm-sync' in analytics/events" or "retained data in shop/events".
std::string source_text(const results::GrowthSource& source);

// The recent backlogs whose growth a date assumes.
struct ConditionalBacklogs {
  std::vector<std::string_view> named_groups;  // those that condition_text() names; they point into the Evaluation
  std::size_t count = 0;
  bool are_all_idle = true;
};
ConditionalBacklogs find_conditional_backlogs(const results::Evaluation& evaluation, results::Assumption assumption);

// Returns a clause such as "If 'weekly-report' does not return", or an empty string for Assumption::kTrafficRepeats.
std::string condition_text(const results::Evaluation& evaluation, results::Assumption assumption);

// Says when `disk` fills and under which assumption, or why it has no fill date. Then gives its caveat, if it has one.
std::string outlook_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                         const results::DiskForecast& disk);

// Returns text such as "Disk 75% full on bookie-2:8000".
std::string usage_text(const results::Disk& disk);

// Joins usage_text() and the content of outlook_text(), as in "Disk 75% full on bookie-2:8000, and read-only in about
// 7 days."
std::string usage_and_outlook_text(const model::Snapshot& snapshot, const results::Evaluation& evaluation,
                                   const results::DiskForecast& disk);

}  // namespace tidemark::detector
