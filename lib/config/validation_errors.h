#pragma once
// Collects configuration errors from the file, --set and validation, so that the user sees all of them in one run.

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace tidemark::config {

class ValidationErrors {
 public:
  // A reader may stop after so many errors.
  static constexpr std::size_t kMaxCounted = 100;

  // Records an error. `key`, e.g. "clusters.0.url", marks that key and everything under it as invalid.
  void add(Error error, std::string key = {}) {
    recorded_errors_.push_back(std::move(error));
    if (!key.empty()) invalid_keys_.push_back(std::move(key));
  }

  // Returns true if an error was recorded for `key`, one of its parents or one of its children.
  bool has_error_related_to(std::string_view key) const {
    return std::any_of(invalid_keys_.begin(), invalid_keys_.end(), [key](const std::string& invalid) {
      return key == invalid || is_parent_key(invalid, key) || is_parent_key(key, invalid);
    });
  }

  bool empty() const { return recorded_errors_.empty(); }

  // Combines the first 20 errors into one kConfig error with a line for each.
  Error all() const {
    constexpr std::size_t kMaxShown = 20;
    std::string text;
    for (std::size_t i = 0; i < std::min(recorded_errors_.size(), kMaxShown); ++i) {
      text += fmt::format("{}{}", i > 0 ? "\n" : "", recorded_errors_[i].text());
    }
    const char* at_least = recorded_errors_.size() >= kMaxCounted ? "at least " : "";
    if (recorded_errors_.size() > kMaxShown)
      text += fmt::format("\nand {}{} more", at_least, recorded_errors_.size() - kMaxShown);
    return {Errc::kConfig, text};
  }

 private:
  static bool is_parent_key(std::string_view group, std::string_view key) {
    return key.size() > group.size() && key.starts_with(group) && key[group.size()] == '.';
  }

  std::vector<Error> recorded_errors_;
  std::vector<std::string> invalid_keys_;
};

}  // namespace tidemark::config
