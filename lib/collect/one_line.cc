#include "collect/one_line.h"

#include "formats/text/escape.h"

namespace tidemark::collect {

std::string one_line(std::string_view text) {
  constexpr std::size_t kMaxBytes = 1000;
  return formats::escape_unprintable(text.substr(0, kMaxBytes)) + (text.size() > kMaxBytes ? "..." : "");
}

}  // namespace tidemark::collect
