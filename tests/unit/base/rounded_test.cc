#include "base/rounded.h"

#include <limits>

#include "support/catch.h"

namespace rounded_test {

using namespace tidemark;

TEST_CASE("rounded clamps huge values to plus or minus 2^62 and turns NaN into 0") {
  constexpr auto kHalf = std::int64_t{1} << 62;
  constexpr auto kInfinity = std::numeric_limits<double>::infinity();
  CHECK(rounded(2.5) == 3);
  CHECK(rounded(-2.4) == -2);
  CHECK(rounded(9007199254740992.0) == 9007199254740992);
  CHECK(rounded(1e300) == kHalf);
  CHECK(rounded(-1e19) == -kHalf);
  CHECK(rounded(kInfinity) == kHalf);
  CHECK(rounded(-kInfinity) == -kHalf);
  CHECK(rounded(std::numeric_limits<double>::quiet_NaN()) == 0);
}

}  // namespace rounded_test
