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
  char* take(std::size_t size);
  void give_back(char* piece, std::size_t size);

  // Bytes currently allocated. reserved_bytes() also includes freed buffers that the pools retain.
  std::size_t taken_bytes() const { return taken_bytes_; }
  std::size_t kept_bytes() const { return kept_bytes_; }

 private:
  struct OfOneSize {
    explicit OfOneSize(std::size_t size);
    boost::pool<> pool;
    std::size_t taken = 0;
    std::size_t most = 0;
  };

  static constexpr std::size_t kStep = 32;
  static constexpr std::size_t kPooled = 4096;  // larger buffers are allocated directly from the heap
  std::array<std::optional<OfOneSize>, kPooled / kStep + 1> pools_;
  std::size_t taken_bytes_ = 0;
  std::size_t kept_bytes_ = 0;
};

}  // namespace tidemark::history
