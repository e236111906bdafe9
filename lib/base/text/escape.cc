#include "base/text/escape.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>

#include "base/text.h"
#include "base/text/utf8.h"

namespace tidemark::formats {
namespace {

struct CodePointRange {
  char32_t first;
  char32_t last;
};

// Code points that are invisible or change how the rest of a line is displayed.
constexpr std::array<CodePointRange, 14> kUnprintableRanges{{{0x00, 0x1F},
                                                             {0x7F, 0x9F},
                                                             {0xAD, 0xAD},
                                                             {0x61C, 0x61C},
                                                             {0x115F, 0x1160},
                                                             {0x180E, 0x180E},
                                                             {0x200B, 0x200F},
                                                             {0x2028, 0x202E},
                                                             {0x2060, 0x206F},
                                                             {0x3164, 0x3164},
                                                             {0xFEFF, 0xFEFF},
                                                             {0xFFF9, 0xFFFB},
                                                             {0xE0000, 0xE0FFF},
                                                             {0xF0000, 0x10FFFF}}};

bool is_unprintable_code_point(char32_t value) {
  return std::ranges::any_of(
      kUnprintableRanges, [value](const CodePointRange& range) { return range.first <= value && value <= range.last; });
}

// These characters are escaped as a backslash plus the character at the same index in kEscapeLetters, such as \n.
constexpr std::u32string_view kLetterEscaped = U"\\\n\r\t";
constexpr std::string_view kEscapeLetters = "\\nrt";

void append_escaped(std::string& out, char32_t value) {
  const auto number = static_cast<std::uint32_t>(value);
  if (const auto at = kLetterEscaped.find(value); at != std::u32string_view::npos) {
    out += '\\';
    out += kEscapeLetters[at];
  } else if (value < 0x80) {
    fmt::format_to(std::back_inserter(out), "\\x{:02x}", number);
  } else if (value <= 0xFFFF) {
    fmt::format_to(std::back_inserter(out), "\\u{:04x}", number);
  } else {
    fmt::format_to(std::back_inserter(out), "\\U{:08x}", number);
  }
}

// Returns the number of hex digits in an escape sequence that starts with `letter`.
std::size_t hex_digits_after(char letter) {
  switch (letter) {
    case 'x':
      return 2;
    case 'u':
      return 4;
    case 'U':
      return 8;
    default:
      return 0;
  }
}

// Decodes the escape sequence after a backslash and removes it from `escape`. Unknown sequences are kept literally.
void append_unescaped(std::string& out, std::string_view& escape) {
  const auto letter = escape.empty() ? '\0' : escape[0];
  const auto digits = hex_digits_after(letter);
  const auto number = escape.size() > digits ? parse_number<std::uint32_t>(escape.substr(1, digits), 16) : std::nullopt;
  const auto plain = kEscapeLetters.find(letter);
  if (number && letter == 'x') {
    out += static_cast<char>(*number);
  } else if (number && *number <= 0x10FFFF) {
    append_utf8(out, *number);
  } else if (plain != std::string_view::npos) {
    out += static_cast<char>(kLetterEscaped[plain]);
  } else {
    out += '\\';
    return;
  }
  escape.remove_prefix(1 + digits);
}

void append_json_escaped(std::string& out, char32_t value) {
  const auto number = static_cast<std::uint32_t>(value);
  // JSON writes code points above U+FFFF as a UTF-16 surrogate pair.
  out += number <= 0xFFFF ? fmt::format("\\u{:04x}", number)
                          : fmt::format("\\u{:04x}\\u{:04x}", 0xD7C0 + (number >> 10), 0xDC00 + (number & 0x3FF));
}

std::string escape_unprintable_except(std::string_view text, std::u32string_view kept,
                                      void (*escape)(std::string&, char32_t)) {
  if (std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; })) return std::string(text);
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const auto point = first_code_point(text);
    if (is_unprintable_code_point(point.value) && kept.find(point.value) == std::u32string_view::npos) {
      escape(out, point.value);
    } else {
      append_utf8(out, point.value);
    }
    text.remove_prefix(point.bytes);
  }
  return out;
}

}  // namespace

std::string escape_unprintable(std::string_view text) { return escape_unprintable_except(text, U"", append_escaped); }
std::string escape_lines(std::string_view text) { return escape_unprintable_except(text, U"\n\t", append_escaped); }
std::string escape_json(std::string_view json) {
  return escape_unprintable_except(json, U"\n\t\r", append_json_escaped);
}

std::string escape_for_log(std::string_view text) {
  constexpr std::size_t kMaxBytes = 1000;
  return escape_unprintable(text.substr(0, kMaxBytes)) + (text.size() > kMaxBytes ? "..." : "");
}

std::string escape_name(std::string_view name) {
  if (std::ranges::all_of(name, [](char c) { return c >= ' ' && c <= '~' && c != '\\'; })) return std::string(name);
  std::string out;
  out.reserve(name.size());
  while (!name.empty()) {
    const auto point = first_code_point(name);
    if (!point.valid) {
      fmt::format_to(std::back_inserter(out), "\\x{:02x}", static_cast<unsigned char>(name[0]));
    } else if (point.value == '\\') {
      out += "\\\\";
    } else if (is_unprintable_code_point(point.value)) {
      append_escaped(out, point.value);
    } else {
      out += name.substr(0, point.bytes);
    }
    name.remove_prefix(point.bytes);
  }
  return out;
}

std::string unescape_name(std::string_view text) {
  std::string name;
  name.reserve(text.size());
  while (!text.empty()) {
    const char c = text[0];
    text.remove_prefix(1);
    if (c == '\\') {
      append_unescaped(name, text);
    } else {
      name += c;
    }
  }
  return name;
}

}  // namespace tidemark::formats
