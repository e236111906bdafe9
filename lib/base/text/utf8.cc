#include "base/text/utf8.h"

#include <utf8proc.h>

#include <array>

namespace tidemark::formats {

CodePoint first_code_point(std::string_view text) {
  if (text.empty()) return {};
  utf8proc_int32_t value = 0;
  const auto size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &value);
  if (size < 0) return {U'\uFFFD', 1, false};
  return {static_cast<char32_t>(value), static_cast<std::size_t>(size), true};
}

bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    if (static_cast<unsigned char>(text[0]) < 0x80) {
      text.remove_prefix(1);
      continue;
    }
    const auto point = first_code_point(text);
    if (!point.valid) return false;
    text.remove_prefix(point.bytes);
  }
  return true;
}

void append_utf8(std::string& out, char32_t value) {
  std::array<char, 4> bytes{};
  const auto size =
      utf8proc_encode_char(static_cast<utf8proc_int32_t>(value), reinterpret_cast<utf8proc_uint8_t*>(bytes.data()));
  out.append(bytes.data(), static_cast<std::size_t>(size));
}

std::size_t display_width(char32_t value) {
  return static_cast<std::size_t>(utf8proc_charwidth(static_cast<utf8proc_int32_t>(value)));
}

}  // namespace tidemark::formats
