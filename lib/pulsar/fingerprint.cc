#include "pulsar/fingerprint.h"

#include <xxhash.h>
#if defined(__x86_64__) && __has_include(<xxh_x86dispatch.h>)
#include <xxh_x86dispatch.h>  // makes XXH3_64bits() use the widest SIMD instructions that the CPU has
#endif

namespace tidemark::pulsar {

Fingerprint Fingerprint::from_json(std::string_view object) {
  return {XXH3_64bits(object.data(), object.size()), object.size()};
}

bool Fingerprint::matches_start_of(std::string_view text) const {
  const auto start = text.substr(0, bytes);
  // Check for the closing brace first. A changed object usually has a different length, so this avoids most hashing.
  return start.ends_with('}') && from_json(start) == *this;
}

}  // namespace tidemark::pulsar
