#include "base/text/escape.h"

#include <set>

#include "support/catch.h"

namespace escape_test {

using namespace tidemark::formats;

TEST_CASE("escaped names round-trip") {
  struct Row {
    std::string name;
    std::string text;
  };
  const std::vector<Row> rows{
      {"", ""},
      {"plain-name_1.x", "plain-name_1.x"},
      {std::string("a\0b", 3), "a\\x00b"},
      {"a\nb\rc\td", "a\\nb\\rc\\td"},
      {"\x1b[2J\x7f", "\\x1b[2J\\x7f"},
      {"c1 \xC2\x9B", "c1 \\u009b"},
      {"\xE2\x80\xAEgpj", "\\u202egpj"},      // right-to-left override
      {"\xF3\xA0\x81\x81x", "\\U000e0041x"},  // tag character
      {"caf\xC3\xA9", "caf\xC3\xA9"},
      {"back\\slash", "back\\\\slash"},
      {"\xFF\x80", "\\xff\\x80"},
      {"\xEF\xBF\xBD", "\xEF\xBF\xBD"},
  };
  for (const auto& row : rows) {
    INFO(row.text);
    CHECK(escape_name(row.name) == row.text);
    CHECK(unescape_name(row.text) == row.name);
  }
}

TEST_CASE("different names have different escaped forms") {
  const std::vector<std::string> names{
      std::string("a\0", 2),
      "a\\x00",
      "a\\\\x00",
      "a\\",
      "a\\\\",
      "a\n",
      "a\\n",
      "\xFF",
      "\xEF\xBF\xBD",
      "\\xff",
      "\xEF\xBB\xBF"
      "a",                 // U+FEFF followed by 'a'
      "\xF3\xBB\xBE\xBA",  // U+FBFBA, whose hex digits start with those of U+FBFB
      "\xF3\xBE\xBF\xBA",  // U+FEFFA
  };
  std::set<std::string> texts;
  for (const auto& name : names) {
    texts.insert(escape_name(name));
    CHECK(unescape_name(escape_name(name)) == name);
  }
  CHECK(texts.size() == names.size());
}

TEST_CASE("unknown escape sequences are kept literally") {
  for (const std::string text : {"a\\", "a\\q", "a\\x1", "a\\u12", "a\\U11000000", "a\\xg0"}) {
    CHECK(unescape_name(text) == text);
  }
}

}  // namespace escape_test
