#include "base/pattern.h"

#include <re2/re2.h>
#include <re2/stringpiece.h>

#include <array>
#include <string>
#include <utility>

#include "base/syntax.h"

namespace tidemark {
namespace {

constexpr const char* kNoLookaround = "RE2 does not support lookaround ('(?=', '(?!', '(?<=', '(?<!')";

constexpr const char* kNoClass = "unknown character class";

// Describes a regex syntax error. RE2's own messages quote the pattern and do not mention unsupported features.
const char* describe_error(const RE2& regex) {
  struct Description {
    RE2::ErrorCode code;
    const char* fragment;  // matches the part of the pattern that RE2 rejected
    const char* text;
  };
  static constexpr auto kDescriptions = std::to_array<Description>({
      {RE2::ErrorMissingParen, R"(\(\?.*)", kNoLookaround},
      {RE2::ErrorMissingParen, ".*", "unmatched '(' or ')'"},
      {RE2::ErrorUnexpectedParen, R"(\(\?.*)", kNoLookaround},
      {RE2::ErrorUnexpectedParen, ".*", "unmatched '(' or ')'"},
      {RE2::ErrorBadPerlOp, ".*", kNoLookaround},
      {RE2::ErrorBadNamedCapture, ".*", kNoLookaround},
      {RE2::ErrorMissingBracket, ".*", "missing ']'"},
      {RE2::ErrorRepeatArgument, ".*", "'*', '+', '?' or '{' has nothing to repeat"},
      {RE2::ErrorRepeatOp, ".*", "two consecutive repetition operators"},
      {RE2::ErrorRepeatSize, ".*", "repetition count exceeds 1000 or its minimum exceeds its maximum"},
      {RE2::ErrorBadCharRange, R"((\[:|\\).*)", kNoClass},
      {RE2::ErrorBadCharRange, ".*", "reversed character range such as 'z-a'"},
      {RE2::ErrorBadCharClass, ".*", kNoClass},
      {RE2::ErrorTrailingBackslash, ".*", "trailing backslash"},
      {RE2::ErrorBadEscape, R"(\\[1-9].*)", "RE2 does not support backreferences ('\\1')"},
      {RE2::ErrorBadEscape, ".*", "invalid escape sequence"},
      {RE2::ErrorBadUTF8, ".*", "invalid UTF-8"},
      {RE2::ErrorPatternTooLarge, ".*", "pattern is too large"},
  });
  for (const auto& [code, fragment, text] : kDescriptions) {
    if (code == regex.error_code() && Syntax(fragment).matches(regex.error_arg())) return text;
  }
  return "pattern is too complex";
}

}  // namespace

Result<Pattern> Pattern::compile(std::string_view text) {
  RE2::Options options;
  options.set_log_errors(false);
  auto regex = std::make_shared<const RE2>(std::string(text), options);
  if (!regex->ok()) return Error{Errc::kConfig, std::string("not a regular expression: ") + describe_error(*regex)};
  return Pattern(std::move(regex));
}

// re2::StringPiece works with both old RE2 releases and newer ones that use absl::string_view.
bool Pattern::found_in(std::string_view text) const {
  return RE2::PartialMatch(re2::StringPiece(text.data(), text.size()), *regex_);
}

}  // namespace tidemark
