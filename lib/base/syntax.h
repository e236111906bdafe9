#pragma once
// A regular expression that is hard-coded in Tidemark's source. For user-supplied expressions, see Pattern.

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace re2 {
class RE2;
}  // namespace re2

namespace tidemark {

// A compiled RE2 expression. It matches bytes, so the text need not be valid UTF-8. '.' also matches a line break.
// Thread-safe.
class Syntax {
 public:
  // Aborts if `expression` is invalid. Compiling it is slow, so keep the object in a static variable.
  explicit Syntax(const std::string& expression);

  // True if all of `text` matches.
  bool matches(std::string_view text) const;
  // Returns the length of the match at the start of `text`, or 0 if there is none.
  std::size_t prefix_length(std::string_view text) const;
  // Returns the part of `text` that the first group captures. Empty unless all of `text` matches.
  std::string_view capture(std::string_view text) const;

 private:
  std::shared_ptr<const re2::RE2> regex_;
};

}  // namespace tidemark
