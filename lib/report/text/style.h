#pragma once
// The options and text styles of the terminal report. The functions are thread-safe.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "model/states.h"

namespace tidemark::report {

struct TableOptions {
  std::size_t width = 0;  // Terminal width; 0 means unlimited.
  bool color = false;
  bool all = false;                   // Lists everything, instead of only what matters most.
  std::vector<std::string> problems;  // Polling errors, shown at the end of the report.
  bool interrupted = false;           // Marks the report as the partial result of an interrupted scan.
};

// ANSI escape sequences.
inline constexpr std::string_view kBold = "\x1b[1m";
inline constexpr std::string_view kCyan = "\x1b[36m";
inline constexpr std::string_view kResetStyle = "\x1b[0m";

std::string_view color_of(model::Severity severity);

// Returns escaped `text` in the ANSI `style` if `options` allow color. A final newline stays outside the style.
std::string styled(std::string text, std::string_view style, const TableOptions& options);

// Escapes and wraps untrusted `text`.
std::string format_paragraph(const std::string& text, const TableOptions& options, std::size_t indent = 0);

// Formats untrusted `text` as a heading after an empty line.
std::string format_heading(const std::string& text, const TableOptions& options);

}  // namespace tidemark::report
