#pragma once
// Allocator for packed topics, with one pool per size class. Keeping these long-lived buffers apart from each poll's
// short-lived allocations avoids heap fragmentation. Not thread-safe.

#include <array>
#include <boost/pool/pool.hpp>
#include <cstddef>
#include <optional>

namespace tidemark::history {

class SizeClassPool {
 public:
  SizeClassPool() = default;
  SizeClassPool(const SizeClassPool&) = delete;
  SizeClassPool& operator=(const SizeClassPool&) = delete;

  // Rounds up to a size class. allocate() and deallocate() require a size rounded this way.
  static constexpr std::size_t size_of(std::size_t needed) { return (needed + kStep - 1) / kStep * kStep; }
  char* allocate(std::size_t size);
  void deallocate(char* buffer, std::size_t size);

  // Bytes currently allocated. reserved_bytes() also includes freed buffers that the pools retain.
  std::size_t allocated_bytes() const { return allocated_bytes_; }
  std::size_t reserved_bytes() const { return reserved_bytes_; }

 private:
  struct SizeClass {
    explicit SizeClass(std::size_t size);
    boost::pool<> pool;
    std::size_t allocated = 0;
    std::size_t peak = 0;
  };

  static constexpr std::size_t kStep = 16;
  static constexpr std::size_t kMaxPooledSize = 4096;  // larger buffers are allocated directly from the heap
  std::array<std::optional<SizeClass>, kMaxPooledSize / kStep + 1> pools_;
  std::size_t allocated_bytes_ = 0;
  std::size_t reserved_bytes_ = 0;
};

}  // namespace tidemark::history
