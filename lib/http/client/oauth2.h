#pragma once
// The OAuth2 client credentials flow (RFC 6749, section 4.4), with the same key file, discovery and request as
// Pulsar's AuthenticationOAuth2 plugin.

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <string>

#include "base/reloadable.h"
#include "base/result.h"
#include "base/time.h"
#include "base/url.h"
#include "http/spawn.h"

namespace tidemark::http {

class Client;
class TlsFiles;

struct OAuth2Options {
  std::string key_file;  // JSON with client_id, client_secret and issuer_url. Read again when it changes.
  // The content of the key file, if client.conf holds it inline. `key_file` then only names the source in error
  // messages.
  std::string key;
  std::string issuer_url;  // Overrides the key's issuer_url.
  std::string audience;
  std::string scope;
  std::string ca_file;  // CAs to trust for the issuer in addition to the system trust store.
  std::optional<urls::Proxy> proxy = {};
  // The path of the issuer's RFC 8414 metadata. Empty selects OpenID Connect discovery.
  std::string metadata_path = {};
  // The client certificate for the issuer and its private key, as PEM files. Optional.
  std::string tls_cert_file = {};
  std::string tls_key_file = {};
  // If set, the certificate authenticates this client ID (RFC 8705), and `key_file` only names the source in errors.
  std::string tls_client_id = {};
};

// Obtains access tokens and caches them. Errors never contain the client secret or a token. I/O thread only.
class OAuth2Client {
 public:
  // `clock` must outlive the client.
  OAuth2Client(OAuth2Options options, const tidemark::Clock& clock);

  // Returns kConfig if the OAuth2 key or the client certificate is unreadable or incomplete. Sends no request.
  Result<void> check();

  // Returns a valid access token. A token is renewed after half of its lifetime, and is used until it expires if the
  // issuer is down. Concurrent calls share one request. Failures of the issuer are returned as kNetwork.
  boost::asio::awaitable<Result<std::string>> token();

  // Makes token() renew the access token early, at most twice per minute. Call it when a server rejects the token, as
  // happens after the issuer replaces its signing key.
  void invalidate();

  // Makes current and later token requests fail with kCancelled.
  void close();

 private:
  struct TokenRequest {
    urls::Url discovery;
    std::string form;  // The body of the token request. Contains the client secret.
  };

  static Result<TokenRequest> build_token_request(const OAuth2Options& options);
  boost::asio::awaitable<Result<void>> renew();
  Result<void> cache_token_from_response(const std::string& response, TimeMs requested_ms);

  OAuth2Options options_;
  const tidemark::Clock& clock_;
  Reloadable<TokenRequest> token_request_;
  std::shared_ptr<TlsFiles> issuer_tls_;
  std::string token_;
  Error last_error_;
  // Steady-clock times of the last renewal attempt, the next renewal and the token's expiry.
  TimeMs last_renewal_attempt_ms_ = 0;
  TimeMs next_renewal_ms_ = 0;
  TimeMs expires_ms_ = 0;
  std::weak_ptr<Client> client_;  // of the token renewal in progress; the renewing coroutine owns it
  async::Gate renewal_;           // closed while a coroutine renews the token
  bool closed_ = false;
};

}  // namespace tidemark::http
