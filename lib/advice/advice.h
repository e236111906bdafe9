#pragma once
// Decides what an operator should do about a poll's results. All output formats show this same advice. The section
// "Next steps" in docs/reference/commands.md gives the rules. The functions do no I/O and are thread-safe.

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "advice/action.h"
#include "advice/situation.h"
#include "advice/usage/usage.h"

namespace tidemark::advice {

// Findings with the same rule, severity and cause, of which all or none have stopped.
struct Warning {
  // Returns what the findings are about, such as "shop/orders/paid (and 2 similar)".
  std::string subject() const;

  const model::Finding* largest = nullptr;  // the one with the most bytes or the fullest disk
  std::size_t others = 0;
};

// The summary and recommended actions for one poll. It points into the Situation. The text contains untrusted names,
// so escape it for display.
struct Advice {
  DiskUsage usage;
  std::vector<std::string> headline;  // the summary at the top of the report; at least one line
  std::vector<Warning> warnings;      // those that no opening line or essential action describes, most severe first
  std::vector<Action> actions;        // in the order in which to take them
  // The subscription names or name patterns that the opening lines and the essential actions are about.
  std::set<std::string, std::less<>> named_groups;
};

// Divides the used space with list_disk_usage(), gives each row that matters its remedy, and ranks those actions.
Advice advise(const Situation& situation);

// True if the report lists finding `a` before `b`.
bool is_listed_before(const model::Finding& a, const model::Finding& b);

}  // namespace tidemark::advice
