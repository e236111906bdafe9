#pragma once
// Implements the option --approve of tidemark-cleanup. Does no I/O.

#include <string>
#include <vector>

#include "plan/approvals.h"

namespace tidemark::daemon {

struct GivenApprovals {
  plan::Approvals approvals;
  std::string text = {};  // escaped lines that say what each pattern left out, and which pattern matches nothing
};

// Approves the subscriptions that `patterns` select, and no others. Without patterns, returns the file's approvals.
// - An exact name selects that name, and a lone "*" selects every name.
// - A pattern with the form of a group's name, such as "web-*" or "web-{id}", selects only the members of that group.
// - Any other wildcard selects only generated names.
// - Except for a lone "*", a pattern that matches abandoned or unused subscriptions approves no suspect.
// - A subscription with `keep: true` is never approved.
// - A subscription that may be in use is approved only by its exact name.
// - A subscription that has delayed messages is approved only by its exact name, and only if the plan lists that name
//   once.
GivenApprovals approve_matching(const std::vector<std::string>& patterns, const plan::Plan& plan);

}  // namespace tidemark::daemon
