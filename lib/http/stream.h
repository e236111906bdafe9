#pragma once
// A TCP or TLS stream with a deadline. The client and the server share it, so that the slow Asio and Beast stream
// templates are compiled only once.

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <memory>
#include <string_view>

struct ssl_st;  // OpenSSL's SSL type.
namespace boost::asio::ssl {
class context;  // NOLINT(readability-identifier-naming): declared by Asio
}

namespace tidemark::http {

// A TCP connection with optional TLS and a read buffer. Run one operation at a time, on the I/O thread. The Stream and
// an operation's arguments must outlive the operation.
class Stream {
 public:
  using Operation = boost::asio::awaitable<boost::system::error_code>;
  enum class Role { kClient, kServer };

  // `buffer_bytes` is the size of the read buffer, which the first read() allocates.
  Stream(boost::asio::ip::tcp::socket socket, std::size_t buffer_bytes);
  ~Stream();

  // Sets the deadline for subsequent operations. An operation that misses it closes the socket and fails with
  // beast::error::timeout.
  void expires_at(std::chrono::steady_clock::time_point deadline);
  void expires_after(std::chrono::milliseconds timeout) { expires_at(std::chrono::steady_clock::now() + timeout); }

  // Makes read() and write() use TLS. Returns the session, which the Stream owns. Call handshake() next.
  ssl_st* enable_tls(boost::asio::ssl::context& context);
  void disable_tls();

  Operation connect(boost::asio::ip::tcp::endpoint endpoint);
  Operation handshake(Role role);
  Operation read();                         // Appends the next available bytes to buffered().
  Operation write(std::string_view bytes);  // Writes all bytes.

  std::string_view buffered() const;  // The bytes that have been read but not consumed. read() invalidates the view.
  bool is_buffer_full() const;
  // Removes the first `bytes` bytes from buffered().
  void consume(std::size_t bytes);

  boost::asio::ip::tcp::socket& socket();
  void close();  // Also cancels the operation in progress.

 private:
  struct SocketAndBuffer;
  std::unique_ptr<SocketAndBuffer> impl_;
};

}  // namespace tidemark::http
