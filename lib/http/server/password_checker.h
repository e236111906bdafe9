#pragma once

#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

namespace tidemark::http {

// True if `text` has the form of a $2a$, $2b$ or $2y$ hash.
bool is_bcrypt_hash(std::string_view text);

// Checks the Authorization header of HTTP basic authentication against bcrypt hashes. Thread-safe.
class PasswordChecker {
 public:
  // `hashes` maps user names to bcrypt hashes and must not be empty.
  explicit PasswordChecker(std::map<std::string, std::string> hashes) : hashes_(std::move(hashes)) {}

  // True if verify() has already accepted this header. Fast enough for the I/O thread.
  bool is_cached(std::string_view authorization) const;

  // True if the header has a valid user and password. Takes about 70 ms at bcrypt cost 10, so use a worker thread.
  bool verify(std::string_view authorization);

 private:
  const std::map<std::string, std::string> hashes_;
  mutable std::mutex mutex_;
  std::map<std::string, std::string> accepted_;  // SHA-256 of the last accepted header, by user name.
};

}  // namespace tidemark::http
