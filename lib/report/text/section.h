#pragma once
// The parts of the terminal report that can be shortened to fit one screen.

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "report/text/tables.h"

namespace tidemark::report {

// Decides which items are left out if the report is longer than a screen. kHidden ones appear only with --all.
enum class Priority { kHidden, kLow, kNormal, kAlways };

struct Section {
  std::vector<Priority> priorities;  // one for each item
  // Returns the escaped text of the section with the items at these indices.
  std::function<std::string(const std::vector<std::size_t>& shown)> text;
};

// Joins the sections, and leaves out the items with the lowest priority until they fit in `max_lines` lines.
std::string fit(const std::vector<Section>& sections, std::size_t max_lines, const TableOptions& options);

// Returns an empty line and a heading. `text` must be escaped.
std::string title(const std::string& text, const TableOptions& options);

// The groups of subscriptions that have a finding. The arguments must outlive the section.
Section subscriptions_section(const results::Evaluation& evaluation, const TableOptions& options);

}  // namespace tidemark::report
