#include "http/client/tunnel.h"

#include <fmt/format.h>

#include <array>
#include <boost/asio/ip/address.hpp>
#include <string>
#include <string_view>
#include <utility>

#include "base/syntax.h"
#include "base/text/base64.h"

namespace tidemark::http {
namespace {

namespace asio = boost::asio;

namespace socks {

// Byte values of the SOCKS5 protocol (RFC 1928) and of its password authentication (RFC 1929).
constexpr char kVersion = 5;
constexpr char kPasswordAuthVersion = 1;
constexpr char kAuthMethodNone = 0;
constexpr char kAuthMethodPassword = 2;
constexpr char kCommandConnect = 1;
constexpr char kAddressTypeIpv4 = 1;
constexpr char kAddressTypeHostName = 3;
constexpr char kAddressTypeIpv6 = 4;
constexpr char kReplySuccess = 0;

std::string with_length_prefix(const std::string& text) { return static_cast<char>(text.size()) + text; }

std::string encode_address(const std::string& host) {
  const auto as_text = [](const auto& bytes) { return std::string(bytes.begin(), bytes.end()); };
  boost::system::error_code not_an_ip;
  const auto ip = asio::ip::make_address(host, not_an_ip);
  if (not_an_ip) return kAddressTypeHostName + with_length_prefix(host);
  return ip.is_v4() ? kAddressTypeIpv4 + as_text(ip.to_v4().to_bytes())
                    : kAddressTypeIpv6 + as_text(ip.to_v6().to_bytes());
}

// Builds the first SOCKS5 message, which lists the client's authentication methods.
std::string greeting(const urls::Proxy& proxy) {
  return proxy.has_credentials() ? std::string{kVersion, 2, kAuthMethodNone, kAuthMethodPassword}
                                 : std::string{kVersion, 1, kAuthMethodNone};
}

std::string connect_request(const urls::Origin& origin) {
  return std::string{kVersion, kCommandConnect, 0} + encode_address(origin.host) +
         std::string{static_cast<char>(origin.port / 256), static_cast<char>(origin.port % 256)};
}

const char* describe_reply_code(unsigned char reply) {
  constexpr std::array kReasons{"success",
                                "general failure",
                                "not allowed by its rules",
                                "network unreachable",
                                "host unreachable",
                                "connection refused",
                                "timeout",
                                "command not supported",
                                "address type not supported"};
  return reply < kReasons.size() ? kReasons.at(reply) : "unknown error";
}

}  // namespace socks

Error login_error() { return {Errc::kNetwork, "authentication failed; check the user name and password in proxy_url"}; }

Error protocol_error() { return {Errc::kNetwork, "unexpected response; check the scheme and port in proxy_url"}; }

// Performs the HTTP CONNECT or SOCKS5 handshake with a proxy. The object must outlive the coroutine that run() returns.
class TunnelHandshake {
 public:
  TunnelHandshake(Connection& connection, urls::Proxy proxy, Deadline deadline)
      : connection_(connection), proxy_(std::move(proxy)), deadline_(deadline) {}

  asio::awaitable<Result<void>> run() {
    switch (proxy_.protocol) {
      case urls::Proxy::Protocol::kHttp:
        return http_connect();
      case urls::Proxy::Protocol::kSocks5:
        break;
    }
    return socks_connect();
  }

 private:
  Error tunnel_refused_error(std::string_view reason) const {
    return {Errc::kNetwork,
            fmt::format("no tunnel to {} ({}); check that the proxy can reach and allows this host and port",
                        connection_.origin().authority(), reason)};
  }

  // Reads from the proxy until at least `bytes` are buffered. A closed connection counts as a refused tunnel, because
  // that is how `ssh -D` reports an unreachable server.
  asio::awaitable<Result<void>> read_at_least(std::size_t bytes) {
    while (connection_.stream().buffered().size() < bytes) {
      const auto got = co_await connection_.read(deadline_);
      if (!got) co_return Error(got.error().code(), tunnel_refused_error(got.error().text()).text());
      if (*got == 0) co_return tunnel_refused_error("connection closed");
    }
    co_return Result<void>{};
  }

  // Sends `request`, which may be empty, to the proxy and reads exactly `bytes` bytes of its response.
  asio::awaitable<Result<std::string>> send_and_receive(std::string request, std::size_t bytes) {
    auto done = co_await connection_.write(request, deadline_);
    if (done) done = co_await read_at_least(bytes);
    if (!done) co_return done.error();
    std::string response(connection_.stream().buffered().substr(0, bytes));
    connection_.stream().consume(bytes);
    co_return response;
  }

  asio::awaitable<Result<void>> http_connect() {
    constexpr std::string_view kEndOfHead = "\r\n\r\n";
    static const Syntax status_line(R"(HTTP/1\.[01] (\d{3}))");
    auto request =
        fmt::format("CONNECT {0} HTTP/1.1\r\nHost: {0}\r\nUser-Agent: tidemark\r\n", connection_.origin().authority());
    if (proxy_.has_credentials())
      request += "Proxy-Authorization: Basic " + formats::encode_base64(proxy_.user + ":" + proxy_.password) + "\r\n";
    const auto start = co_await send_and_receive(request + "\r\n", std::string_view("HTTP/1.1 200").size());
    if (!start) co_return start.error();
    const auto status = status_line.capture(*start);
    if (status.empty()) co_return protocol_error();
    if (status == "401" || status == "407") co_return login_error();
    if (!status.starts_with('2')) co_return tunnel_refused_error(fmt::format("HTTP {} for CONNECT", status));
    auto& stream = connection_.stream();
    while (stream.buffered().find(kEndOfHead) == std::string_view::npos) {
      if (stream.is_buffer_full()) co_return protocol_error();
      auto more = co_await read_at_least(stream.buffered().size() + 1);
      if (!more) co_return more;
    }
    stream.consume(stream.buffered().find(kEndOfHead) + kEndOfHead.size());
    co_return Result<void>{};
  }

  asio::awaitable<Result<void>> socks_login() {
    const auto method = co_await send_and_receive(socks::greeting(proxy_), 2);
    if (!method) co_return Error(method.error().code(), "no SOCKS5 response; check the scheme and port in proxy_url");
    if (method->front() != socks::kVersion) co_return protocol_error();
    if (method->back() == socks::kAuthMethodNone) co_return Result<void>{};
    if (method->back() != socks::kAuthMethodPassword) co_return login_error();
    const auto login = socks::kPasswordAuthVersion + socks::with_length_prefix(proxy_.user) +
                       socks::with_length_prefix(proxy_.password);
    const auto status = co_await send_and_receive(login, 2);
    if (!status) co_return status.error();
    if (status->back() != socks::kReplySuccess) co_return login_error();
    co_return Result<void>{};
  }

  asio::awaitable<Result<void>> socks_connect() {
    constexpr std::size_t kPortBytes = 2;
    auto logged_in = co_await socks_login();
    if (!logged_in) co_return logged_in;
    // Read the start of the reply: the version, the status, a reserved byte, the address type and the first address
    // byte.
    const auto reply = co_await send_and_receive(socks::connect_request(connection_.origin()), 5);
    if (!reply) co_return reply.error();
    if (reply->at(1) != socks::kReplySuccess)
      co_return tunnel_refused_error(socks::describe_reply_code(static_cast<unsigned char>(reply->at(1))));
    std::size_t rest_of_address = 0;
    switch (reply->at(3)) {
      case socks::kAddressTypeIpv4:
        rest_of_address = 3;
        break;
      case socks::kAddressTypeIpv6:
        rest_of_address = 15;
        break;
      case socks::kAddressTypeHostName:
        rest_of_address = static_cast<unsigned char>(reply->at(4));
        break;
      default:
        co_return protocol_error();
    }
    const auto rest = co_await send_and_receive(std::string(), rest_of_address + kPortBytes);
    if (!rest) co_return rest.error();
    co_return Result<void>{};
  }

  Connection& connection_;
  urls::Proxy proxy_;
  Deadline deadline_;
};

}  // namespace

asio::awaitable<Result<void>> open_tunnel(Connection* connection, urls::Proxy proxy, Deadline deadline) {
  TunnelHandshake handshake(*connection, std::move(proxy), deadline);
  auto opened = co_await handshake.run();
  // Reject extra bytes after the proxy's reply. They cannot be from the server, which waits for the client to send
  // first. If they stayed in the buffer, they would be mistaken for the server's response and bypass TLS.
  if (opened && !connection->stream().buffered().empty()) co_return protocol_error();
  co_return opened;
}

}  // namespace tidemark::http
