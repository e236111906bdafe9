#include "base/syntax.h"

#include "support/catch.h"

namespace tidemark {

TEST_CASE("Syntax distinguishes a whole match from a prefix") {
  const Syntax port(R"(:(\d+))");
  CHECK(port.matches(":80"));
  CHECK_FALSE(port.matches(":80\n"));
  CHECK(port.prefix_length(":80/metrics") == 3);
  CHECK(port.prefix_length("host:80") == 0);
  CHECK(std::string(port.capture(":80")) == "80");
  CHECK(port.capture(":80/metrics").empty());
}

TEST_CASE("Syntax matches line breaks and invalid UTF-8") { CHECK(Syntax(".{3}").matches("\xff\n\xc3")); }

}  // namespace tidemark
