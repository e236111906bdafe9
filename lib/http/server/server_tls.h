#pragma once
// TLS setup for the HTTP server.

#include <memory>

#include "base/result.h"
#include "http/server/web_config.h"
#include "http/stream.h"

namespace tidemark::http {

// Creates the server's TLS context. Returns kConfig, naming the setting, if a certificate, private key, cipher suite or
// curve is invalid.
Result<std::shared_ptr<boost::asio::ssl::context>> make_server_context(const ServerTlsConfig& config);

// True if client_allowed_sans is empty or lists a name in the client's certificate. Call after the handshake.
bool is_client_allowed(ssl_st* session, const ServerTlsConfig& config);

// True if a handshake failed because the client sent a plain HTTP request.
bool is_plain_http(const boost::system::error_code& handshake_error);

}  // namespace tidemark::http
