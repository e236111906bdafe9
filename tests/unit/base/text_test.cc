#include "base/text.h"

#include "support/catch.h"

namespace text_test {

using tidemark::parse_number;

TEST_CASE("parse_number accepts only a complete number that fits the type") {
  CHECK(parse_number<int>("-42") == -42);
  CHECK(parse_number<double>("0.5") == 0.5);
  CHECK_FALSE(parse_number<unsigned>("-1").has_value());
  for (const auto* text : {"", " 1", "1 ", "+1", "1x", "1.5", "2147483648"}) {
    INFO(text);
    CHECK_FALSE(parse_number<int>(text).has_value());
  }
}

}  // namespace text_test
