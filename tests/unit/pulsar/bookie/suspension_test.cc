#include "pulsar/bookie/admin_api.h"
#include "support/catch.h"

namespace suspension_test {

using namespace tidemark;
using bookie::decode_suspension;

TEST_CASE("compaction suspension flags are decoded from strings and booleans") {
  const auto real =
      decode_suspension("{\n  \"isMajorGcSuspended\" : \"true\",\n  \"isMinorGcSuspended\" : \"false\"\n}");
  CHECK(real.value().major == true);
  CHECK(real.value().minor == false);
  const auto flags = decode_suspension(R"({"isMinorGcSuspended":true})");
  CHECK_FALSE(flags.value().major);
  CHECK(flags.value().minor == true);
}

TEST_CASE("a response without a valid suspension flag is rejected") {
  for (const auto* none :
       {"", "{}", "[]", "<html>", R"({"isMajorGcSuspended":"yes"})", R"({"isMajorGcSuspended":1})"}) {
    INFO(none);
    CHECK(decode_suspension(none).has_error());
  }
}

}  // namespace suspension_test
