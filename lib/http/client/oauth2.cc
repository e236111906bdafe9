#include "http/client/oauth2.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <utility>

#include "base/json/sax_reader.h"
#include "base/log.h"
#include "base/lookup.h"
#include "base/small_file.h"
#include "base/text.h"
#include "http/client/client.h"
#include "http/client/jwt.h"
#include "http/client/tls.h"

namespace tidemark::http {
namespace {

constexpr Duration kIssuerTimeout{15'000};
constexpr TimeMs kRetryDelayMs = 5'000;
// Minimum time between the last renewal attempt and a renewal that is caused by a rejected token.
constexpr TimeMs kEarlyRenewalDelayMs = 30'000;
constexpr TimeMs kDefaultLifetimeMs = 300'000;  // Assumed if neither the response nor the token has an expiry.

std::string without_query(const urls::Url& url) { return url.origin.url() + url.path.substr(0, url.path.find('?')); }

// Returns advice for a token request that the issuer refused. Quotes only standard OAuth2 error codes, because the
// issuer's free text could repeat the client secret.
std::string explain_refusal(const Head& head, const OAuth2Options& options) {
  const std::string& key_file = options.key_file;
  const bool has_secret = options.tls_client_id.empty();
  auto body = formats::read_flat_object(head.reason).value_or(formats::FlatObject{});
  const auto& code = body["error"];
  if (equals_any(code, {"unauthorized_client", "unsupported_grant_type", "invalid_grant"}))
    return fmt::format("{}; check {} in {} and that the client may use the client_credentials grant", code,
                       has_secret ? "client_secret" : "tlsCertFile", key_file);
  if (code == "invalid_client" || head.status == 401)
    return fmt::format("invalid_client; check {} in {}",
                       has_secret ? "client_id and client_secret" : "clientId and tlsCertFile", key_file);
  if (equals_any(code, {"invalid_scope", "invalid_target", "invalid_request", "access_denied"}))
    return code + "; check --oauth2-audience and --oauth2-scope (auth.oauth2.audience and auth.oauth2.scope)";
  return "unexpected response; see the issuer's log";
}

// OpenID Connect appends its path to the issuer's. RFC 8414 inserts `metadata_path` before the issuer's path.
Result<urls::Url> discovery_url(const std::string& issuer, const std::string& metadata_path) {
  const auto without_final_slashes = [](const std::string& text) {
    return text.substr(0, text.find_last_not_of('/') + 1);
  };
  if (metadata_path.empty())
    return urls::parse_url(without_final_slashes(issuer) + "/.well-known/openid-configuration");
  auto url = urls::parse_url(issuer);
  if (!url) return url;
  // Pulsar's client keeps the issuer's final slash, which parse_url() adds to a URL without a path.
  const bool has_path = url->path != "/" || issuer.ends_with('/');
  url->path = has_path ? without_final_slashes(metadata_path) + url->path : metadata_path;
  return url;
}

// Requests the issuer's metadata. Follows redirects only within the issuer's origin, because the metadata decides where
// the client secret goes.
boost::asio::awaitable<Result<Response>> get_metadata(std::shared_ptr<Client> client, urls::Url url,
                                                      GetOptions options) {
  constexpr int kMaxMetadataRedirects = 5;
  const std::string where = "GET " + without_query(url);
  for (int hop = 0; hop <= kMaxMetadataRedirects; ++hop) {
    auto response = co_await client->get(url.origin, url.path, options);
    if (!response || response->head.status / 100 != 3) co_return response;
    const auto target = urls::parse_location(url.origin, response->head.location);
    if (!target) co_return Error(Errc::kNetwork, where + ": redirect has an invalid Location header");
    if (target->origin != url.origin) {
      co_return Error(Errc::kNetwork, where + ": redirect to another server, " + target->origin.url() +
                                          ", not followed; if that is the issuer, use it in the issuer URL");
    }
    url = *target;
  }
  co_return Error(Errc::kNetwork, where + ": too many redirects");
}

// Returns the members of the OAuth2 key. With tls_client_auth, they are only the client ID.
Result<formats::FlatObject> read_oauth2_key(const OAuth2Options& options) {
  formats::FlatObject key;
  if (!options.tls_client_id.empty()) {
    key["client_id"] = options.tls_client_id;
    return key;
  }
  Result<std::string> text = options.key;
  if (options.key.empty()) text = read_small_file(options.key_file, "OAuth2 key file");
  if (!text) return text.error();
  key = formats::read_flat_object(*text).value_or(formats::FlatObject{});
  if (key["client_id"].empty() || key["client_secret"].empty())
    return Error{Errc::kConfig, options.key_file + ": the OAuth2 key must be JSON with client_id and client_secret"};
  return key;
}

// Extracts the token endpoint URL from the issuer's metadata.
Result<urls::Url> token_endpoint(const urls::Url& discovery, const Response& response) {
  auto metadata = formats::read_flat_object(response.body).value_or(formats::FlatObject{});
  auto url = urls::parse_url(metadata["token_endpoint"]);
  if (!url) {
    return Error{Errc::kNetwork, fmt::format("GET {}: HTTP {} without a token_endpoint; check the issuer URL",
                                             without_query(discovery), response.head.status)};
  }
  if (discovery.origin.tls && !url->origin.tls) {
    return Error{Errc::kNetwork, "the HTTPS issuer lists the unencrypted token endpoint " + url->origin.url() +
                                     "; configure the issuer to advertise its https:// address"};
  }
  return url;
}

// Use a separate HTTP client for the issuer. It must not send Pulsar's client certificate, and must verify the
// issuer's certificate even if tls.verify is false.
TlsOptions issuer_tls_options(const OAuth2Options& options) {
  TlsOptions tls;
  tls.ca_file = options.ca_file;
  tls.add_system_cas = true;
  tls.cert_file = options.tls_cert_file;
  tls.key_file = options.tls_key_file;
  tls.ca_advice = "pass --oauth2-ca-file ca.crt (auth.oauth2.ca_file)";
  return tls;
}

}  // namespace

OAuth2Client::OAuth2Client(OAuth2Options options, const tidemark::Clock& clock)
    : options_(std::move(options)),
      clock_(clock),
      token_request_({options_.key_file}, [options = options_] { return build_token_request(options); }),
      issuer_tls_(std::make_shared<TlsFiles>(issuer_tls_options(options_))) {}

Result<OAuth2Client::TokenRequest> OAuth2Client::build_token_request(const OAuth2Options& options) {
  auto read = read_oauth2_key(options);
  if (!read) return read.error();
  formats::FlatObject& key = *read;
  if (!options.issuer_url.empty()) key["issuer_url"] = options.issuer_url;
  if (!options.audience.empty()) key["audience"] = options.audience;
  if (!options.scope.empty()) key["scope"] = options.scope;
  auto discovery = discovery_url(key["issuer_url"], options.metadata_path);
  if (!discovery) {
    return Error{Errc::kConfig, options.key_file +
                                    ": the OAuth2 key has no valid issuer_url; pass --oauth2-issuer-url URL "
                                    "(auth.oauth2.issuer_url)"};
  }
  TokenRequest grant{std::move(*discovery), "grant_type=client_credentials"};
  for (const auto* name : {"client_id", "client_secret", "audience", "scope"}) {
    if (!key[name].empty()) grant.form += fmt::format("&{}={}", name, urls::form_encode(key[name]));
  }
  return grant;
}

Result<void> OAuth2Client::check() {
  if (const auto grant = token_request_.get(); !grant) return grant.error();
  if (options_.tls_cert_file.empty()) return {};
  const Result<TlsContext> context = issuer_tls_->context();
  if (context) return {};
  const char* method = options_.tls_client_id.empty() ? "client_secret_post" : "tls_client_auth";
  return context.error().at(fmt::format("{}: the TLS files for OAuth2 with {}", options_.key_file, method));
}

Result<void> OAuth2Client::cache_token_from_response(const std::string& response, TimeMs requested_ms) {
  auto members = formats::read_flat_object(response).value_or(formats::FlatObject{});
  const auto& received = members["access_token"];
  if (received.empty() || has_control_character(received))
    return Error{Errc::kNetwork, "the response has no valid access_token; check the issuer URL"};
  auto lifetime_ms = kDefaultLifetimeMs;
  if (const auto seconds = parse_number<std::uint32_t>(members["expires_in"]); seconds && *seconds > 0) {
    lifetime_ms = TimeMs{*seconds} * 1000;
  } else if (const auto expiry = read_jwt_claims(received).expires_ms; expiry && *expiry > clock_.now()) {
    lifetime_ms = *expiry - clock_.now();
  }
  token_ = received;
  next_renewal_ms_ = requested_ms + lifetime_ms / 2;
  expires_ms_ = requested_ms + lifetime_ms;
  return {};
}

boost::asio::awaitable<Result<void>> OAuth2Client::renew() {
  const auto grant = token_request_.get();
  if (!grant) co_return grant.error();
  const auto executor = co_await boost::asio::this_coro::executor;
  auto created = Client::create(executor, issuer_tls_, options_.proxy);
  if (!created) co_return created.error();
  const std::shared_ptr<Client> client = std::move(*created);
  client_ = client;
  GetOptions request;
  request.total = kIssuerTimeout;
  request.max_body = std::size_t{1} << 20;
  const auto metadata = co_await get_metadata(client, grant->discovery, request);
  if (!metadata) co_return metadata.error();
  const auto url = token_endpoint(grant->discovery, *metadata);
  if (!url) co_return url.error();
  const auto requested_ms = clock_.steady();
  const auto response = co_await client->post_form(url->origin, url->path, grant->form, request);
  if (!response) co_return response.error();
  const auto where = fmt::format("POST {}: HTTP {}", without_query(*url), response->head.status);
  if (response->head.status != 200)
    co_return Error(Errc::kNetwork, where + ", " + explain_refusal(response->head, options_));
  auto stored = cache_token_from_response(response->body, requested_ms);
  if (!stored) co_return stored.error().at(where);
  co_return stored;
}

boost::asio::awaitable<Result<std::string>> OAuth2Client::token() {
  if (clock_.steady() >= expires_ms_) co_await renewal_.wait_until_open();
  if (!closed_ && !renewal_.is_closed() && clock_.steady() >= next_renewal_ms_) {
    const auto executor = co_await boost::asio::this_coro::executor;
    const async::Gate::Closure renewing = renewal_.close(executor);
    const auto renewed = co_await renew();
    last_renewal_attempt_ms_ = clock_.steady();
    const bool failed_before = std::exchange(last_error_, {}).code() != Errc::kNone;
    if (renewed) co_return token_;
    // Retry the failed renewal after a quarter of the token's remaining lifetime. Each attempt delays a request to
    // Pulsar, so retries should be rare while the token is far from expiring.
    next_renewal_ms_ = last_renewal_attempt_ms_ + std::max(kRetryDelayMs, (expires_ms_ - last_renewal_attempt_ms_) / 4);
    last_error_ = Error(Errc::kNetwork, "cannot get an OAuth2 token: " + renewed.error().text());
    // Log the first failed renewal, because callers see no error until the current token expires.
    if (!failed_before && !closed_ && last_renewal_attempt_ms_ < expires_ms_)
      log::warning("oauth2", "Token renewal failed; using the current token. error=\"" + renewed.error().text() + "\"");
  }
  if (closed_) co_return Error(Errc::kCancelled, "shutting down");
  if (clock_.steady() >= expires_ms_ && last_error_.code() != Errc::kNone) co_return last_error_;
  co_return token_;
}

void OAuth2Client::invalidate() {
  next_renewal_ms_ = std::min(next_renewal_ms_, last_renewal_attempt_ms_ + kEarlyRenewalDelayMs);
}

void OAuth2Client::close() {
  closed_ = true;
  if (const auto client = client_.lock()) client->close();
}

}  // namespace tidemark::http
