#pragma once
// Network-level fault injection for tests of HTTP clients.

#include <fmt/format.h>

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <cstddef>
#include <optional>

#include "base/time.h"
#include "http/server/server.h"
#include "http/spawn.h"
#include "sim/http_server.h"

namespace tidemark::test {

struct HttpFaults {
  std::size_t chunk_bytes = 0;           // Chunk size for chunked transfer encoding. 0 sends Content-Length instead.
  std::optional<std::size_t> cut_after;  // Closes the connection after this many body bytes.
  Duration delay{0};                     // Time to wait before sending the response.
  bool hang = false;                     // Keeps the connection open without ever responding.
};

// Returns the body as it is sent on the wire. A truncated chunked body never has the final empty chunk.
inline std::string encode_body(std::string_view body, const HttpFaults& faults) {
  const auto sent = body.substr(0, faults.cut_after.value_or(body.size()));
  if (faults.chunk_bytes == 0) return std::string(sent);
  std::string encoded;
  for (std::size_t offset = 0; offset < sent.size(); offset += faults.chunk_bytes) {
    const auto size = body.substr(offset, faults.chunk_bytes).size();
    encoded += fmt::format("{:x}\r\n{}{}", size, sent.substr(offset, size), offset + size <= sent.size() ? "\r\n" : "");
  }
  return faults.cut_after ? encoded : encoded + "0\r\n\r\n";
}

// Sends a response with the given faults and without a Date header. Return it from a sim::HttpServer::Handler.
inline boost::asio::awaitable<bool> send_with_faults(sim::HttpServer::Socket* socket, http::ServerResponse response,
                                                     HttpFaults faults) {
  namespace asio = boost::asio;
  if (faults.hang) co_return true;
  // Sleep in short steps so that a long delay ends soon after the server closes the socket.
  constexpr Duration kStep{50};
  for (auto left = faults.delay; left.count() > 0 && socket->is_open(); left -= kStep) {
    co_await async::sleep_for(std::min(left, kStep));
  }
  if (faults.cut_after > response.payload().size()) faults.cut_after.reset();
  auto bytes = encode_body(response.payload(), faults);
  bytes.insert(0, http::serialize_header(response, faults.chunk_bytes > 0));
  boost::system::error_code ec;
  co_await asio::async_write(*socket, asio::buffer(bytes), asio::redirect_error(asio::use_awaitable, ec));
  co_return !ec && !faults.cut_after;
}

}  // namespace tidemark::test
