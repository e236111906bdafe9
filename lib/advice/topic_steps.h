#pragma once
// Builds the recommended actions for a topic's open ledger, its untrimmed ledgers, and backlogs without a finding. The
// functions are thread-safe.

#include <string>
#include <string_view>

#include "advice/action.h"

namespace tidemark::advice {

// True if a finding about the topic, on any partition, has this cause.
bool has_finding(const results::Evaluation& evaluation, std::string_view topic, std::string_view cause);

// Returns the step that closes the topic's open ledger by reloading the topic. If that is unnecessary or unsafe, the
// step is to wait.
Action open_ledger_step(const Situation& situation, const std::string& topic);
// Returns the step that loads the topic, so that the broker deletes its acknowledged ledgers.
Action trim_step(const Situation& situation, const std::string& topic);
// Returns the step for a large backlog that has no finding: scan again later to see whether it shrinks.
Action active_backlog_step(const Situation& situation, const std::string& topic);

}  // namespace tidemark::advice
