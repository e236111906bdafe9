#include "daemon/cli/progress_line.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <iostream>
#include <string>
#include <string_view>

#include "base/log.h"
#include "base/text/display_text.h"
#include "daemon/cli/output.h"

namespace tidemark::daemon {
namespace {

std::string& visible_progress_text() {
  static std::string text;
  return text;
}

// A line that reaches the last column would wrap, and could then not be overwritten.
std::size_t progress_line_width() { return terminal_width(STDERR_FILENO) - 1; }

}  // namespace

bool can_show_progress() { return isatty(STDERR_FILENO) != 0 && !log::debug_enabled(); }

std::string progress_bar_text(std::string_view label, std::size_t percent) {
  constexpr std::size_t kMaxCells = 40;
  const std::size_t cells = std::min(kMaxCells, progress_line_width() / 3);
  return fmt::format("{} [{:-<{}}] {:2}%", label, std::string(cells * percent / 100, '#'), cells, percent);
}

void show_progress_line(const std::string& escaped_text) {
  if (!can_show_progress() || escaped_text == visible_progress_text()) return;
  visible_progress_text() = escaped_text;
  std::cerr << "\r" + formats::shorten(escaped_text, progress_line_width()) + "\x1b[K" << std::flush;
}

void erase_progress_line() {
  if (!visible_progress_text().empty()) std::cerr << "\r\x1b[K" << std::flush;
  visible_progress_text().clear();
}

}  // namespace tidemark::daemon
