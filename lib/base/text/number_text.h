#pragma once
// Formats numbers in the shortest form that round-trips. Integers up to 2^53 never use exponent notation.

#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <string>

namespace tidemark::formats {

template <class Number>
void append_chars(std::string& out, Number number) {
  std::array<char, 32> buffer{};
  out.append(buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), number).ptr);
}

// Appends `number` to `out` as text. The number must be finite.
inline void append_number(std::string& out, double number) {
  constexpr double kMaxExactDouble =
      9007199254740992;  // 2^53. A double represents every integer up to this value exactly.
  if (std::trunc(number) == number && std::fabs(number) <= kMaxExactDouble) {
    append_chars(out, static_cast<std::int64_t>(number));
  } else {
    append_chars(out, number);
  }
}

}  // namespace tidemark::formats
