#include "collect/fetch.h"

#include <algorithm>
#include <utility>

#include "collect/denial.h"
#include "pulsar/paths.h"

namespace tidemark::collect {
namespace {

constexpr int kMaxRedirects = 5;
// The size of a streamed response is effectively unlimited, because its body is not buffered.
constexpr std::size_t kMaxStreamedBytes = std::size_t{1} << 40;

bool is_redirect(int status) { return status == 301 || status == 302 || status == 307 || status == 308; }

std::string url_without_query(const urls::Origin& origin, const inventory::Request& request) {
  return origin.url() + request.path.substr(0, request.path.find('?'));
}

Error with_size_advice(const inventory::Request& request, const Error& error) {
  if (error.code() != Errc::kTooLarge || inventory::is_streamed(request.endpoint)) return error;
  auto text = error.text() + "; raise poll.max_response_bytes if this size is expected";
  if (request.target == model::Target::kBookie) {
    text += ". This may not be a bookie: check clusters[].bookies.metrics_port or clusters[].bookies.urls";
  }
  return {error.code(), std::move(text)};
}

}  // namespace

namespace asio = boost::asio;

http::BodySink append_to(std::string& body) {
  return [&body](std::string_view chunk) -> Result<void> {
    body.append(chunk);
    return {};
  };
}

Fetcher::Fetcher(http::Client& client, http::Credentials credentials, urls::Origin seed,
                 std::map<std::string, urls::Origin> bookies, FetchOptions options)
    : client_(client),
      credentials_(std::move(credentials)),
      brokers_(client, std::move(seed)),
      bookies_(std::move(bookies)),
      options_(options) {}

asio::awaitable<void> Fetcher::update_brokers(std::string cluster, std::vector<std::string> brokers) {
  brokers_.set_brokers(brokers);
  // If the credentials are unreadable, the requests that follow report the error.
  const inventory::Request to_broker{};
  const auto options = co_await options_for(to_broker);
  if (options) co_await brokers_.discover_tls_ports(std::move(cluster), *options);
}

urls::Origin Fetcher::origin_of(const inventory::Request& request) const {
  if (request.target == model::Target::kBroker) return brokers_.origin_of(request.name);
  if (const auto configured = bookies_.find(request.name); configured != bookies_.end()) return configured->second;
  const auto url = urls::parse_url("http://" + request.name);
  return url ? url->origin : urls::Origin{};
}

std::string Fetcher::url_of(const inventory::Request& request) const {
  return url_without_query(origin_of(request), request);
}

Result<urls::Url> Fetcher::redirect_target(const inventory::Request& request, const urls::Origin& from,
                                           const std::string& location) const {
  if (location.starts_with('/') && !location.starts_with("//")) return urls::Url{from, location};
  auto url = urls::parse_url(location);
  if (!url) return Error{Errc::kMalformed, "redirect has an invalid Location header"};
  const auto reject = [&](const char* reason) {
    return Error{Errc::kHttpStatus, "redirect to " + url->origin.url() + " not followed: " + reason};
  };
  if (from.tls && !url->origin.tls) return reject("it would downgrade HTTPS to HTTP");
  if (!brokers_.contains(url->origin)) return reject("not a broker of this cluster");
  if (request.endpoint == pulsar::Endpoint::kBrokerStats && url->origin != from)
    return reject("it would return the stats of another broker");
  return url;
}

Error Fetcher::status_error(const inventory::Request& request, const http::Head& head) const {
  auto text = "GET " + url_of(request) + ": " + std::to_string(head.status);
  if (head.status != 401 && head.status != 403) return {Errc::kHttpStatus, text};
  if (request.target == model::Target::kBroker)
    text += ", " + explain_denial(request.path, head, credentials_.identity(), SystemClock().now());
  return {head.status == 401 ? Errc::kUnauthorized : Errc::kForbidden, text};
}

asio::awaitable<Result<http::GetOptions>> Fetcher::options_for(inventory::Request request) {
  http::GetOptions options;
  // The broker's configuration includes its own client token, which may be the same token that Tidemark uses.
  options.mask_credentials = request.path == pulsar::runtime_configuration_path();
  options.total = options.idle = options_.request_timeout;
  options.connect = std::min(options.connect, options_.request_timeout);
  options.max_body = options_.max_response_bytes;
  if (inventory::is_streamed(request.endpoint)) {
    options.idle = options_.broker_stats_idle_timeout;
    options.total = options_.broker_stats_timeout;
    options.max_body = kMaxStreamedBytes;
    options.accept_gzip = options_.accept_gzip;
  }
  if (request.target == model::Target::kBroker) {
    auto authorization = co_await credentials_.authorization();
    if (!authorization) co_return authorization.error();
    options.authorization = std::move(*authorization);
  }
  co_return options;
}

asio::awaitable<Result<http::Response>> Fetcher::get(inventory::Request request) {
  http::Response response;
  auto sink = append_to(response.body);
  auto head = co_await stream(request, std::move(sink));
  if (!head) co_return head.error();
  response.head = std::move(*head);
  co_return response;
}

asio::awaitable<Result<http::Head>> Fetcher::stream(inventory::Request request, http::BodySink sink) {
  const auto options = co_await options_for(request);
  if (!options) co_return options.error();
  urls::Url url(origin_of(request), request.path);
  for (int hop = 0; hop <= kMaxRedirects; ++hop) {
    auto head = co_await client_.stream(url.origin, url.path, *options, sink);
    if (!head) {
      brokers_.invalidate(request.name);
      co_return with_size_advice(request, head.error());
    }
    if (head->status == 401 && !options->authorization.empty() && !is_missing_permission(*head))
      credentials_.invalidate();
    if (!is_redirect(head->status)) co_return head;
    auto target = redirect_target(request, url.origin, head->location);
    if (!target) co_return target.error().at("GET " + url_without_query(url.origin, request));
    url = std::move(*target);
  }
  co_return Error{Errc::kHttpStatus, "GET " + url_without_query(url.origin, request) + ": too many redirects"};
}

}  // namespace tidemark::collect
