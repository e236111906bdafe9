#include "base/pattern.h"

#include <string>

#include "support/catch.h"

namespace pattern_test {

using tidemark::Pattern;

namespace {

std::string compile_error(const std::string& text) {
  const auto pattern = Pattern::compile(text);
  REQUIRE_FALSE(pattern.has_value());
  return pattern.error().text();
}

bool finds(const std::string& pattern, const std::string& text) { return Pattern::compile(pattern)->found_in(text); }

}  // namespace

TEST_CASE("patterns match anywhere and operate on Unicode characters") {
  CHECK(finds("b", "abc"));
  CHECK_FALSE(finds("^b", "abc"));
  CHECK(finds(R"(^persistent://acme/[a-z]+/orders(-\d{1,3})? \[sub\]$)", "persistent://acme/shop/orders-7 [sub]"));
  CHECK(finds("^.$", "\xc3\xa9"));
  CHECK(finds("(?i)ORDERS", "orders"));
  CHECK(finds("", "anything"));
}

TEST_CASE("pathological patterns match in linear time") {
  const std::string hostile = std::string(100000, 'a') + "!";
  for (const auto* pattern : {"(a+)+$", "^(a|a)*$", "(a|aa)+$", "([a-z]+)*[0-9]$", "(.*)(.*)(.*)(.*)(.*)x$"}) {
    INFO(pattern);
    CHECK_FALSE(finds(pattern, hostile));
  }
}

TEST_CASE("syntax errors are described") {
  CHECK(compile_error("(") == "not a regular expression: unmatched '(' or ')'");
  CHECK(compile_error("a)").find("unmatched '(' or ')'") != std::string::npos);
  CHECK(compile_error("[a").find("missing ']'") != std::string::npos);
  CHECK(compile_error("*.log").find("nothing to repeat") != std::string::npos);
  CHECK(compile_error("a**").find("consecutive repetition") != std::string::npos);
  CHECK(compile_error("[z-a]").find("reversed character range") != std::string::npos);
  CHECK(compile_error("[[:no:]]").find("unknown character class") != std::string::npos);
  CHECK(compile_error("\\p{No such}").find("unknown character class") != std::string::npos);
  CHECK(compile_error("a{1,2000}").find("count exceeds 1000") != std::string::npos);
  CHECK(compile_error("a\\").find("trailing backslash") != std::string::npos);
  CHECK(compile_error("\\y").find("invalid escape") != std::string::npos);
  CHECK(compile_error("\xff").find("invalid UTF-8") != std::string::npos);
  CHECK(compile_error("((((a{100}){100}){100}){100})").find("count exceeds 1000") != std::string::npos);
  CHECK(compile_error(std::string(20000, '(')).find("not a regular expression") != std::string::npos);
}

TEST_CASE("errors name the features that RE2 does not support") {
  for (const auto* lookaround : {"(?=a)b", "a(?!b)", "(?<=a)b", "(?<!a)b"}) {
    INFO(lookaround);
    CHECK(compile_error(lookaround).find("does not support lookaround") != std::string::npos);
  }
  CHECK(compile_error("(a)\\1").find("does not support backreferences") != std::string::npos);
}

}  // namespace pattern_test
