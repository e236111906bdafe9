#include "base/pattern.h"

#include <re2/re2.h>
#include <re2/stringpiece.h>

#include <string>
#include <utility>

namespace tidemark {
namespace {

constexpr const char* kNoLookaroundMessage = "RE2 does not support lookaround ('(?=', '(?!', '(?<=', '(?<!')";

constexpr const char* kUnknownClassMessage = "unknown character class";

// Describes a regex syntax error. RE2's own messages quote the pattern and do not mention unsupported features.
const char* describe_error(const RE2& regex) {
  const auto& fragment = regex.error_arg();  // the part of the pattern that RE2 rejected
  switch (regex.error_code()) {
    case RE2::ErrorMissingParen:
    case RE2::ErrorUnexpectedParen:
      return fragment.starts_with("(?") ? kNoLookaroundMessage : "unmatched '(' or ')'";
    case RE2::ErrorBadPerlOp:
    case RE2::ErrorBadNamedCapture:
      return kNoLookaroundMessage;
    case RE2::ErrorMissingBracket:
      return "missing ']'";
    case RE2::ErrorRepeatArgument:
      return "'*', '+', '?' or '{' has nothing to repeat";
    case RE2::ErrorRepeatOp:
      return "two consecutive repetition operators";
    case RE2::ErrorRepeatSize:
      return "repetition count exceeds 1000 or its minimum exceeds its maximum";
    case RE2::ErrorBadCharRange:
      if (fragment.starts_with("[:") || fragment.starts_with('\\')) return kUnknownClassMessage;
      return "reversed character range such as 'z-a'";
    case RE2::ErrorBadCharClass:
      return kUnknownClassMessage;
    case RE2::ErrorTrailingBackslash:
      return "trailing backslash";
    case RE2::ErrorBadEscape:
      if (fragment.size() > 1 && fragment[1] >= '1' && fragment[1] <= '9')
        return "RE2 does not support backreferences ('\\1')";
      return "invalid escape sequence";
    case RE2::ErrorBadUTF8:
      return "invalid UTF-8";
    case RE2::ErrorPatternTooLarge:
      return "pattern is too large";
    default:
      return "pattern is too complex";
  }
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
