#pragma once
// The libFuzzer entry point and helpers shared by all fuzz targets.

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string_view>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

namespace tidemark::fuzz {

inline std::string_view text_of(const std::uint8_t* data, std::size_t size) {
  return {reinterpret_cast<const char*>(data), size};
}

inline void require(bool condition, const char* message) {
  if (condition) return;
  std::fprintf(stderr, "fuzz: %s\n", message);
  std::abort();
}

}  // namespace tidemark::fuzz
