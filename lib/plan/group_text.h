#pragma once
// Sentences and table cells about a group that plans, reports and the cleanup show. They are not escaped. The functions
// are thread-safe.

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "model/freed_storage.h"
#include "model/results/groups.h"

namespace tidemark::plan {

// Names the other groups that pin the same ledgers, as in "Shares ledgers with debug. Removing them together frees 20.0
// GB."
std::string overlap_text(const results::Overlap& overlap);

// Names `count` of a group's `total` members: "billing", "web-* (15)" or "web-* (14 of 15)".
std::string members_cell(std::string_view name, std::size_t count, std::size_t total);

// Names one topic, or the namespace of several, as in "shop/orders (10 topics)". `topics` must not be empty.
std::string topics_cell(const std::set<std::string_view>& topics);

// Formats what a removal frees, more briefly than to_text().
std::string reclaimable_cell(model::FreedStorage freed);

}  // namespace tidemark::plan
