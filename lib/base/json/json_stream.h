#pragma once

#include <deque>
#include <functional>
#include <string>
#include <utility>

#include "base/json/json_writer.h"

namespace tidemark::formats {

// Produces one JSON document in pieces, so that a large document is never in memory as a whole. The document is
// described by steps, which run in order when their output is needed. Data that the steps read must outlive the stream.
// Not thread-safe.
class JsonStream {
 public:
  // Appends a callback that writes the next part of the document, one small value per call, until it returns false.
  void add_loop(std::function<bool(JsonWriter&)> step) { steps_.push_back(std::move(step)); }

  // Appends a callback that writes the next part of the document in a single call.
  void add(std::function<void(JsonWriter&)> step);

  // Adds a step that calls `write(json, item)` for each of `items`.
  template <class Items, class Write>
  void add_each(const Items& items, Write write) {
    add_loop([next = items.begin(), end = items.end(), write](JsonWriter& json) mutable {
      if (next == end) return false;
      write(json, *next++);
      return true;
    });
  }

  // Returns about the next 64 KiB of the document, or an empty string at its end.
  std::string next_piece();

  // Returns the rest of the document.
  std::string rest();

 private:
  std::string read(std::size_t min_bytes);

  JsonWriter json_;
  std::deque<std::function<bool(JsonWriter&)>> steps_;
};

}  // namespace tidemark::formats
