#pragma once
// The handshakes that turn a connection to a proxy into a connection to a server: HTTP CONNECT (RFC 9110, section
// 9.3.6) and SOCKS5 (RFC 1928 and RFC 1929). The proxy resolves the server's name.

#include <boost/asio/awaitable.hpp>

#include "base/result.h"
#include "base/url.h"
#include "http/client/connection.h"

namespace tidemark::http {

// Opens a tunnel to the server connection->origin(). `connection` must already be connected to `proxy`, and must
// outlive the call. Fails with kNetwork, kTimeout or kCancelled. Errors never quote the proxy's response, which could
// echo the credentials. I/O thread only.
boost::asio::awaitable<Result<void>> open_tunnel(Connection* connection, urls::Proxy proxy, Deadline deadline);

}  // namespace tidemark::http
