#include "base/text/abbreviated_list.h"

#include <string>
#include <vector>

#include "support/catch.h"

namespace abbreviated_list_test {

TEST_CASE("an abbreviated list counts the names that it does not show") {
  using tidemark::formats::abbreviated_list;
  const std::vector<std::string> names{"a", "b", "c"};
  CHECK(abbreviated_list(names, {.max_shown = 3}) == "a, b, c");
  CHECK(abbreviated_list(names, {.max_shown = 2, .separator = " "}) == "a b and 1 more");
  CHECK(abbreviated_list(names, {.total = 7}) == "a, b, c and 4 more");
  CHECK(abbreviated_list(names, {.max_shown = 1, .total = 7}) == "a and 6 more");
}

}  // namespace abbreviated_list_test
