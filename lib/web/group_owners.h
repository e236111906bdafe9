#pragma once
// The owners of the name groups on a page of the subscription list. Use on the API thread.

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "model/results/evaluation.h"
#include "model/results/groups.h"
#include "model/results/subscription.h"

namespace tidemark::web {

// An empty element stands for the members without a known owner.
using Owners = std::set<std::optional<std::string>>;

// Returns the owners of each of `groups`, which must have been found with `filter`. The keys point into `groups`.
std::map<const results::Group*, Owners> find_owners(const results::Evaluation& evaluation, results::Filter filter,
                                                    std::span<const results::Group> groups);

}  // namespace tidemark::web
