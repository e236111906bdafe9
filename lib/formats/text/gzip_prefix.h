#pragma once

#include <memory>
#include <string>
#include <string_view>

struct z_stream_s;

namespace tidemark::formats {

// Compresses a large text once, so that different short suffixes can be appended to it cheaply. Texts must be smaller
// than 4 GiB. Immutable after construction.
class GzipPrefix {
 public:
  explicit GzipPrefix(std::string_view prefix = {});

  // start() + finish(suffix) is the prefix and the suffix as a single gzip member. Some clients, including curl, reject
  // concatenated members.
  const std::string& start() const { return compressed_; }
  std::string finish(std::string_view suffix) const;

 private:
  // zlib's state after compressing the prefix text. finish() continues from a copy of it.
  std::shared_ptr<z_stream_s> stream_;
  std::string compressed_;
};

}  // namespace tidemark::formats
