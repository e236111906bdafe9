#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace tidemark::pulsar {

// Recognizes a topic's JSON object in later broker stats, without parsing it or searching for its end.
struct Fingerprint {
  std::uint64_t hash = 0;
  std::size_t bytes = 0;  // the length of the object, or 0 if it is unknown

  static Fingerprint of(std::string_view object);
  // True if `text` starts with the same object.
  bool matches_start_of(std::string_view text) const;
  bool operator==(const Fingerprint&) const = default;
};

}  // namespace tidemark::pulsar
