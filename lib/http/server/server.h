#pragma once
// An HTTP/1.1 server. Each connection is a coroutine on the executor's thread. Not thread-safe.

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace tidemark::http {

class AccessPolicy;

struct ServerRequest {
  std::string method;
  std::string path;   // Percent-encoded path without the query.
  std::string query;  // Percent-encoded query without the '?'.
  bool accepts_gzip = false;
  // Values of the Host and Origin headers.
  std::string host;
  std::string origin;
  std::string fetch_site;         // Value of the Sec-Fetch-Site header.
  std::string authorization;      // Value of the Authorization header. Never log it.
  bool is_authenticated = false;  // True if the client's password or certificate has been verified.
};

struct ServerResponse {
  int status = 200;
  std::string content_type = "text/plain; charset=utf-8";
  std::shared_ptr<const std::string> body;  // Null means an empty body.
  std::string body_suffix;  // Sent after `body`, so that a large shared body need not be copied to extend it.
  // An optional callback that builds an expensive response on ServerLimits::workers. Its result replaces this response.
  // The client gets HTTP 503 instead if ServerLimits::queued_requests or unsent_bytes would be exceeded.
  std::function<ServerResponse()> make_response;
  // An optional coroutine that waits on the I/O thread for the response. Its result replaces this response.
  std::function<boost::asio::awaitable<ServerResponse>()> await_response;
  // An optional callback that streams a body of unknown length. It returns the next piece, or an empty string at the
  // end. It runs on ServerLimits::workers once the previous piece has been sent, and never for HEAD requests. An
  // exception is logged and closes the connection.
  std::function<std::string()> next_piece;
  // The version of the poll result that this response keeps in memory while it is sent; higher is newer, and 0 means
  // none. To limit memory, the server allows two versions at a time and aborts the responses with an older version.
  std::int64_t data_version = 0;
  bool gzip_body = false;  // True if the body is already gzip-compressed.
  std::vector<std::pair<std::string, std::string>> headers;

  bool allows_body() const { return status >= 200 && status != 204 && status != 304; }
  std::string_view payload() const { return body && allows_body() ? std::string_view(*body) : std::string_view(); }
};

// Returns a plain text response. Appends a line feed to `line`.
ServerResponse text_response(int status, const std::string& line);

// Returns the status line and header fields of `response`, including the terminating empty line.
std::string serialize_header(const ServerResponse& response, bool chunked);

struct ServerLimits {
  // Maximum number of open connections. At the limit, accepting a connection closes the one that has waited longest for
  // its client to send or receive data.
  std::size_t connections = 256;
  std::size_t queued_requests = 32;  // Maximum number of queued or running make_response callbacks.
  // Memory limit for results of make_response that are still being sent. Bodies of up to 64 KiB do not count, and a
  // response may exceed the limit if it is the only one.
  std::size_t unsent_bytes = std::size_t{16} << 20;
  // Maximum sizes of a request's headers and of its body.
  std::size_t head_bytes = std::size_t{16} << 10;
  std::size_t body_bytes = std::size_t{8} << 10;
  // The executor that builds responses with make_response and next_piece. The default is the I/O thread. Join the
  // executor's threads before destroying the io_context.
  boost::asio::any_io_executor workers = {};
  Duration idle{60'000};  // Timeout for receiving a complete request, and for sending each 64 KiB of a response.
  // Timeout for sending a whole streamed response, so that a slow client cannot keep the response in memory forever.
  Duration streaming{300'000};
};

// Handles a request on the I/O thread and must not block. An exception is logged and results in HTTP 500. The handler
// receives every method. For HEAD requests the server omits the body.
using Handler = std::function<ServerResponse(const ServerRequest&)>;

class Server {
 public:
  // Starts listening. Port 0 selects a free port. Returns kConfig if `address` is not an IP address, and kNetwork if
  // the socket cannot be bound.
  static Result<std::unique_ptr<Server>> listen(boost::asio::any_io_executor executor, std::string address,
                                                std::uint16_t port, Handler handler, ServerLimits limits = {});
  ~Server();  // Closes all sockets. The handler is not called afterwards.

  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  std::uint16_t port() const;
  std::size_t connections() const;

  // Sets the TLS settings and users. Call it directly after listen(), and again when they change. Connections that were
  // accepted under another policy are closed after their current request.
  void set_policy(std::shared_ptr<AccessPolicy> policy);

  // Stops accepting connections and closes idle ones. Requests in progress are completed.
  void stop();

  // Call after stop(). Waits for all connections to end, and closes those still open after `deadline`.
  boost::asio::awaitable<void> wait_until_drained(Duration deadline);

 private:
  struct State;
  explicit Server(std::shared_ptr<State> state);
  std::shared_ptr<State> state_;
};

}  // namespace tidemark::http
