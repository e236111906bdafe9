#pragma once
// The terminal report: the headline, the storage causes, the subscriptions, other findings and the actions. Names are
// untrusted input and are escaped. The functions are thread-safe.

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "advice/advice.h"

namespace tidemark::report {

struct TableOptions {
  std::size_t width = 0;  // Terminal width; 0 means unlimited.
  bool color = false;
  bool all = false;                   // Lists everything, instead of what fits on one screen.
  std::vector<std::string> problems;  // Polling errors, shown at the end of the report.
  bool interrupted = false;           // Marks the report as the partial result of an interrupted scan.
};

// Renders the whole terminal report for one poll.
std::string render_terminal_report(const advice::Situation& situation, const TableOptions& options);

// Formats the recommended actions and their commands as a numbered list. A `width` of 0 means unlimited.
std::string actions_text(std::span<const advice::Action> actions, std::size_t width);

}  // namespace tidemark::report
