#pragma once
// Incrementally parses one HTTP response, including chunked encoding and gzip. Performs no I/O. Not thread-safe.

#include <cstddef>
#include <memory>
#include <string_view>

#include "base/result.h"
#include "http/client/client.h"

namespace tidemark::http {

class ResponseReader {
 public:
  // `sink` receives the decompressed body of a 2xx response, up to `max_body` bytes.
  ResponseReader(std::size_t max_body, BodySink sink);
  ~ResponseReader();
  ResponseReader(const ResponseReader&) = delete;
  ResponseReader& operator=(const ResponseReader&) = delete;

  // Parses the next part of the HTTP response and returns the number of bytes consumed. Pass the remaining bytes again
  // when more data arrives. Do not call after an error or once done() is true.
  Result<std::size_t> feed(std::string_view bytes);

  // Call when the server closes the connection. Returns kTruncated if the response is incomplete.
  Result<void> end_of_stream();

  bool started() const;  // True once any input has been received.
  // True once no more input is needed: the response is complete, or its error body has exceeded 64 KiB.
  bool done() const;
  bool keep_alive() const;  // True if the response is complete and the connection can be reused.

  Head& head();  // Returns the response's status and metadata.

 private:
  class Parser;
  std::unique_ptr<Parser> parser_;
};

}  // namespace tidemark::http
