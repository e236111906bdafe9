#include "http/client/echo_guard.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <functional>
#include <memory>
#include <utility>

#include "base/text/base64.h"

namespace tidemark::http {
namespace {

constexpr std::size_t kMinSecretLength = 8;

// Extracts the secret from an Authorization value. Drops base64 padding, which a server may echo in escaped form.
std::string_view extract_secret(std::string_view authorization) {
  auto secret = authorization.substr(std::min(authorization.find(' '), authorization.size() - 1) + 1);
  secret = secret.substr(0, secret.find_last_not_of('=') + 1);
  return secret.size() < kMinSecretLength ? std::string_view{} : secret;
}

class CredentialEchoGuard {
 public:
  CredentialEchoGuard(std::string_view secret, BodySink sink)
      : secret_(secret), searcher_(secret_.begin(), secret_.end()), sink_(std::move(sink)) {}
  CredentialEchoGuard(const CredentialEchoGuard&) =
      delete;  // Not copyable, because searcher_ holds iterators into secret_.
  CredentialEchoGuard& operator=(const CredentialEchoGuard&) = delete;

  Result<void> feed(std::string_view bytes) {
    const auto overlap = secret_.size() - 1;
    boundary_.append(bytes.substr(0, overlap));
    if (found(boundary_) || found(bytes)) {
      return Error{
          Errc::kMalformed,
          "response discarded because it contains the request's credentials; check for a proxy that echoes headers"};
    }
    if (bytes.size() >= overlap) {
      boundary_ = bytes.substr(bytes.size() - overlap);
    } else {
      boundary_.erase(0, boundary_.size() - std::min(boundary_.size(), overlap));
    }
    return sink_(bytes);
  }

 private:
  bool found(std::string_view text) const { return std::search(text.begin(), text.end(), searcher_) != text.end(); }

  std::string secret_;
  std::boyer_moore_horspool_searcher<std::string::const_iterator> searcher_;
  BodySink sink_;
  std::string boundary_;  // Bytes around the last chunk boundary, to find a secret that spans two chunks.
};

}  // namespace

BodySink with_echo_guard(std::string_view authorization, BodySink sink) {
  const auto secret = extract_secret(authorization);
  if (secret.empty()) return sink;
  auto guard = std::make_shared<CredentialEchoGuard>(secret, std::move(sink));
  return [guard](std::string_view bytes) { return guard->feed(bytes); };
}

void mask_secret(std::string_view authorization, std::string& text) {
  const auto secret = extract_secret(authorization);
  if (secret.empty()) return;
  boost::replace_all(text, secret, std::string(secret.size(), '*'));
}

bool contains_secret(std::string_view authorization, std::string_view text) {
  const auto secret = extract_secret(authorization);
  return !secret.empty() && text.find(secret) != std::string_view::npos;
}

bool contains_password(std::string_view authorization, std::string_view text) {
  if (!authorization.starts_with("Basic ")) return false;
  const auto login = formats::decode_base64(authorization.substr(6)).value_or("");
  const auto password = login.substr(login.find(':') + 1);
  return password.size() >= kMinSecretLength && text.find(password) != std::string_view::npos;
}

}  // namespace tidemark::http
