#pragma once
// TLS setup and error messages for the HTTP client.

#include <boost/system/error_code.hpp>
#include <memory>
#include <string>

#include "base/reloadable.h"
#include "base/result.h"
#include "http/client/client.h"
#include "http/stream.h"

namespace tidemark::http {

// An OpenSSL context and the options from which it was created.
struct ClientTls {
  std::shared_ptr<boost::asio::ssl::context> context;
  TlsOptions options;
};
using TlsContext = std::shared_ptr<const ClientTls>;

// The CAs, the client certificate and the key of a client. They are read again when one of the files changes. Not
// thread-safe.
class TlsFiles {
 public:
  explicit TlsFiles(const TlsOptions& options);

  // Returns a context for TLS 1.2 or later. Returns kConfig if a certificate or key file has never been usable.
  Result<TlsContext> context() { return context_.get(); }

 private:
  Reloadable<TlsContext> context_;
};

// Sets the host name for SNI and certificate verification. Call before the handshake.
Result<void> set_expected_host(ssl_st* session, const std::string& host, const TlsOptions& options);

// Returns a kTls error that explains a failed handshake and suggests a fix.
Error explain_handshake(ssl_st* session, const std::string& host, const TlsOptions& options,
                        const boost::system::error_code& ec);

}  // namespace tidemark::http
