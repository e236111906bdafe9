#include "report/text/display_text.h"

#include "support/catch.h"

namespace display_text_test {

using namespace tidemark::report;

namespace {
const std::string kWideCharacter = "\xE6\xBD\xAE";  // one character, two columns
}

TEST_CASE("terminal control characters are escaped") {
  struct Row {
    std::string name;
    std::string shown;
  };
  const std::vector<Row> rows{
      {"plain-name_1.x", "plain-name_1.x"},
      {"a\nb\rc\td", "a\\nb\\rc\\td"},
      {"\x1b[2J\x07", "\\x1b[2J\\x07"},
      {std::string("nul\0", 4), "nul\\x00"},
      {"del\x7f", "del\\x7f"},
      {"c1 \xC2\x9B"
       "31m",
       "c1 \\u009b31m"},
      {"\xE2\x80\xAE"
       "gpj.exe",
       "\\u202egpj.exe"},  // right-to-left override
      {"a\xE2\x80\x8B"
       "b",
       "a\\u200bb"},                          // zero width space
      {"\xEF\xBB\xBFx", "\\ufeffx"},          // byte order mark
      {"\xF3\xA0\x81\x81x", "\\U000e0041x"},  // tag character
      {"caf\xC3\xA9 " + kWideCharacter, "caf\xC3\xA9 " + kWideCharacter},
      {"\xFF", "\xEF\xBF\xBD"},
      {"back\\slash", "back\\slash"},
  };
  for (const auto& row : rows) CHECK(escape_unprintable(row.name) == row.shown);
}

TEST_CASE("shell_word quotes only words with special characters") {
  CHECK(quote_for_shell("persistent://a/b/c-1") == "persistent://a/b/c-1");
  CHECK(quote_for_shell("") == "''");  // Pulsar allows an empty subscription name.
  CHECK(quote_for_shell("it's $(x)") == R"('it'\''s $(x)')");
}

TEST_CASE("columns() counts terminal columns, including wide and combining characters") {
  CHECK(columns("") == 0);
  CHECK(columns("abc") == 3);
  CHECK(columns("caf\xC3\xA9") == 4);
  CHECK(columns("cafe\xCC\x81") == 4);  // combining accent
  CHECK(columns(kWideCharacter + kWideCharacter) == 4);
  CHECK(columns("\xF0\x9F\x8C\x8A") == 2);
}

TEST_CASE("names are shortened in the middle") {
  CHECK(shorten("abcdefghijklmnop", /*width=*/0) == "abcdefghijklmnop");
  CHECK(shorten("abcdefghijklmnop", /*width=*/16) == "abcdefghijklmnop");
  CHECK(shorten("abcdefghijklmnop", /*width=*/10) == "abcd..mnop");
  CHECK(shorten("abcdefghijklmnop", /*width=*/4) == "abop");
  CHECK(shorten("abcdefghijklmnop", /*width=*/1) == "a");
  std::string wide;
  for (int i = 0; i < 12; ++i) wide += kWideCharacter + "e\xCC\x81";
  for (std::size_t width = 1; width < 40; ++width) {
    INFO(width);
    CHECK(columns(shorten(wide, width)) <= width);
  }
}

TEST_CASE("padding counts columns, not bytes") {
  CHECK(pad_right(kWideCharacter, 4) == kWideCharacter + "  ");
  CHECK(pad_left(kWideCharacter, 4) == "  " + kWideCharacter);
  CHECK(pad_right("long", 2) == "long");
}

}  // namespace display_text_test
