#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <new>
#include <string_view>
#include <utility>

namespace tidemark::model {

// A copy-on-write, reference-counted byte string of less than 4 GiB. It has 16 bytes of overhead and one allocation,
// where std::shared_ptr<std::string> has 64 and two. Copies may be used from different threads.
class SharedBytes {
 public:
  SharedBytes() = default;
  explicit SharedBytes(std::string_view bytes)
      : header_(new(::operator new(sizeof(Header) + bytes.size()))
                    Header{{1}, static_cast<std::uint32_t>(bytes.size())}) {
    std::ranges::copy(bytes, data());
  }
  SharedBytes(const SharedBytes& other) : header_(other.header_) {
    if (header_ != nullptr) ++header_->references;
  }
  SharedBytes(SharedBytes&& other) noexcept : header_(std::exchange(other.header_, nullptr)) {}
  SharedBytes& operator=(SharedBytes other) noexcept {
    std::swap(header_, other.header_);
    return *this;
  }
  ~SharedBytes();

  // Replaces the string, in place if possible. Invalidates the results of view(), so `bytes` must not point into the
  // current string.
  void assign(std::string_view bytes) {
    if (header_ != nullptr && header_->size == bytes.size() && header_->references == 1) {
      std::ranges::copy(bytes, data());
    } else {
      *this = SharedBytes(bytes);
    }
  }

  void prefetch() const { __builtin_prefetch(header_); }

  explicit operator bool() const { return header_ != nullptr; }
  std::string_view view() const {
    return header_ != nullptr ? std::string_view(data(), header_->size) : std::string_view();
  }

 private:
  struct Header {
    std::atomic<std::uint32_t> references;
    std::uint32_t size;
  };
  char* data() const { return reinterpret_cast<char*>(header_ + 1); }

  Header* header_ = nullptr;
};

}  // namespace tidemark::model
