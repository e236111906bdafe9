#pragma once
// The parts of the terminal report that can be shortened to fit one screen.

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "report/text/tables.h"

namespace tidemark::report {

// How important a row or sentence of the report is. If the report is longer than the screen, the lowest priority is
// left out first. kHidden items appear only with --all.
enum class Priority { kHidden, kLow, kNormal, kAlways };

struct Section {
  std::vector<Priority> priorities;  // The priority of each item (a table row or a sentence) in this section.
  // Renders the section with only the items in `shown`, which are indices into `priorities`. The text is escaped.
  std::function<std::string(const std::vector<std::size_t>& shown)> text;
};

// Joins the sections, and leaves out the items with the lowest priority until they fit in `max_lines` lines.
std::string render_within_line_limit(const std::vector<Section>& sections, std::size_t max_lines,
                                     const TableOptions& options);

// Formats `text` as a section heading after an empty line. Unprintable characters in it must already be escaped.
std::string format_section_heading(const std::string& text, const TableOptions& options);

// Returns the report's table of subscriptions with findings, one row per group of similar names. The arguments must
// outlive the section.
Section subscriptions_section(const results::Evaluation& evaluation, const TableOptions& options);

}  // namespace tidemark::report
