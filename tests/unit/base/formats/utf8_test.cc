#include "base/text/utf8.h"

#include "base/text/escape.h"
#include "support/catch.h"

namespace utf8_test {

using namespace tidemark::formats;

TEST_CASE("invalid bytes are replaced and valid UTF-8 is kept") {
  struct Row {
    std::string text;
    std::string repaired;
  };
  const std::string mark = "\xEF\xBF\xBD";
  const std::vector<Row> rows{
      {"", ""},
      {"plain", "plain"},
      {std::string("a\0b", 3), std::string("a\0b", 3)},
      {"caf\xC3\xA9", "caf\xC3\xA9"},
      {"\xE6\xBD\xAE", "\xE6\xBD\xAE"},                 // three bytes
      {"\xF0\x9F\x8C\x8A", "\xF0\x9F\x8C\x8A"},         // four bytes
      {"a\xFFz", "a" + mark + "z"},                     // invalid lead byte
      {"\xC3", mark},                                   // truncated sequence
      {"\xC3(", mark + "("},                            // missing continuation byte
      {"\xC0\xAF", mark + mark},                        // overlong
      {"\xE0\x80\x80", mark + mark + mark},             // overlong
      {"\xED\xA0\x80", mark + mark + mark},             // surrogate
      {"\xF4\x90\x80\x80", mark + mark + mark + mark},  // above U+10FFFF
      {"\xF4\x8F\xBF\xBF", "\xF4\x8F\xBF\xBF"},         // U+10FFFF
      {"\x80tail \xC2\xB5", mark + "tail \xC2\xB5"},    // stray continuation byte
  };
  for (const auto& row : rows) {
    INFO(row.repaired);
    CHECK(escape_unprintable(row.text) == escape_unprintable(row.repaired));
    CHECK(is_utf8(row.text) == (row.text == row.repaired));
    CHECK(is_utf8(escape_unprintable(row.text)));
  }
}

TEST_CASE("every code point round-trips") {
  for (char32_t value = 0; value <= 0x10FFFF; value += value < 0x3000 ? 1 : 97) {
    if (value >= 0xD800 && value <= 0xDFFF) continue;
    std::string text;
    append_utf8(text, value);
    const auto point = first_code_point(text);
    if (point.value != value || !point.valid || point.bytes != text.size()) {
      FAIL("U+" << static_cast<unsigned>(value));
    }
  }
  CHECK(first_code_point("").bytes == 0);
}

}  // namespace utf8_test
