#include "base/syntax.h"

#include <re2/re2.h>
#include <re2/stringpiece.h>

#include <cstdlib>

namespace tidemark {

Syntax::Syntax(const std::string& expression) : regex_(std::make_shared<const RE2>("(?s)" + expression, RE2::Latin1)) {
  if (!regex_->ok()) std::abort();  // RE2 has already printed the syntax error to stderr.
}

bool Syntax::matches(std::string_view text) const { return RE2::FullMatch({text.data(), text.size()}, *regex_); }

std::size_t Syntax::prefix_length(std::string_view text) const {
  re2::StringPiece rest(text.data(), text.size());
  RE2::Consume(&rest, *regex_);
  return text.size() - rest.size();
}

std::string_view Syntax::capture(std::string_view text) const {
  re2::StringPiece group;
  RE2::FullMatch({text.data(), text.size()}, *regex_, &group);
  return {group.data(), group.size()};
}

}  // namespace tidemark
