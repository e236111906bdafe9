#pragma once
// Builds the Authorization header from a token or password file. The file is reloaded when its modification time or
// size changes. Errors never include its contents. Not thread-safe.

#include <cstdint>
#include <filesystem>
#include <string>

#include "base/result.h"

namespace tidemark::http {

class Credentials {
 public:
  Credentials() = default;  // Creates empty credentials, which send no Authorization header.

  static Credentials token_file(std::filesystem::path path);
  static Credentials basic(std::string user, std::filesystem::path password_file);

  bool none() const { return kind_ == Kind::kNone; }

  // Returns "Bearer ...", "Basic ..." or an empty string. Trailing whitespace in the file is ignored. Returns kConfig
  // if the file is unreadable, empty or contains control characters.
  Result<std::string> authorization();

 private:
  enum class Kind : std::uint8_t { kNone, kTokenFile, kBasic };

  Result<void> refresh();

  Kind kind_ = Kind::kNone;
  std::string user_;
  std::string secret_;
  std::filesystem::path file_;
  std::filesystem::file_time_type read_time_{};  // Modification time of the file when it was last read.
  std::uintmax_t read_size_ = 0;
};

}  // namespace tidemark::http
