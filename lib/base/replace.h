#pragma once

#include <cassert>
#include <string>
#include <string_view>

namespace tidemark {

// Returns `text` with `to` in place of each occurrence of `from`, which must not be empty.
inline std::string replace_all(std::string_view text, std::string_view from, std::string_view to) {
  assert(!from.empty());
  std::string result;
  for (auto at = text.find(from); at != std::string_view::npos; at = text.find(from)) {
    result.append(text.substr(0, at)).append(to);
    text.remove_prefix(at + from.size());
  }
  result.append(text);
  return result;
}

}  // namespace tidemark
