#pragma once
// The sorted summary of a poll that the terminal shows, and the text of its values. The text may contain untrusted
// names, so callers must escape it (see text/display_text.h). The functions are thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "results/groups.h"

namespace tidemark::report {

// It points into an Evaluation, which must outlive it.
struct Overview {
  explicit Overview(const results::Evaluation& evaluation);

  std::vector<results::Group> groups;                // those with several members, largest first
  std::vector<results::Subscription> subscriptions;  // the others that have a finding, most urgent first
  std::vector<const model::Finding*> findings;       // those that are not a cursor state
  // Such as "3 abandoned, 97 ok of 100 subscriptions; 1.2 GB pinned, 800.0 MB reclaimable."
  std::string headline;
};

// Formats a cursor's age as "8d 2h", as ">= 8d 2h" for a lower bound, or as "-" if it is unknown.
std::string age_text(const model::CursorVerdict& verdict, TimeMs now);
// Formats the shortest and longest inactive time of a group's subscriptions, such as ">= 8d to 41d".
std::string age_text(const results::Group& group);

// Returns "-" for an unknown size.
std::string bytes_text(std::optional<std::int64_t> bytes, std::int64_t offloaded = 0);

// Returns the state name, followed by "(last known)", "(protected)" or "(silenced)" where that applies.
std::string state_text(const results::Subscription& subscription);

// Describes the coverage, such as "Evaluated 98 of 100 topics and partitions; 2 unknown (public/default 2)."
std::string coverage_text(const results::Evaluation& evaluation);

// Explains the state of a subscription that has a finding, with the details that matter for cleanup.
std::string reason_text(const results::Subscription& subscription);

// Describes the members of a group, such as "140 abandoned, 3 idle on 12 topics; 2 silenced; owner team-a".
std::string members_text(const results::Group& group);

}  // namespace tidemark::report
