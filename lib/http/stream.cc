// Timeouts use beast::tcp_stream, which closes the socket at the deadline. Asio's `operation || timer` is unsuitable
// because it waits for both operations to finish.

#include "http/stream.h"

#include <boost/asio/buffer.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <optional>
#include <utility>

namespace tidemark::http {

namespace asio = boost::asio;
using boost::system::error_code;

struct Stream::SocketAndBuffer {
  SocketAndBuffer(asio::ip::tcp::socket socket, std::size_t buffer_bytes)
      : tcp(std::move(socket)), buffer(buffer_bytes) {}

  boost::beast::tcp_stream tcp;
  std::optional<asio::ssl::stream<boost::beast::tcp_stream&>> tls;
  boost::beast::flat_buffer buffer;
};

Stream::Stream(asio::ip::tcp::socket socket, std::size_t buffer_bytes)
    : impl_(std::make_unique<SocketAndBuffer>(std::move(socket), buffer_bytes)) {}
Stream::~Stream() = default;

void Stream::expires_at(std::chrono::steady_clock::time_point deadline) { impl_->tcp.expires_at(deadline); }
asio::ip::tcp::socket& Stream::socket() { return impl_->tcp.socket(); }
void Stream::close() { impl_->tcp.close(); }

ssl_st* Stream::enable_tls(asio::ssl::context& context) {
  return impl_->tls.emplace(impl_->tcp, context).native_handle();
}

void Stream::disable_tls() { impl_->tls.reset(); }

Stream::Operation Stream::connect(asio::ip::tcp::endpoint endpoint) {
  error_code ec;
  co_await impl_->tcp.async_connect(endpoint, asio::redirect_error(asio::use_awaitable, ec));
  co_return ec;
}

Stream::Operation Stream::handshake(Role role) {
  error_code ec;
  const auto side = role == Role::kServer ? asio::ssl::stream_base::server : asio::ssl::stream_base::client;
  co_await impl_->tls->async_handshake(side, asio::redirect_error(asio::use_awaitable, ec));
  co_return ec;
}

std::string_view Stream::buffered() const {
  return {static_cast<const char*>(impl_->buffer.data().data()), impl_->buffer.size()};
}

bool Stream::is_buffer_full() const { return impl_->buffer.size() == impl_->buffer.max_size(); }

void Stream::consume(std::size_t bytes) { impl_->buffer.consume(bytes); }

Stream::Operation Stream::read() {
  error_code ec;
  std::size_t got = 0;
  auto& buffer = impl_->buffer;
  // Read into all free space of the buffer. Beast's own read functions start with 512 bytes per read, which is three
  // times slower for large responses.
  const auto space = buffer.prepare(buffer.max_size() - buffer.size());
  if (impl_->tls) {
    got = co_await impl_->tls->async_read_some(space, asio::redirect_error(asio::use_awaitable, ec));
  } else {
    got = co_await impl_->tcp.async_read_some(space, asio::redirect_error(asio::use_awaitable, ec));
  }
  buffer.commit(got);
  co_return ec;
}

Stream::Operation Stream::write(std::string_view bytes) {
  error_code ec;
  auto rest = asio::buffer(bytes.data(), bytes.size());
  while (!ec && rest.size() > 0) {
    std::size_t sent = 0;
    if (impl_->tls) {
      sent = co_await impl_->tls->async_write_some(rest, asio::redirect_error(asio::use_awaitable, ec));
    } else {
      sent = co_await impl_->tcp.async_write_some(rest, asio::redirect_error(asio::use_awaitable, ec));
    }
    rest += sent;
  }
  co_return ec;
}

}  // namespace tidemark::http
