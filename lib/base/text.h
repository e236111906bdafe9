#pragma once
// Strict parsing and validation of text. All functions are thread-safe.

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>

namespace tidemark {

// Parses all of `text` as a number, which is decimal unless a `base` is given. Returns nullopt if it is empty, has
// extra characters or does not fit in T.
template <class T, class... Base>
std::optional<T> parse_number(std::string_view text, Base... base) {
  T value{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, base...);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

// True if `text` contains an ASCII control character, such as a line break.
inline bool has_control_character(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return static_cast<unsigned char>(c) < ' ' || c == 0x7f; });
}

}  // namespace tidemark
