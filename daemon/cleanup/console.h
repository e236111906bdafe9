#pragma once
// The output of tidemark-cleanup. Each function first erases the progress line. Not thread-safe.

#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.h"

namespace tidemark::daemon {

// Makes print_line() and print_escaped() use standard error from now on.
void reserve_standard_output();
// Escapes `line`, and prints it to standard output.
void print_line(std::string_view line);
// Prints lines that are already escaped to standard output.
void print_escaped(std::string_view text);
// Prints the error to standard error.
void print_error(const Error& error);
// Returns the text of the last error that print_error() has printed, or an empty string.
const std::string& last_printed_error();

// Shows a progress bar for work on subscriptions while it exists, if standard error is a terminal.
class SubscriptionProgress {
 public:
  SubscriptionProgress(std::string label, std::size_t subscriptions);
  SubscriptionProgress(const SubscriptionProgress&) = delete;
  SubscriptionProgress(SubscriptionProgress&&) = delete;
  SubscriptionProgress& operator=(const SubscriptionProgress&) = delete;
  SubscriptionProgress& operator=(SubscriptionProgress&&) = delete;
  ~SubscriptionProgress();

  // Counts one more subscription as done.
  void advance();

 private:
  void show() const;

  std::string label_;
  std::size_t total_;
  std::size_t done_ = 0;
  std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
};

}  // namespace tidemark::daemon
