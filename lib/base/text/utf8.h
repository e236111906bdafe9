#pragma once
// UTF-8 helpers based on utf8proc. Pulsar names can contain arbitrary bytes, but JSON, HTML and Prometheus output must
// be valid UTF-8.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace tidemark::formats {

struct CodePoint {
  char32_t value = 0;
  std::size_t bytes = 0;  // Encoded length; 0 if the text is empty.
  bool valid = false;     // False for an invalid byte, which decodes as U+FFFD.
};

// Decodes the first code point of `text`. Overlong forms, surrogates and values above U+10FFFF are invalid.
CodePoint first_code_point(std::string_view text);

bool is_utf8(std::string_view text);

void append_utf8(std::string& out, char32_t value);

// Returns the terminal columns of a code point: 2 if it is wide, 0 for combining and control characters, otherwise 1.
std::size_t display_width(char32_t value);

}  // namespace tidemark::formats
