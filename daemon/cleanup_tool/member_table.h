#pragma once
// The table of a group's subscriptions that tidemark-cleanup shows when it asks for approval. Thread-safe.

#include <cstddef>
#include <string>
#include <vector>

#include "cleanup/plan.h"

namespace tidemark::daemon {

// Returns the indexes of the group's members, largest backlog first. The table numbers them from 1 in this order.
std::vector<std::size_t> largest_first(const cleanup::PlannedGroup& group);

// Renders the `max_rows` largest members with their backlogs and their ages at `now`, in at most `width` columns. A
// width of 0 means unlimited. The text is escaped.
std::string member_table(const cleanup::PlannedGroup& group, TimeMs now, std::size_t max_rows, std::size_t width);

}  // namespace tidemark::daemon
