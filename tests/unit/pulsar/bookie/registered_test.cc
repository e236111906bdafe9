#include <fstream>
#include <iterator>

#include "pulsar/bookie/admin_api.h"
#include "support/catch.h"

namespace registered_test {

using namespace tidemark;
using bookie::decode_registered_bookies;

TEST_CASE("real and empty bookie lists are decoded") {
  std::ifstream in(std::string(TIDEMARK_TEST_DATA) + "/pulsar-samples/4.0.7/bookie-list.json");
  REQUIRE(in.good());
  const auto listed = decode_registered_bookies(std::string{std::istreambuf_iterator<char>(in), {}}).value();
  CHECK(listed == std::vector<std::string>{"127.0.0.2:37547", "127.0.0.4:43647", "127.0.0.3:42393"});
  CHECK(decode_registered_bookies("{ }").value().empty());
  // With print_hostnames=true, the values are host names instead of null.
  CHECK(decode_registered_bookies(R"({"10.0.0.1:3181":"bookie-0"})").value() ==
        std::vector<std::string>{"10.0.0.1:3181"});
}

TEST_CASE("malformed bookie lists are rejected") {
  for (const auto* none : {"", "[]", "null", "<html>", R"(["a:1"])", R"({"a:1":{}})", R"({"a:1":[]})", R"({"a:1":1})",
                           R"({"a:1":true})", R"({"a:1":null)"}) {
    INFO(none);
    CHECK(decode_registered_bookies(none).has_error());
  }
}

}  // namespace registered_test
