#include "http/client/credentials.h"

#include <optional>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/formats/text/base64.h"
#include "base/small_file.h"
#include "base/text.h"
#include "http/client/oauth2.h"

namespace tidemark::http {

struct Credentials::State {
  Result<void> reload();

  Identity::Kind kind = Identity::Kind::kNone;
  std::string source;
  std::string user;
  std::string secret;
  bool reloadable = false;                      // True if `source` is a file.
  std::filesystem::file_time_type read_time{};  // Modification time of the file when it was last read.
  std::uintmax_t read_size = 0;
  SystemClock clock;
  std::optional<OAuth2Client> oauth2;
};

Result<void> Credentials::State::reload() {
  std::error_code failed;
  const auto time = std::filesystem::last_write_time(source, failed);
  const auto size = std::filesystem::file_size(source, failed);
  if (!failed && time == read_time && size == read_size) return {};
  auto content = read_small_file(source, "credentials file");
  if (!content) return content.error();
  secret = std::move(*content);
  read_time = time;
  read_size = size;
  return {};
}

Credentials::Credentials() : state_(std::make_shared<State>()) {}

Credentials Credentials::fixed(std::string user, std::string secret, std::string source) {
  Credentials credentials;
  auto& state = *credentials.state_;
  state.kind = user.empty() ? Identity::Kind::kToken : Identity::Kind::kBasic;
  state.user = std::move(user);
  state.secret = std::move(secret);
  state.source = std::move(source);
  return credentials;
}

Credentials Credentials::token_file(const std::filesystem::path& path) { return basic("", path); }

Credentials Credentials::basic(std::string user, const std::filesystem::path& password_file) {
  auto credentials = fixed(std::move(user), "", password_file.string());
  credentials.state_->reloadable = true;
  return credentials;
}

Credentials Credentials::oauth2(OAuth2Options options) {
  Credentials credentials;
  auto& state = *credentials.state_;
  state.kind = Identity::Kind::kOAuth2;
  state.source = options.key_file;
  state.oauth2.emplace(std::move(options), state.clock);
  return credentials;
}

Identity Credentials::identity() const {
  const auto& state = *state_;
  return {state.kind, state.source, state.user.empty() ? read_jwt_claims(state.secret) : JwtClaims{state.user, {}}};
}

Result<void> Credentials::check() {
  auto& state = *state_;
  if (state.kind == Identity::Kind::kNone) return {};
  if (state.oauth2) return state.oauth2->check();
  if (state.reloadable) {
    if (auto loaded = state.reload(); !loaded) return loaded;
  }
  state.secret.erase(state.secret.find_last_not_of(" \r\n") + 1);
  if (state.user.empty()) {
    state.secret.erase(0, state.secret.find_first_not_of(" \r\n"));
    // Remove a prefix that users often copy along with the token, from authParams or from an Authorization header.
    for (const std::string_view prefix : {"token:", "Bearer "}) {
      if (state.secret.starts_with(prefix)) state.secret.erase(0, prefix.size());
    }
  }
  const auto subject = state.source + (state.reloadable ? ": the credentials file" : ": the secret");
  if (state.secret.empty()) return Error{Errc::kConfig, subject + " is empty"};
  if (state.user.empty() && state.secret.starts_with('{'))
    return Error{Errc::kConfig, subject + " contains JSON, not a token; for an OAuth2 key use --oauth2-key-file"};
  // A line break in a secret would inject extra HTTP headers.
  if (has_control_character(state.secret)) return Error{Errc::kConfig, subject + " must contain a single line"};
  return {};
}

boost::asio::awaitable<Result<std::string>> Credentials::authorization() {
  auto& state = *state_;
  if (state.kind == Identity::Kind::kNone) co_return std::string();
  if (state.oauth2) {
    auto token = co_await state.oauth2->token();
    if (!token) co_return token;
    state.secret = std::move(*token);
  } else if (const auto usable = check(); !usable) {
    co_return usable.error();
  }
  if (state.user.empty()) co_return "Bearer " + state.secret;
  co_return "Basic " + formats::encode_base64(state.user + ":" + state.secret);
}

void Credentials::invalidate() {
  if (state_->oauth2) state_->oauth2->invalidate();
}

void Credentials::close() {
  if (state_->oauth2) state_->oauth2->close();
}

}  // namespace tidemark::http
