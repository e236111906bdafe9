#pragma once

#include <string>
#include <string_view>

#include "base/text/gzip.h"

namespace tidemark::formats {

inline std::string gzip(std::string_view text) {
  const GzipPrefix prefix(text);
  return prefix.start() + prefix.finish("");
}

// Decompresses a complete gzip stream. Returns kMalformed, kTruncated, or kTooLarge if the output exceeds `max_bytes`.
inline Result<std::string> gunzip(std::string_view bytes, std::size_t max_bytes) {
  std::string text;
  Inflater inflater;
  const auto result = inflater.feed(bytes, [&](std::string_view chunk) -> Result<void> {
    if (text.append(chunk).size() > max_bytes) return Error{Errc::kTooLarge, "gzip output exceeds the limit"};
    return {};
  });
  if (!result) return result.error();
  if (!inflater.complete()) return Error{Errc::kTruncated, "gzip data is truncated"};
  return text;
}

}  // namespace tidemark::formats
