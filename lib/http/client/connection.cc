#include "http/client/connection.h"

#include <boost/asio/error.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/beast/core/error.hpp>
#include <string>
#include <utility>

#include "http/client/tunnel.h"

namespace tidemark::http {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
using asio::ip::tcp;
using boost::system::error_code;

constexpr std::size_t kReadBufferBytes = std::size_t{128} * 1024;

bool is_past_deadline(Deadline deadline) { return std::chrono::steady_clock::now() >= deadline; }

Error timeout_error() { return {Errc::kTimeout, "timeout"}; }

}  // namespace

Error Connection::to_connection_error(const error_code& ec) const {
  if (closed_) return {Errc::kCancelled, "shutting down"};
  if (ec == beast::error::timeout) return timeout_error();
  if (ec.category() == asio::error::get_ssl_category()) return {Errc::kTls, "TLS: " + ec.message()};
  if (ec == asio::ssl::error::stream_truncated || ec == asio::error::eof) {
    return {Errc::kNetwork, "the server closed the connection"};
  }
  return {Errc::kNetwork, ec.message()};
}

void Connection::close() {
  closed_ = true;
  if (stream_) stream_->close();
}

asio::awaitable<Result<void>> Connection::connect(Addresses addresses, std::optional<urls::Proxy> proxy, TlsContext tls,
                                                  Deadline deadline) {
  const auto port = proxy ? proxy->server.port : origin_.port;
  Error last{Errc::kNetwork, "the host name has no IP address"};
  for (std::size_t i = 0; i < addresses.size() && last.code() != Errc::kCancelled; ++i) {
    const auto now = std::chrono::steady_clock::now();
    const auto share = (deadline - now) / static_cast<std::int64_t>(addresses.size() - i);
    auto tried = co_await connect_to(addresses[i], port, now + share);
    if (tried && proxy) {
      const auto opened = co_await open_tunnel(this, *proxy, deadline);
      if (!opened) co_return opened.error().at("proxy " + proxy->url());
    }
    if (tried && origin_.tls) co_return co_await handshake(std::move(tls), deadline);
    if (tried) co_return tried;
    last = tried.error();
  }
  if (proxy) co_return last.at("proxy " + proxy->url());
  co_return last;
}

asio::awaitable<Result<void>> Connection::connect_to(std::string address, std::uint16_t port, Deadline deadline) {
  error_code ec;
  const auto ip = asio::ip::make_address(address, ec);
  const tcp::endpoint endpoint(ip, port);
  if (!ec && closed_) ec = asio::error::operation_aborted;
  if (!ec) {
    auto& stream = stream_.emplace(tcp::socket(executor_), kReadBufferBytes);
    stream.expires_at(deadline);
    ec = co_await stream.connect(endpoint);
    // Disable Nagle's algorithm, which would only delay small requests.
    if (!ec) stream.socket().set_option(tcp::no_delay(true), ec);
  }
  was_refused_ = ec == asio::error::connection_refused;
  if (!ec) co_return Result<void>{};
  const auto error = to_connection_error(ec);
  if (error.code() == Errc::kTimeout)
    co_return Error{Errc::kTimeout, "connection to " + address + " timed out; check the address and firewall rules"};
  const char* fix = error.code() == Errc::kNetwork ? "; check the address and that the server is running" : "";
  co_return Error{error.code(), "cannot connect to " + address + ": " + error.text() + fix};
}

asio::awaitable<Result<void>> Connection::handshake(TlsContext tls, Deadline deadline) {
  auto& stream = *stream_;
  auto* session = stream.enable_tls(*tls->context);
  if (auto set = set_expected_host(session, origin_.host, tls->options); !set) co_return set;
  stream.expires_at(deadline);
  const auto ec = co_await stream.handshake(Stream::Role::kClient);
  if (!ec) co_return Result<void>{};
  const auto error = to_connection_error(ec);
  if (error.code() == Errc::kCancelled) co_return error;
  if (error.code() == Errc::kTimeout) co_return Error{Errc::kTimeout, "TLS handshake timed out"};
  co_return explain_handshake(session, origin_.host, tls->options, ec);
}

asio::awaitable<Result<void>> Connection::write(std::string_view bytes, Deadline deadline) {
  if (is_past_deadline(deadline)) co_return timeout_error();
  stream_->expires_at(deadline);
  const auto ec = co_await stream_->write(bytes);
  if (ec) co_return to_connection_error(ec);
  co_return Result<void>{};
}

asio::awaitable<Result<std::size_t>> Connection::read(Deadline deadline) {
  // Check the deadline explicitly, because the timer may never fire while data keeps arriving.
  if (is_past_deadline(deadline)) co_return timeout_error();
  const auto buffered = stream_->buffered().size();
  stream_->expires_at(deadline);
  const auto ec = co_await stream_->read();
  if (ec == asio::error::eof && !closed_) co_return std::size_t{0};
  if (ec) co_return to_connection_error(ec);
  co_return stream_->buffered().size() - buffered;
}

}  // namespace tidemark::http
