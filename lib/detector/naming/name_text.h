#pragma once
// Splits subscription names into tokens of letters and digits. Non-ASCII bytes count as letters, so non-Latin words
// stay intact.

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "base/ascii.h"
#include "base/text.h"

namespace tidemark::detector {

inline bool is_letter(char c) { return is_upper(c) || is_lower(c) || static_cast<unsigned char>(c) >= 0x80; }
inline bool is_token_char(char c) { return is_digit(c) || is_letter(c); }
inline bool is_hex(char c) { return is_digit(c) || (lower(c) >= 'a' && lower(c) <= 'f'); }

template <bool (*test)(char)>
bool all_chars_match(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, test);
}
inline bool is_one_token(std::string_view name) { return all_chars_match<is_token_char>(name); }
template <bool (*test)(char)>
std::size_t count_matching_chars(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, test));
}

// Case-insensitive comparison. `b` must be lowercase.
inline bool same_word(std::string_view a, std::string_view b) {
  return std::ranges::equal(a, b, [](char x, char y) { return lower(x) == y; });
}
template <class Words>
bool is_one_of(std::string_view text, const Words& words) {
  return std::ranges::any_of(words, [text](std::string_view word) { return same_word(text, word); });
}

inline bool is_year(std::string_view digits) {
  const auto value = parse_number<int>(digits).value_or(0);
  return digits.size() == 4 && value >= 1990 && value <= 2099;
}

// Gives access to the text around the start of a token. Must not outlive the name it refers to.
class NameScanner {
 public:
  NameScanner(std::string_view name, std::size_t at) : name_(name), token_offset_(at) {}

  // Returns the name from the current token to its end.
  std::string_view rest() const { return name_.substr(token_offset_); }
  // Returns the character before the current token, or '\0' at the start of the name.
  char before() const { return token_offset_ == 0 ? '\0' : name_[token_offset_ - 1]; }
  // Returns the character `length` positions after the token's start, or '\0' beyond the end of the name.
  char after(std::size_t length) const {
    return token_offset_ + length < name_.size() ? name_[token_offset_ + length] : '\0';
  }

  // Returns the run of letters and digits that starts at the current offset.
  std::string_view token() const {
    const auto text = rest();
    return text.substr(0, static_cast<std::size_t>(std::ranges::find_if_not(text, is_token_char) - text.begin()));
  }
  // Skips `length` characters and one separator, and returns the token found there, or an empty string.
  std::string_view token_after(std::size_t length) const {
    if (token_offset_ + length >= name_.size()) return {};
    return NameScanner(name_, token_offset_ + length + 1).token();
  }
  // Returns the previous token, or an empty string.
  std::string_view token_before() const {
    if (token_offset_ < 2) return {};
    auto begin = token_offset_ - 1;
    while (begin > 0 && is_token_char(name_[begin - 1])) --begin;
    return name_.substr(begin, token_offset_ - 1 - begin);
  }

  bool token_ends_after(std::size_t length) const {
    return token_offset_ + length <= name_.size() && !is_token_char(after(length));
  }
  // True if, after `length` characters, the name ends or continues with a host or domain ("4711@host",
  // "web-0.web.svc").
  bool ends_name(std::size_t length) const {
    const char next = after(length);
    return token_offset_ + length == name_.size() || next == '@' || (next == '.' && !is_digit(after(length + 1)));
  }

 private:
  std::string_view name_;
  std::size_t token_offset_;
};

}  // namespace tidemark::detector
