#pragma once
// Cuts text into tokens without copying it. Each result points into the given text.

#include <algorithm>
#include <string_view>

namespace tidemark {

// Returns `text` without the leading and trailing characters that occur in `blanks`.
constexpr std::string_view trimmed(std::string_view text, std::string_view blanks = " \t\r\n") {
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

// Returns the text before the first `separator`, or all of it. Removes that token and the separator from `text`.
constexpr std::string_view take_until(std::string_view& text, char separator) {
  const auto token = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(token.size() + 1, text.size()));
  return token;
}

}  // namespace tidemark
