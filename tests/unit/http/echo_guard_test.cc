#include "http/client/echo_guard.h"

#include "support/catch.h"

namespace echo_guard_test {

using namespace tidemark;
using namespace tidemark::http;

namespace {

// Returns the bytes that reached the sink, followed by " refused" if the guard rejected a chunk.
std::string passed(std::string_view authorization, const std::vector<std::string_view>& chunks) {
  std::string got;
  const auto sink = with_echo_guard(authorization, [&](std::string_view bytes) -> Result<void> {
    got += bytes;
    return {};
  });
  for (const auto chunk : chunks) {
    if (const auto fed = sink(chunk); !fed) {
      CHECK(fed.error().code() == Errc::kMalformed);
      CHECK(fed.error().text().find("hunter2") == std::string::npos);
      return got + " refused";
    }
  }
  return got;
}

constexpr std::string_view kBearer = "Bearer hunter2-hunter2";

}  // namespace

TEST_CASE("echoed credentials are detected across chunk boundaries") {
  const std::string_view text = "{\"Authorization\":\"Bearer hunter2-hunter2\"}";
  for (std::size_t first = 0; first <= text.size(); ++first) {
    for (auto second = first; second <= text.size(); ++second) {
      const auto got =
          passed(kBearer, {text.substr(0, first), text.substr(first, second - first), text.substr(second)});
      CHECK(got.ends_with(" refused"));
      CHECK(got.find("hunter2-hunter2") == std::string::npos);
    }
  }
  std::vector<std::string_view> bytes;
  for (std::size_t i = 0; i < text.size(); ++i) bytes.push_back(text.substr(i, 1));
  CHECK(passed(kBearer, bytes).ends_with(" refused"));
}

TEST_CASE("bodies without the credentials pass through") {
  CHECK(passed(kBearer, {"Bearer hunter2-", "", "hunter3", "x"}) == "Bearer hunter2-hunter3x");
  CHECK(passed("", {"a", "b"}) == "ab");
  CHECK(passed("Bearer short", {"a short text"}) == "a short text");  // Short secrets could match by chance.
}

TEST_CASE("basic credentials are detected when their padding is escaped") {
  CHECK(passed("Basic dGlkZTpodW50ZXI=", {"Basic dGlkZTpodW50ZXI\\u003d"}) == " refused");
  CHECK(contains_secret("Basic dGlkZTpodW50ZXI=", "dGlkZTpodW50ZXI"));
  CHECK_FALSE(contains_secret("", "x"));
}

}  // namespace echo_guard_test
