#pragma once
// Workaround for a bug in the HTTP parser of Boost.Beast 1.81.

#include <cstddef>

namespace tidemark::http {

// Returns true if more bytes must be read before calling the parser. Beast fails an assertion when an empty chunked
// body ("0\r\n\r\n") arrives in parts. Every chunked body has at least five bytes, so waiting for five is safe.
template <class Parser>
bool waits_for_first_chunk(const Parser& parser, std::size_t body_bytes_so_far, std::size_t available) {
  constexpr std::size_t kShortestChunkedBody = 5;
  return parser.is_header_done() && parser.chunked() && body_bytes_so_far == 0 && available < kShortestChunkedBody;
}

}  // namespace tidemark::http
