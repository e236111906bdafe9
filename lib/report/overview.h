#pragma once
// Sorts a poll's subscriptions and formats their values for the terminal report. The text may contain untrusted names,
// so callers must escape it (see text/display_text.h). The functions are thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/results/groups.h"
#include "model/snapshot.h"

namespace tidemark::report {

// Returns the groups of similarly named subscriptions (such as "web-*") that the report lists, in display order. A
// subscription without a name pattern forms its own group. The result points into `evaluation`.
std::vector<results::Group> groups_in_display_order(const model::Snapshot& snapshot,
                                                    const results::Evaluation& evaluation);

// Counts the subscriptions by state, as in "Subscriptions: 3 abandoned, 2 suspect, 3 idle, 97 ok."
std::string subscription_counts_text(const results::Evaluation& evaluation);

// Formats a cursor's age, such as "8d 2h". A bound starts with ">= " or "<= ", and an estimate with "~ ". Returns "-"
// if the age is unknown or the cursor is in use.
std::string age_text(const model::CursorVerdict& verdict, TimeMs now);
// Formats the time for which all members in the group's state have been inactive, such as ">= 8d".
std::string age_text(const results::Group& group);

// Formats a length in one unit, such as "9 days". It is rounded down, so it suits a lower bound.
std::string one_unit_text(Duration length);

// Formats a size, and the `offloaded` part of it that is in tiered storage. Returns "-" for an unknown size.
std::string bytes_text(std::optional<std::int64_t> bytes, std::int64_t offloaded = 0);

// Returns the state name, followed by "(last known)", "(protected)", "(silenced)" or "(unverified)" where that applies.
// Returns "old backlog" if the subscription has not been watched for long enough to tell whether it is catching up.
std::string state_text(const results::Subscription& subscription);

// Describes the coverage, such as "Evaluated 98 of 100 topics and partitions; 2 unknown (public/default 2)."
std::string coverage_text(const results::Evaluation& evaluation);

inline constexpr const char* kKeptByRetentionNote = "the retention policy would keep its backlog after a removal";

// True if the finding names the subscription, on any partition.
inline bool is_finding_for_subscription(const model::Finding& finding, const results::Subscription& subscription) {
  return finding.cursor == subscription.cursor &&
         model::without_partition(finding.topic.value()) == results::topic_of(subscription);
}

// True if the cursor is stuck on messages that the consumer `cursor.holder` has not acknowledged. The state is checked
// too, because a healthy consumer also has unacknowledged messages for a moment.
inline bool is_held_by_consumer(const model::CursorVerdict& cursor) {
  return cursor.holder && (cursor.state == model::State::kAckHole || cursor.state == model::State::kUnackedBlocked);
}

// Returns the paragraphs that add to a subscription's row in the full table. Some may be empty.
std::vector<std::string> row_notes(const results::Subscription& subscription, TimeMs now);

// Names the group's largest topics and what it pins there, as in "Topics: paid (14.9 MB), packed (14.6 MB) and 8 more."
std::string largest_topics_text(const results::Group& group);

// Describes the members of a group, such as "140 abandoned, 3 idle on 12 topics; 2 silenced".
std::string members_text(const results::Group& group);

}  // namespace tidemark::report
