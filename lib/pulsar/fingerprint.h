#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace tidemark::pulsar {

// The hash and length of a topic's JSON object in the broker stats. It lets the next poll detect that the topic is
// unchanged without parsing its JSON.
struct Fingerprint {
  std::uint64_t hash = 0;
  std::size_t bytes = 0;  // the length of the object, or 0 if it is unknown

  static Fingerprint from_json(std::string_view object);
  // True if `text` starts with the JSON object from which this fingerprint was computed.
  bool matches_start_of(std::string_view text) const;
  bool operator==(const Fingerprint&) const = default;
};

}  // namespace tidemark::pulsar
