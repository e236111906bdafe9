#include <cmath>
#include <fstream>
#include <iterator>

#include "pulsar/bookie/admin_api.h"
#include "support/catch.h"

namespace info_test {

using namespace tidemark;
using bookie::decode_info;

TEST_CASE("the disk size of a real bookie is decoded") {
  std::ifstream in(std::string(TIDEMARK_TEST_DATA) + "/pulsar-samples/4.0.7/bookie-info.json");
  REQUIRE(in.good());
  const auto info = decode_info(std::string{std::istreambuf_iterator<char>(in), {}}).value();
  CHECK(info.free_bytes == 23207936);
  CHECK(info.total_bytes == 268435456);
  // The expected ratio is the usage metric that the bookie reported at the same time.
  CHECK(std::abs(info.usage_ratio() - 0.9135437) < 1e-6);
}

TEST_CASE("missing or invalid disk sizes are rejected") {
  CHECK(decode_info(R"({"freeSpace":0,"totalSpace":5})").value().usage_ratio() == 1);
  for (const auto* none : {"", "{}", "[]", "<html>", R"({"freeSpace":5})", R"({"totalSpace":5})",
                           R"({"freeSpace":0,"totalSpace":0})", R"({"freeSpace":-1,"totalSpace":5})",
                           R"({"freeSpace":6,"totalSpace":5})", R"({"freeSpace":"1","totalSpace":"5"})"}) {
    INFO(none);
    CHECK(decode_info(none).has_error());
  }
}

}  // namespace info_test
