#include "http/client/credentials.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/reloadable.h"
#include "base/small_file.h"
#include "base/text.h"
#include "base/text/base64.h"
#include "http/client/oauth2.h"

namespace tidemark::http {
namespace {

// True for the start of a JSON Web Token, without its signature. "eyJhbGci" is the header's {"alg" in base64.
bool is_incomplete_jwt(std::string_view token) {
  const bool has_signature = std::ranges::count(token, '.') >= 2 && !token.ends_with('.');
  return token.starts_with("eyJhbGci") && !has_signature;
}

// Returns the token or password in `text`, or kConfig with a message that starts with `subject`.
Result<std::string> parse_secret(std::string text, Identity::Kind kind, const std::string& subject) {
  const bool is_token = kind == Identity::Kind::kToken;
  text.erase(text.find_last_not_of(" \r\n") + 1);
  if (is_token) {
    text.erase(0, text.find_first_not_of(" \r\n"));
    // Remove a prefix that users often copy along with the token, from authParams or from an Authorization header.
    for (const std::string_view prefix : {"token:", "Bearer "}) {
      if (text.starts_with(prefix)) text.erase(0, prefix.size());
    }
  }
  if (text.empty()) return Error{Errc::kConfig, subject + " is empty"};
  if (is_token && text.starts_with('{'))
    return Error{Errc::kConfig, subject + " contains JSON, not a token; for an OAuth2 key use --oauth2-key-file"};
  // A line break in a secret would inject extra HTTP headers.
  if (has_control_character(text)) return Error{Errc::kConfig, subject + " must contain a single line"};
  if (is_token && is_incomplete_jwt(text)) return Error{Errc::kConfig, subject + " contains only the start of a token"};
  return text;
}

Result<std::string> read_secret(const std::string& path, Identity::Kind kind) {
  Result<std::string> content = read_small_file(path, "credentials file");
  if (!content) return content;
  return parse_secret(std::move(*content), kind, path + ": the credentials file");
}

}  // namespace

struct Credentials::State {
  Result<std::string> current_secret();

  Identity::Kind kind = Identity::Kind::kNone;
  std::string source;
  std::string user;
  std::string secret;
  std::optional<Reloadable<std::string>> file;  // Set if `source` is a file.
  SystemClock clock;
  std::optional<OAuth2Client> oauth2;
};

Result<std::string> Credentials::State::current_secret() {
  if (!file) return parse_secret(secret, kind, source + ": the secret");
  // An operator who deletes the file has withdrawn the secret.
  std::error_code ignored;
  if (!std::filesystem::exists(source, ignored)) file->forget();
  return file->get();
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
  State& state = *credentials.state_;
  const auto read = [path = state.source, kind = state.kind] { return read_secret(path, kind); };
  state.file.emplace(std::vector<std::string>{state.source}, read);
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
  Result<std::string> secret = state.current_secret();
  if (!secret) return secret.error();
  state.secret = std::move(*secret);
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
