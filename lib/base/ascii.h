#pragma once
// ASCII character classes. Unlike <cctype>, these functions accept any char and ignore the locale. All are thread-safe.

namespace tidemark {

constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }
constexpr bool is_upper(char c) { return c >= 'A' && c <= 'Z'; }
constexpr bool is_lower(char c) { return c >= 'a' && c <= 'z'; }

// Converts an uppercase letter to lowercase. Returns any other character unchanged.
constexpr char lower(char c) { return is_upper(c) ? static_cast<char>(c | 0x20) : c; }

}  // namespace tidemark
