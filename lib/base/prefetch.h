#pragma once

#include <cstddef>

namespace tidemark {

// A loop over all topics prefetches the data of topic i + kPrefetchDistance while it processes topic i.
inline constexpr std::size_t kPrefetchDistance = 24;

// Starts loading memory into the CPU cache. Per-topic data is scattered over the heap, so without this a loop over all
// topics mostly waits for memory. Does nothing for null, and otherwise loads at least one cache line. The memory need
// not be valid.
inline void prefetch(const void* start, std::size_t bytes) {
  constexpr std::size_t kCacheLineBytes = 64;
  if (start == nullptr) return;
  const auto* first = static_cast<const char*>(start);
  for (std::size_t offset = 0; offset < bytes; offset += kCacheLineBytes) __builtin_prefetch(first + offset);
  __builtin_prefetch(first + bytes);
  // This empty statement counts as a side effect. Without it, GCC removes calls to a function that only prefetches.
  asm volatile("");
}

}  // namespace tidemark
