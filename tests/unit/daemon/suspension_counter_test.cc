#include "daemon/cli/suspension_counter.h"

#include <csignal>
#include <cstdint>

#include "base/time.h"
#include "support/catch.h"

namespace suspension_counter_test {

TEST_CASE("a sleep of the machine and a continued process each count as one suspension") {
  using tidemark::Duration;
  tidemark::daemon::SuspensionCounter counter(Duration{1000});
  const std::int64_t before = counter.count(Duration{1001});
  CHECK(counter.count(Duration{999}) == before);
  CHECK(counter.count(Duration{60'000}) == before + 1);
  REQUIRE(std::raise(SIGCONT) == 0);
  CHECK(counter.count(Duration{60'000}) == before + 2);
}

}  // namespace suspension_counter_test
