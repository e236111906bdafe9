#pragma once
// Builds the Authorization header from a token, a password or an OAuth2 client. Errors never include a secret. Copies
// share their state. I/O thread only.

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>

#include "base/result.h"
#include "http/client/jwt.h"

namespace tidemark::http {

struct OAuth2Options;

// Describes credentials for error messages. Contains no secret.
struct Identity {
  enum class Kind : std::uint8_t { kNone, kToken, kBasic, kOAuth2 };

  Kind kind = Kind::kNone;
  std::string source;  // The file or environment variable that holds the secret.
  JwtClaims claims;    // Claims of the last token used. For basic authentication, `subject` is the user name.
};

class Credentials {
 public:
  Credentials();  // Creates empty credentials, which send no Authorization header.

  // These functions read the token or password from a file. The file is reloaded when it changes; a pipe is read
  // once. An invalid file leaves the previous secret in use, but a deleted one does not. Surrounding whitespace is
  // removed from a token, and trailing whitespace from a password.
  static Credentials token_file(const std::filesystem::path& path);
  static Credentials basic(std::string user, const std::filesystem::path& password_file);
  // Creates credentials that are never reloaded. `secret` is the password of `user`, or a token if `user` is empty.
  // `source` is the file or environment variable to name in error messages.
  static Credentials fixed(std::string user, std::string secret, std::string source);
  static Credentials oauth2(OAuth2Options options);

  // Describes these credentials for error messages, without the secret.
  Identity identity() const;

  // Returns kConfig if the secret is unreadable, empty or contains control characters. Sends no request.
  Result<void> check();

  // Returns "Bearer ...", "Basic ..." or an empty string. Call it before each request. Fails like check(), and with
  // kNetwork if the OAuth2 issuer provides no token. This object must outlive the call.
  boost::asio::awaitable<Result<std::string>> authorization();

  // Reports that a server did not accept the credentials, so that an OAuth2 token is renewed early.
  void invalidate();
  // Cancels requests to the OAuth2 issuer.
  void close();

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace tidemark::http
