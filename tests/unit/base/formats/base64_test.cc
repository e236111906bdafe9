#include "base/text/base64.h"

#include "support/catch.h"

namespace base64_test {

using namespace tidemark::formats;

TEST_CASE("base64 round-trips") {
  const std::pair<std::string, std::string> rows[] = {
      {"", ""},        {"f", "Zg=="},          {"fo", "Zm8="},
      {"foo", "Zm9v"}, {"foobar", "Zm9vYmFy"}, {std::string("\0\xFF\xFE", 3), "AP/+"}};
  for (const auto& [bytes, text] : rows) {
    CHECK(encode_base64(bytes) == text);
    CHECK(decode_base64(text) == bytes);
  }
}

TEST_CASE("invalid base64 is rejected") {
  for (const auto* none : {"Z", "Zg", "Zg=", "Z===", "Zm 9", "Zm9-", "Zg==Zg==", "Zm9v\n"})
    CHECK_FALSE(decode_base64(none));
}

}  // namespace base64_test
