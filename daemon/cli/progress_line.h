#pragma once
// The line of standard error that shows the progress of long work, and is overwritten as the work goes on. Only one
// thread may use these functions.

#include <cstddef>
#include <string>
#include <string_view>

namespace tidemark::daemon {

// False if standard error is not a terminal, or has the debug log.
bool can_show_progress();

// Formats a bar such as "Inspecting topics [####------] 40%". `percent` is at most 100.
std::string progress_bar_text(std::string_view label, std::size_t percent);

// Replaces the line with `escaped_text`. Does nothing unless can_show_progress().
void show_progress_line(const std::string& escaped_text);

// Erases the line, if there is one. Call it before any other output.
void erase_progress_line();

}  // namespace tidemark::daemon
