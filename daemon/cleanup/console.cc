#include "daemon/cleanup/console.h"

#include <chrono>
#include <cstddef>
#include <iostream>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "daemon/cli/progress_line.h"

namespace tidemark::daemon {
namespace {

struct ConsoleState {
  bool is_standard_output_reserved = false;
  std::string last_error;
};

ConsoleState& console_state() {
  static ConsoleState state;
  return state;
}

}  // namespace

void reserve_standard_output() { console_state().is_standard_output_reserved = true; }

const std::string& last_printed_error() { return console_state().last_error; }

void print_line(std::string_view line) { print_escaped(formats::escape_unprintable(line) + "\n"); }

void print_escaped(std::string_view text) {
  erase_progress_line();
  (console_state().is_standard_output_reserved ? std::cerr : std::cout) << text << std::flush;
}

void print_error(const Error& error) {
  erase_progress_line();
  console_state().last_error = error.text();
  std::cerr << "tidemark-cleanup: " << formats::escape_lines(error.text()) << "\n";
}

SubscriptionProgress::SubscriptionProgress(std::string label, std::size_t subscriptions)
    : label_(std::move(label)), total_(subscriptions) {
  show();
}

SubscriptionProgress::~SubscriptionProgress() { erase_progress_line(); }

void SubscriptionProgress::advance() {
  ++done_;
  show();
}

void SubscriptionProgress::show() const {
  if (done_ >= total_ || !can_show_progress()) return;
  std::string text = progress_bar_text(label_, 100 * done_ / total_);
  if (done_ > 0) {
    const double remaining_per_done = static_cast<double>(total_ - done_) / static_cast<double>(done_);
    const auto left = (std::chrono::steady_clock::now() - started_) * remaining_per_done;
    text += ", about " + format_duration(std::chrono::ceil<std::chrono::seconds>(left)) + " left";
  }
  show_progress_line(text);
}

}  // namespace tidemark::daemon
