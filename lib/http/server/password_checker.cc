#include "http/server/password_checker.h"

#include <crypt.h>
#include <openssl/crypto.h>
#include <openssl/sha.h>
#include <strings.h>

#include <algorithm>
#include <memory>

#include "base/syntax.h"
#include "base/text/base64.h"

namespace tidemark::http {
namespace {

std::string sha256(std::string_view text) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  const auto* done = SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(),
                            reinterpret_cast<unsigned char*>(digest.data()));
  return done != nullptr ? digest : std::string();
}

// Compares two hashes in constant time. An empty hash means that hashing failed, and never matches.
bool same_hash(std::string_view a, std::string_view b) {
  return !a.empty() && a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace

bool is_bcrypt_hash(std::string_view text) {
  // The format is "$2y$", a cost from 04 to 31, "$", and 53 characters of salt and hash.
  static const Syntax bcrypt(R"(\$2[aby]\$(0[4-9]|[12]\d|3[01])\$[[:alnum:]./]{53})");
  return bcrypt.matches(text);
}

bool PasswordChecker::is_cached(std::string_view authorization) const {
  const auto digest = sha256(authorization);
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(accepted_, [&](const auto& entry) { return same_hash(entry.second, digest); });
}

bool PasswordChecker::verify(std::string_view authorization) {
  if (is_cached(authorization)) return true;
  constexpr std::string_view kScheme = "Basic ";
  if (strcasecmp(std::string(authorization.substr(0, kScheme.size())).c_str(), "Basic ") != 0) return false;
  const auto login = formats::decode_base64(authorization.substr(kScheme.size())).value_or("");
  const auto colon = login.find(':');
  // Reject credentials with a null byte, because crypt_r() would ignore the rest of the password.
  if (colon == std::string::npos || login.find('\0') != std::string::npos) return false;
  const auto user = hashes_.find(login.substr(0, colon));
  // Also hash the password of an unknown user, so that the response time does not reveal which users exist.
  const auto& expected = (user != hashes_.end() ? user : hashes_.begin())->second;
  const auto scratch = std::make_unique<crypt_data>();
  const char* actual = crypt_r(login.c_str() + colon + 1, expected.c_str(), scratch.get());
  if (actual == nullptr || !same_hash(actual, expected) || user == hashes_.end()) return false;
  const std::lock_guard lock(mutex_);
  accepted_[user->first] = sha256(authorization);
  return true;
}

}  // namespace tidemark::http
