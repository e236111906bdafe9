#pragma once
// Compares the growth of a topic's storage with what was published to it. The functions are thread-safe.

#include <cstdint>

#include "base/wrapping_add.h"

namespace tidemark::topics {

// Returns an upper bound on the storage that `messages` with `published_bytes` take.
inline std::int64_t max_stored_bytes(std::int64_t messages, std::int64_t published_bytes) {
  // What brokerEntryMetadataInterceptors can add per entry: 6 for framing, 7 for the time and 7 for the index.
  constexpr std::int64_t kMaxEntryMetadataBytes = 20;
  return wrapping_add(published_bytes, kMaxEntryMetadataBytes, messages);
}

// True if storage has grown by over 10% more than `stored_bytes`. The margin allows for writes in flight.
inline bool is_excess_growth(std::int64_t grown_bytes, std::int64_t stored_bytes) {
  constexpr double kMaxGrowthPerByte = 1.1;
  return grown_bytes > 0 && static_cast<double>(grown_bytes) > kMaxGrowthPerByte * static_cast<double>(stored_bytes);
}

// True if `messages` with `published_bytes` explain that a topic has grown by `grown_bytes`.
inline bool explains_growth(std::int64_t messages, std::int64_t published_bytes, std::int64_t grown_bytes) {
  return !is_excess_growth(grown_bytes, max_stored_bytes(messages, published_bytes));
}

}  // namespace tidemark::topics
