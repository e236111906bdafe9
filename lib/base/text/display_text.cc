#include "base/text/display_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "base/text/escape.h"
#include "base/text/utf8.h"

namespace tidemark::formats {
namespace {

// Returns the size in bytes of the longest prefix that fits in `width` columns, including its combining characters.
std::size_t prefix_size(std::string_view text, std::size_t width) {
  std::size_t bytes = 0;
  while (bytes < text.size()) {
    const auto point = first_code_point(text.substr(bytes));
    const auto point_width = display_width(point.value);
    if (point_width > width) break;
    width -= point_width;
    bytes += point.bytes;
  }
  return bytes;
}

// Returns the offset of the longest suffix that fits in `width` columns and does not start with a combining character.
std::size_t suffix_offset(std::string_view text, std::size_t width) {
  std::size_t begin = 0;
  for (auto remaining = columns(text); begin < text.size();) {
    const auto point = first_code_point(text.substr(begin));
    if (remaining <= width && display_width(point.value) > 0) break;
    remaining -= display_width(point.value);
    begin += point.bytes;
  }
  return begin;
}

// Quotes `word` as $'...', in which a shell turns \ooo into the byte with that octal value. Plain quotes cannot hold a
// control character in a form that is safe to display.
std::string quote_with_byte_escapes(std::string_view word) {
  std::string text = "$'";
  for (const char c : word) {
    const bool is_printable_ascii = c >= ' ' && c <= '~';
    const bool is_special = c == '\'' || c == '\\';
    if (is_printable_ascii && !is_special) {
      text += c;
    } else {
      text += fmt::format("\\{:03o}", static_cast<unsigned char>(c));
    }
  }
  return text + "'";
}

}  // namespace

std::string quote_for_shell(std::string_view word) {
  const auto is_plain = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view("-_./:=,+").find(c) != std::string_view::npos;
  };
  if (!word.empty() && std::ranges::all_of(word, is_plain)) return std::string(word);
  if (escape_unprintable(word) != word) return quote_with_byte_escapes(word);
  std::string text = "'";
  for (const char c : word) text += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return text + "'";
}

std::size_t columns(std::string_view text) {
  std::size_t sum = 0;
  while (!text.empty()) {
    const auto point = first_code_point(text);
    sum += display_width(point.value);
    text.remove_prefix(point.bytes);
  }
  return sum;
}

std::string shorten(std::string_view text, std::size_t width) {
  if (width == 0 || columns(text) <= width) return std::string(text);
  const std::string_view gap = width > 8 ? ".." : "";
  const auto available = width - gap.size();
  const auto head = (available + 1) / 2;
  std::string out(text.substr(0, prefix_size(text, head)));
  out += gap;
  out += text.substr(suffix_offset(text, available - head));
  return out;
}

std::string pad_right(std::string_view text, std::size_t width) {
  std::string out(text);
  const auto used = columns(text);
  if (used < width) out.append(width - used, ' ');
  return out;
}

std::string pad_left(std::string_view text, std::size_t width) {
  const auto used = columns(text);
  return std::string(used < width ? width - used : 0, ' ').append(text);
}

}  // namespace tidemark::formats
