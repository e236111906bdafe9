#include "http/client/connection.h"

#include <boost/asio/error.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/beast/core/error.hpp>
#include <optional>
#include <string>
#include <utility>

namespace tidemark::http {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
using asio::ip::tcp;
using boost::system::error_code;

bool passed(Deadline deadline) { return std::chrono::steady_clock::now() >= deadline; }

Error timeout_error() { return {Errc::kTimeout, "timeout"}; }

}  // namespace

struct Connection::Streams {
  explicit Streams(asio::any_io_executor executor_in) : executor(std::move(executor_in)) {}

  asio::any_io_executor executor;
  std::optional<Stream> stream;  // The socket is recreated for every connection attempt.
  bool closed = false;

  Error error_of(const error_code& ec) const {
    if (closed) return {Errc::kCancelled, "shutting down"};
    if (ec == beast::error::timeout) return timeout_error();
    if (ec.category() == asio::error::get_ssl_category()) return {Errc::kTls, "TLS: " + ec.message()};
    if (ec == asio::ssl::error::stream_truncated || ec == asio::error::eof) {
      return {Errc::kNetwork, "the server closed the connection"};
    }
    return {Errc::kNetwork, ec.message()};
  }
};

Connection::Connection(asio::any_io_executor executor, urls::Origin origin)
    : origin_(std::move(origin)), streams_(std::make_unique<Streams>(std::move(executor))) {}
Connection::~Connection() = default;

void Connection::close() {
  streams_->closed = true;
  if (streams_->stream) streams_->stream->close();
}

asio::awaitable<Result<void>> Connection::connect(Addresses addresses, TlsContext tls, Deadline deadline) {
  Error last{Errc::kNetwork, "the host name has no IP address"};
  bool connected = false;
  for (std::size_t i = 0; i < addresses.size() && !connected; ++i) {
    const auto now = std::chrono::steady_clock::now();
    const auto share = (deadline - now) / static_cast<std::int64_t>(addresses.size() - i);
    const auto tried = co_await connect_to(addresses[i], now + share);
    connected = tried.has_value();
    if (tried) break;
    last = tried.error();
    if (last.code() == Errc::kCancelled) break;
  }
  if (!connected) co_return last;
  if (!origin_.tls) co_return Result<void>{};
  co_return co_await handshake(std::move(tls), deadline);
}

asio::awaitable<Result<void>> Connection::connect_to(std::string address, Deadline deadline) {
  error_code ec;
  const auto ip = asio::ip::make_address(address, ec);
  const tcp::endpoint endpoint(ip, origin_.port);
  if (!ec && streams_->closed) ec = asio::error::operation_aborted;
  if (!ec) {
    auto& stream = streams_->stream.emplace(tcp::socket(streams_->executor));
    stream.expires_at(deadline);
    ec = co_await stream.connect(endpoint);
    // Disable Nagle's algorithm, which would only delay small requests.
    if (!ec) stream.socket().set_option(tcp::no_delay(true), ec);
  }
  if (!ec) co_return Result<void>{};
  const auto error = streams_->error_of(ec);
  if (error.code() == Errc::kTimeout)
    co_return Error{Errc::kTimeout, "connection to " + address + " timed out; check the address and firewall rules"};
  const char* fix = error.code() == Errc::kNetwork ? "; check the address and that the server is running" : "";
  co_return Error{error.code(), "cannot connect to " + address + ": " + error.text() + fix};
}

asio::awaitable<Result<void>> Connection::handshake(TlsContext tls, Deadline deadline) {
  auto& stream = *streams_->stream;
  auto* session = stream.enable_tls(*tls->context);
  if (auto set = expect_host(session, origin_.host, tls->options); !set) co_return set;
  stream.expires_at(deadline);
  const auto ec = co_await stream.handshake(Stream::Role::kClient);
  if (!ec) co_return Result<void>{};
  const auto error = streams_->error_of(ec);
  if (error.code() == Errc::kCancelled) co_return error;
  if (error.code() == Errc::kTimeout) co_return Error{Errc::kTimeout, "TLS handshake timed out"};
  co_return explain_handshake(session, origin_.host, tls->options, ec);
}

asio::awaitable<Result<void>> Connection::write(std::string_view bytes, Deadline deadline) {
  if (passed(deadline)) co_return timeout_error();
  streams_->stream->expires_at(deadline);
  const auto ec = co_await streams_->stream->write(bytes);
  if (ec) co_return streams_->error_of(ec);
  co_return Result<void>{};
}

asio::awaitable<Result<std::size_t>> Connection::read(Deadline deadline) {
  // Check the deadline explicitly, because the timer may never fire while data keeps arriving.
  if (passed(deadline)) co_return timeout_error();
  const auto buffered = buffer_.data().size();
  streams_->stream->expires_at(deadline);
  const auto ec = co_await streams_->stream->read(&buffer_);
  if (ec == asio::error::eof && !streams_->closed) co_return std::size_t{0};
  if (ec) co_return streams_->error_of(ec);
  co_return buffer_.data().size() - buffered;
}

}  // namespace tidemark::http
