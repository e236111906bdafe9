#pragma once
// Formats the values of an Overview for the terminal table. The results may contain untrusted names, so callers must
// escape them (see text/display_text.h).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "model/finding.h"
#include "report/overview.h"

namespace tidemark::report {

// Returns a lower bound on the time since the cursor's last activity, if one is known.
std::optional<Duration> age_of(const model::CursorVerdict& verdict, TimeMs now);

// Formats a cursor's age as "8d 2h", as ">= 8d 2h" for a lower bound, or as "-" if it is unknown.
std::string age_text(const model::CursorVerdict& verdict, TimeMs now);
// Formats the shortest and longest inactive time of a group's subscriptions, such as ">= 8d to 41d".
std::string age_text(const GroupRow& group);

std::string bytes_text(std::optional<std::int64_t> bytes,
                       std::int64_t offloaded = 0);  // Returns "-" for an unknown size.

// Returns the state name, followed by "(last known)", "(protected)" or "(silenced)" where that applies.
std::string state_text(const LogicalSubscription& subscription);

// Returns the headline, such as "3 abandoned, 97 ok of 100 subscriptions; 1.2 GB pinned, 800.0 MB reclaimable."
std::string summary_text(const Overview& overview);

// Describes the coverage, such as "Evaluated 98 of 100 topics and partitions; 2 unknown (public/default 2)."
std::string coverage_text(const model::Evaluation& evaluation);

// Extends a finding's summary with details that matter for cleanup, such as the affected partitions and the owner.
std::string reason_text(const LogicalSubscription& subscription, std::string_view summary);

// Describes the members of a group, such as "140 abandoned, 3 idle on 12 topics; 2 silenced; owner team-a".
std::string members_text(const GroupRow& group);

}  // namespace tidemark::report
