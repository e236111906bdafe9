#pragma once
// Gives each cause its one remedy, for the next steps, `tidemark explain` and the findings. The text contains untrusted
// names, so escape it for display. The functions are thread-safe.

#include <span>
#include <string>
#include <vector>

#include "advice/action.h"
#include "advice/situation.h"
#include "advice/usage/usage_row.h"

namespace tidemark::advice {

// Returns the remedy for the cause of the first row. Only leaks, idle subscriptions and those on unread brokers can
// share a remedy. For idle subscriptions, it is to fix the client or to ask the owner. For leaks, it is the default
// cleanup plan.
Remedy remedy_for(const Situation& situation, std::span<const Usage* const> rows);
Remedy remedy_for(const Situation& situation, const Usage& row);

// Returns the remedy for one subscription or group. Without a consumer, that is a plan for only these subscriptions.
Remedy remedy_for(const Situation& situation, const results::Group& group);

// Words `remedy` for an explanation of the subscription, or of the group whose worst member it is.
std::vector<std::string> explain_remedy(const Remedy& remedy, const results::Subscription& worst);

// Returns what an operator should do about a finding.
std::string describe_remedy(const Situation& situation, const model::Finding& finding);

}  // namespace tidemark::advice
