#include "history/encoding/size_class_pool.h"

#include <algorithm>
#include <new>

namespace tidemark::history {
namespace {

constexpr std::size_t kFirstBlock = 4096;
constexpr std::size_t kLargestBlock = 256 << 10;

}  // namespace

SizeClassPool::OfOneSize::OfOneSize(std::size_t size)
    : pool(size, std::max<std::size_t>(1, kFirstBlock / size), kLargestBlock / size) {}

char* SizeClassPool::take(std::size_t size) {
  taken_bytes_ += size;
  if (size > kPooled) {
    kept_bytes_ += size;
    return static_cast<char*>(::operator new(size));
  }
  auto& size_class = pools_[size / kStep];
  if (!size_class) size_class.emplace(size);
  auto* piece = size_class->pool.malloc();
  if (piece == nullptr) throw std::bad_alloc();
  if (++size_class->taken > size_class->most) {
    size_class->most = size_class->taken;
    kept_bytes_ += size;
  }
  return static_cast<char*>(piece);
}

void SizeClassPool::give_back(char* piece, std::size_t size) {
  taken_bytes_ -= size;
  if (size > kPooled) {
    kept_bytes_ -= size;
    ::operator delete(piece);
    return;
  }
  auto& size_class = *pools_[size / kStep];
  --size_class.taken;
  size_class.pool.free(piece);
}

}  // namespace tidemark::history
