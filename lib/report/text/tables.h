#pragma once
// The terminal report: the headline, the used space, the subscriptions, other warnings and the next steps. Names are
// untrusted input and are escaped. The functions are thread-safe.

#include <span>
#include <string>

#include "advice/advice.h"
#include "report/text/style.h"

namespace tidemark::report {

// Renders the whole terminal report for one poll.
std::string render_terminal_report(const advice::Situation& situation, const TableOptions& options);

// Formats the actions and their commands under a heading. Several actions are numbered.
std::string next_steps_text(std::span<const advice::Action> actions, const TableOptions& options);

}  // namespace tidemark::report
