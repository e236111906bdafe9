#pragma once
// Builds the recommended actions for backlogs. The caller fills in the sizes. The functions are thread-safe.

#include <span>
#include <string>

#include "advice/action.h"
#include "advice/backlogs.h"

namespace tidemark::advice {

// Returns one recommended action for `backlogs`, chosen by the cause of the first. For idle subscriptions, it suggests
// a removal if `offers_removal` is set, and otherwise asking the owner whether the consumer will return.
Action cursor_step(const Situation& situation, std::span<const Backlog* const> backlogs, bool offers_removal);

// Returns an action that suggests a cleanup plan for only the subscriptions of `backlog`.
Action single_removal_step(const Situation& situation, const Backlog& backlog);

// Describes a consumer, such as "consumer sender-1 at /10.0.0.7:41234".
std::string consumer_identity_text(const model::ConsumerIdentity& consumer);

}  // namespace tidemark::advice
