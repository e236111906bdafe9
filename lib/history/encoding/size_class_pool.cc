#include "history/encoding/size_class_pool.h"

#include <algorithm>
#include <new>

namespace tidemark::history {
namespace {

constexpr std::size_t kFirstBlock = 4096;
constexpr std::size_t kLargestBlock = 256 << 10;

}  // namespace

SizeClassPool::SizeClass::SizeClass(std::size_t size)
    : pool(size, std::max<std::size_t>(1, kFirstBlock / size), kLargestBlock / size) {}

char* SizeClassPool::allocate(std::size_t size) {
  allocated_bytes_ += size;
  if (size > kMaxPooledSize) {
    reserved_bytes_ += size;
    return static_cast<char*>(::operator new(size));
  }
  auto& size_class = pools_[size / kStep];
  if (!size_class) size_class.emplace(size);
  auto* buffer = size_class->pool.malloc();
  if (buffer == nullptr) throw std::bad_alloc();
  if (++size_class->allocated > size_class->peak) {
    size_class->peak = size_class->allocated;
    reserved_bytes_ += size;
  }
  return static_cast<char*>(buffer);
}

void SizeClassPool::deallocate(char* buffer, std::size_t size) {
  allocated_bytes_ -= size;
  if (size > kMaxPooledSize) {
    reserved_bytes_ -= size;
    ::operator delete(buffer);
    return;
  }
  auto& size_class = *pools_[size / kStep];
  --size_class.allocated;
  size_class.pool.free(buffer);
}

}  // namespace tidemark::history
