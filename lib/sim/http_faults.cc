#include "sim/http_faults.h"

#include <fmt/format.h>

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include "async/spawn.h"

namespace tidemark::sim {
namespace {

namespace asio = boost::asio;

// Returns the body as it is sent on the wire. A truncated chunked body never has the final empty chunk.
std::string encode_body(std::string_view body, const HttpFaults& faults) {
  const auto sent = body.substr(0, faults.cut_after.value_or(body.size()));
  if (faults.chunk_bytes == 0) return std::string(sent);
  std::string encoded;
  for (std::size_t offset = 0; offset < sent.size(); offset += faults.chunk_bytes) {
    const auto size = body.substr(offset, faults.chunk_bytes).size();
    encoded += fmt::format("{:x}\r\n{}{}", size, sent.substr(offset, size), offset + size <= sent.size() ? "\r\n" : "");
  }
  return faults.cut_after ? encoded : encoded + "0\r\n\r\n";
}

asio::awaitable<bool> send_with_faults(asio::ip::tcp::socket* socket, http::ServerResponse response,
                                       HttpFaults faults) {
  boost::system::error_code ec;
  // Sleep in short steps so that a long delay ends soon after the server closes the socket.
  constexpr Duration kStep{50};
  for (auto left = faults.delay; left.count() > 0 && socket->is_open(); left -= kStep) {
    co_await async::sleep_for(std::min(left, kStep));
  }
  char ignored = 0;
  while (faults.hang && !ec) {
    co_await socket->async_read_some(asio::buffer(&ignored, 1), asio::redirect_error(asio::use_awaitable, ec));
  }
  if (ec) co_return false;
  if (faults.cut_after > response.payload().size()) faults.cut_after.reset();
  const auto bytes = http::serialize_header(response, faults.chunk_bytes > 0) + encode_body(response.payload(), faults);
  co_await asio::async_write(*socket, asio::buffer(bytes), asio::redirect_error(asio::use_awaitable, ec));
  co_return !ec && !faults.cut_after;
}

}  // namespace

http::ServerResponse with_faults(const http::ServerResponse& response, const HttpFaults& faults) {
  auto result = response;
  result.custom_writer = [response, faults](auto& socket) { return send_with_faults(&socket, response, faults); };
  return result;
}

}  // namespace tidemark::sim
