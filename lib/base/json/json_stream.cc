#include "base/json/json_stream.h"

#include <cstdint>

namespace tidemark::formats {

void JsonStream::add(std::function<void(JsonWriter&)> step) {
  add_loop([once = std::move(step)](JsonWriter& json) {
    once(json);
    return false;
  });
}

std::string JsonStream::next_piece() { return read(std::size_t{64} << 10); }

std::string JsonStream::rest() { return read(SIZE_MAX); }

std::string JsonStream::read(std::size_t min_bytes) {
  while (!steps_.empty() && json_.size() < min_bytes) {
    if (!steps_.front()(json_)) steps_.pop_front();
  }
  return json_.take_piece();
}

}  // namespace tidemark::formats
