#pragma once
// Workaround for a bug in the HTTP parser of Boost.Beast 1.81.

#include <cstddef>
#include <string_view>

namespace tidemark::http {

// Returns true if more bytes must be read before calling the parser. Beast fails an assertion when an empty chunked
// body ("0\r\n\r\n") arrives in parts. Every chunked body has at least five bytes, so waiting for five is safe.
// Later Beast versions consume that body line by line, so wait only while the leading '0' is still unparsed.
template <class Parser>
bool must_wait_for_first_chunk(const Parser& parser, std::size_t body_bytes_so_far, std::string_view unparsed) {
  constexpr std::size_t kShortestChunkedBody = 5;
  return parser.is_header_done() && parser.chunked() && body_bytes_so_far == 0 && unparsed.starts_with('0') &&
         unparsed.size() < kShortestChunkedBody;
}

}  // namespace tidemark::http
