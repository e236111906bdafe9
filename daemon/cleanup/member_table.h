#pragma once
// The table of a group's subscriptions that tidemark-cleanup shows when it asks for approval. Thread-safe.

#include <cstddef>
#include <string>

#include "plan/approvals.h"

namespace tidemark::daemon {

// Returns the group's subscriptions, largest backlog first. member_table() numbers its rows from 1 in
// this order.
plan::Removals members_by_backlog(const plan::PlannedGroup& group);

// Renders a table of the group's `max_rows` largest subscriptions, with their backlogs and their ages at `now`. It is
// at most `width` columns wide, where 0 means unlimited. Unprintable characters are escaped.
std::string member_table(const plan::PlannedGroup& group, const plan::Approvals& approvals, TimeMs now,
                         std::size_t max_rows, std::size_t width);

}  // namespace tidemark::daemon
