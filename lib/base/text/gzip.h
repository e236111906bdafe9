#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"

struct z_stream_s;  // NOLINT(readability-identifier-naming): declared by zlib

namespace tidemark::formats {

// Streaming gzip decompressor. Emits at most 64 KiB at a time, so the caller can enforce a size limit. Not thread-safe.
class Inflater {
 public:
  Inflater();
  ~Inflater();

  // Decompresses `bytes` into `sink`. Accepts concatenated gzip members. Returns kMalformed or the sink's error.
  Result<void> feed(std::string_view bytes, const std::function<Result<void>(std::string_view)>& sink);

  // Returns true if the input so far ends with a gzip trailer, which means that it is not truncated.
  bool complete() const { return complete_; }

 private:
  std::unique_ptr<z_stream_s> stream_;
  std::string output_ = std::string(std::size_t{64} << 10, '\0');
  bool complete_ = false;
};

// Compresses a large text once, so that different short suffixes can be appended to it cheaply. Texts must be smaller
// than 4 GiB. Immutable after construction.
class GzipPrefix {
 public:
  explicit GzipPrefix(std::string_view prefix = {});

  // start() returns the compressed prefix, and finish() the compressed suffix with the gzip trailer. Together they form
  // a single gzip stream, because some clients, including curl, reject concatenated streams.
  const std::string& start() const { return compressed_; }
  std::string finish(std::string_view suffix) const;

 private:
  // zlib's state after compressing the prefix text. finish() continues from a copy of it.
  std::shared_ptr<z_stream_s> stream_;
  std::string compressed_;
};

}  // namespace tidemark::formats
