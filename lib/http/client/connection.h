#pragma once
// An outgoing TCP or TLS connection with a deadline on every operation. Call close() to cancel an operation.

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string_view>

#include "base/result.h"
#include "base/url.h"
#include "http/client/resolver.h"
#include "http/client/tls.h"
#include "http/stream.h"

namespace tidemark::http {

using Deadline = std::chrono::steady_clock::time_point;

// Operations fail with kNetwork, kTls, kTimeout or kCancelled. Run one at a time on the I/O thread. The Connection and
// any string_view argument must outlive the operation.
class Connection {
 public:
  Connection(boost::asio::any_io_executor executor, urls::Origin origin)
      : executor_(std::move(executor)), origin_(std::move(origin)) {}

  // Connects to the first of `addresses` that responds, dividing the remaining time equally among the untried ones. If
  // `proxy` is set, `addresses` belong to the proxy, and any TLS handshake with the server runs inside the tunnel.
  boost::asio::awaitable<Result<void>> connect(Addresses addresses, std::optional<urls::Proxy> proxy, TlsContext tls,
                                               Deadline deadline);
  boost::asio::awaitable<Result<void>> write(std::string_view bytes, Deadline deadline);
  // Reads the next available bytes into stream().buffered() and returns their number. Returns 0 if the server closed
  // the connection cleanly.
  boost::asio::awaitable<Result<std::size_t>> read(Deadline deadline);

  const urls::Origin& origin() const { return origin_; }
  std::chrono::steady_clock::time_point created_at() const { return created_at_; }
  Stream& stream() { return *stream_; }  // Call only after connect() has succeeded.
  void close();
  // True if the last address that connect() tried has refused the connection.
  bool was_refused() const { return was_refused_; }

 private:
  Error to_connection_error(const boost::system::error_code& ec) const;

  boost::asio::awaitable<Result<void>> connect_to(std::string address, std::uint16_t port, Deadline deadline);
  boost::asio::awaitable<Result<void>> handshake(TlsContext tls, Deadline deadline);

  boost::asio::any_io_executor executor_;
  urls::Origin origin_;
  std::chrono::steady_clock::time_point created_at_ = std::chrono::steady_clock::now();
  std::optional<Stream> stream_;  // The socket is recreated for every connection attempt.
  bool closed_ = false;
  bool was_refused_ = false;
};

}  // namespace tidemark::http
