#include "base/text/gzip.h"

#include "support/catch.h"
#include "support/gunzip.h"

namespace gzip_test {

using tidemark::Errc;
using tidemark::formats::gunzip;
using tidemark::formats::gzip;

TEST_CASE("gzip round-trips") {
  std::string text;
  for (int i = 0; i < 20000; ++i) text += "tidemark_cursor_pinned_bytes " + std::to_string(i) + "\n";
  const auto packed = gzip(text);
  CHECK(packed.size() < text.size() / 4);
  CHECK(gunzip(packed, text.size()).value() == text);
  CHECK(gunzip(gzip(""), /*max_bytes=*/0).value().empty());
}

TEST_CASE("truncated, invalid and oversized gzip data is rejected") {
  const auto packed = gzip("some text that is long enough to be cut");
  CHECK(gunzip(packed.substr(0, packed.size() / 2), /*max_bytes=*/1000).error().code() == Errc::kTruncated);
  CHECK(gunzip("not gzip at all", /*max_bytes=*/1000).error().code() == Errc::kMalformed);
  CHECK(gunzip(packed, /*max_bytes=*/5).error().code() == Errc::kTooLarge);
}

}  // namespace gzip_test
