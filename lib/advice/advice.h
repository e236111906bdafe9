#pragma once
// Decides what an operator should do about a poll's results. All output formats show this same advice. The section
// "Next steps" in docs/reference/commands.md gives the rules. The functions do no I/O and are thread-safe.

#include <string>
#include <vector>

#include "advice/action.h"
#include "advice/situation.h"
#include "model/results/groups.h"

namespace tidemark::advice {

// The summary and recommended actions for one poll. The text contains untrusted names, so escape it for display.
struct Advice {
  bool is_healthy = false;            // there is no warning, and the default plan is empty
  std::vector<std::string> headline;  // the summary at the top of the report; at least one line
  std::vector<Action> actions;        // in the order in which to take them
};

// Groups the cursors with find_backlogs(), divides the used space with find_holdings(), and gives each large holding an
// Action. predict_disk_outcome() repeats the forecast as if the action were taken, and the actions are then ranked.
Advice advise(const Situation& situation);

// Returns the recommended action for one subscription or group, as in `tidemark explain`. Its byte counts are not set.
Action action_for(const Situation& situation, const results::Group& group);

}  // namespace tidemark::advice
