#pragma once
// A fixed-size socket read buffer. Beast's growing buffer reads 512 bytes at a time, which is three times slower for
// large responses.

#include <cstddef>
#include <cstring>
#include <memory>
#include <string_view>

namespace tidemark::http {

class ReadBuffer {
 public:
  // Leaves the memory uninitialized, so unused pages do not become resident.
  explicit ReadBuffer(std::size_t capacity)
      : capacity_(capacity), memory_(std::make_unique_for_overwrite<char[]>(capacity)) {}

  std::string_view data() const { return {memory_.get() + begin_, end_ - begin_}; }
  bool full() const { return end_ - begin_ == capacity_; }
  void consume(std::size_t bytes) { begin_ += bytes; }

  // Moves unconsumed bytes to the front of the buffer. Invalidates views returned by data().
  void compact() {
    std::memmove(memory_.get(), memory_.get() + begin_, end_ - begin_);
    end_ -= begin_;
    begin_ = 0;
  }
  char* free_space() { return memory_.get() + end_; }
  std::size_t free_size() const { return capacity_ - end_; }
  void commit(std::size_t bytes) { end_ += bytes; }

 private:
  std::size_t capacity_;
  std::unique_ptr<char[]> memory_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};

}  // namespace tidemark::http
