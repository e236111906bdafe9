#pragma once
// Says when idle subscriptions will count as abandoned. The functions are thread-safe.

#include <string>

#include "model/results/evaluation.h"

namespace tidemark::advice {

// Returns sentences that say when the subscription counts as abandoned. Returns an empty string unless it is idle and
// only detect.abandoned_after delays that state.
std::string abandonment_note(const results::Evaluation& evaluation, const results::Subscription& subscription);

// Returns such sentences for the whole cluster. Returns an empty string if no subscription waits for that state, or if
// the default cleanup plan already has a candidate.
std::string abandonment_note(const results::Evaluation& evaluation);

}  // namespace tidemark::advice
