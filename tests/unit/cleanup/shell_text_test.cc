#include "cleanup/shell_text.h"

#include "support/catch.h"

namespace shell_text_test {

using namespace tidemark::cleanup;

// tests/integration/daemon/plan_test.py checks the quoting with a real Bash.

TEST_CASE("a name is quoted as one Bash word") {
  struct Row {
    std::string_view text;
    std::string_view word;
  };
  const std::vector<Row> rows{
      {"plain-name_1", "'plain-name_1'"},
      {"", "''"},
      {"two words", "'two words'"},
      {"it's", "'it'\\''s'"},
      {"$(touch x)`id`;&|<>", "'$(touch x)`id`;&|<>'"},
      {"back\\slash", "'back\\slash'"},
      {"two\nlines", "$'two\\nlines'"},
      {"\x1b[2J it's \\n", "$'\\x1b[2J it\\'s \\\\n'"},
      {"\xC3\xA9"
       "a",
       "$'\\xc3\\xa9a'"},
      {"\xE2\x80\xAE", "$'\\xe2\\x80\\xae'"},
      {"\x7F", "$'\\x7f'"},
  };
  for (const auto& row : rows) {
    INFO(row.text);
    CHECK(shell_quote(row.text) == row.word);
  }
}

TEST_CASE("empty text, NUL and invalid UTF-8 are not valid arguments") {
  CHECK(is_valid_argument("two\nlines"));
  CHECK(is_valid_argument("\xC3\xA9"));
  CHECK_FALSE(is_valid_argument(""));
  CHECK_FALSE(is_valid_argument(std::string_view("a\0b", 3)));
  CHECK_FALSE(is_valid_argument("bad\xFF"));
}

TEST_CASE("names that pulsar-admin would misinterpret are rejected") {
  // On Pulsar 4.0, `-s -f` is read as an option, `-s @/etc/hostname` reads the file, and `-s ..` deletes the topic.
  // Versions before 3.3 trim spaces and quotes.
  for (const auto* name :
       {"-f", "-dash", "@/etc/hostname", ".", "..", "", " blank", "blank ", "\nline", "\"quoted\""}) {
    INFO(name);
    CHECK_FALSE(is_safe_for_pulsar_admin(name));
  }
  for (const auto* name :
       {"a", "a-b", "a@b", "...", ".a", "two words", "\"a", "\"", "50%off", "a+b", "team/a", "\xC3\xA9"}) {
    INFO(name);
    CHECK(is_safe_for_pulsar_admin(name));
  }
}

}  // namespace shell_text_test
