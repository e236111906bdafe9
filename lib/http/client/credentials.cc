#include "http/client/credentials.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/text.h"
#include "formats/text/base64.h"

namespace tidemark::http {
namespace {

void trim_line_end(std::string& text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r' || text.back() == ' ')) text.pop_back();
}

}  // namespace

Credentials Credentials::token_file(std::filesystem::path path) {
  Credentials credentials;
  credentials.kind_ = Kind::kTokenFile;
  credentials.file_ = std::move(path);
  return credentials;
}

Credentials Credentials::basic(std::string user, std::filesystem::path password_file) {
  Credentials credentials;
  credentials.kind_ = Kind::kBasic;
  credentials.user_ = std::move(user);
  credentials.file_ = std::move(password_file);
  return credentials;
}

Result<void> Credentials::refresh() {
  std::error_code failed;
  const auto time = std::filesystem::last_write_time(file_, failed);
  const auto size = failed ? std::uintmax_t{0} : std::filesystem::file_size(file_, failed);
  if (failed) return Error{Errc::kConfig, file_.string() + ": cannot read the credentials file: " + failed.message()};
  if (!secret_.empty() && time == read_time_ && size == read_size_) return {};

  std::ifstream in(file_, std::ios::binary);
  std::string content{std::istreambuf_iterator<char>(in), {}};
  if (!in.is_open() || in.bad())
    return Error{Errc::kConfig, file_.string() + ": cannot read the credentials file; check its permissions"};
  trim_line_end(content);
  if (content.empty()) return Error{Errc::kConfig, file_.string() + ": the credentials file is empty"};
  // A line break in a secret would inject extra HTTP headers.
  if (has_control_character(content))
    return Error{Errc::kConfig, file_.string() + ": the credentials file must contain a single line"};
  secret_ = std::move(content);
  read_time_ = time;
  read_size_ = size;
  return {};
}

Result<std::string> Credentials::authorization() {
  if (kind_ == Kind::kNone) return std::string();
  if (const auto fresh = refresh(); !fresh) return fresh.error();
  if (kind_ == Kind::kTokenFile) return "Bearer " + secret_;
  return "Basic " + formats::encode_base64(user_ + ":" + secret_);
}

}  // namespace tidemark::http
