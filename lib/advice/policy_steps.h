#pragma once
// Builds the recommended actions for backlog quotas, TTLs and retention. The functions are thread-safe.

#include <string>
#include <vector>

#include "advice/action.h"
#include "advice/holdings.h"

namespace tidemark::advice {

// Returns an action for each backlog quota that blocks producers. It raises the limit, and leaves the quota's policy
// (such as producer_request_hold) unchanged.
std::vector<Action> quota_steps(const Situation& situation);

// Returns sentences that say whether the backlog's quota blocks producers or drops messages. Requires `backlog.quota`.
std::string quota_text(const results::Evaluation& evaluation, const Backlog& backlog);

// Returns a step for each topic whose TTL has expired delayed messages before their delivery.
std::vector<Action> ttl_steps(const Situation& situation);

// Returns the step that reviews a retention policy. It proposes no new value, and its command only reads the policy.
Action retention_step(const Situation& situation, const Holding& holding);

}  // namespace tidemark::advice
