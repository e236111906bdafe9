#include "poller/collect/fetch.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/formats/text/escape.h"
#include "poller/collect/denial.h"
#include "pulsar/paths.h"

namespace tidemark::collect {
namespace {

constexpr int kMaxRedirects = 5;
// The size of a streamed response is effectively unlimited, because its body is not buffered.
constexpr std::size_t kMaxStreamedBytes = std::size_t{1} << 40;

bool is_redirect(int status) { return status == 301 || status == 302 || status == 307 || status == 308; }

// True if a redirect has the same path as the request, ignoring the query and the encoding of names. Pulsar's redirect
// to a topic's owner keeps the path, whereas a redirect to a login page does not.
bool redirect_keeps_path(const inventory::Request& request, const urls::Url& target) {
  const auto to = pulsar::parse_path(target.path);
  const auto decoded = [](std::string_view path) { return urls::form_decode(path.substr(0, path.find('?'))); };
  const bool same_route = !request.topic.empty() && request.topic == to.topic && request.endpoint == to.endpoint &&
                          request.segment == to.segment;
  return request.target == model::Target::kBroker && (decoded(request.path) == decoded(target.path) || same_route);
}

std::string url_without_query(const urls::Origin& origin, const inventory::Request& request) {
  return origin.url() + request.path.substr(0, request.path.find('?'));
}

Error add_size_limit_advice(const inventory::Request& request, const Error& error) {
  if (error.code() != Errc::kTooLarge || inventory::is_streamed(request.endpoint)) return error;
  auto text = error.text() + "; raise poll.max_response_bytes or memory.max_bytes if this size is expected";
  if (request.target == model::Target::kBookie) {
    text += ". This may not be a bookie: check clusters[].bookies.metrics_port or clusters[].bookies.urls";
  }
  return {error.code(), std::move(text)};
}

}  // namespace

namespace asio = boost::asio;

// An error body is {"reason":"TEXT"}. For a Java exception, TEXT has a banner, "Message: ..." and a stack trace.
// Head::reason holds only the start of such a long body, so it is searched as text instead of parsed as JSON.
std::string extract_error_reason(const http::Head& head) {
  constexpr std::size_t kMaxBytes = 300;
  for (const std::string_view marker : {"Message: ", R"("reason":")", R"("reason": ")"}) {
    const auto start = head.reason.find(marker);
    if (start == std::string::npos) continue;
    const auto text = std::string_view(head.reason).substr(start + marker.size(), kMaxBytes);
    return formats::escape_for_log(text.substr(0, std::min({text.find("\\n"), text.find('\n'), text.find("\"}")})));
  }
  return {};
}

Fetcher::Fetcher(const asio::any_io_executor& executor, http::Client& client, http::Credentials credentials,
                 urls::Origin seed, std::map<std::string, urls::Origin> bookies, config::Poll options)
    : client_(client),
      credentials_(std::move(credentials)),
      brokers_(std::move(seed)),
      bookies_(std::move(bookies)),
      options_(options),
      timers_(executor) {}

asio::awaitable<void> Fetcher::update_brokers(AdminClient* client, std::string cluster,
                                              std::vector<std::string> brokers) {
  brokers_.set_brokers(brokers);
  co_await brokers_.discover_tls_ports(client, std::move(cluster));
}

urls::Origin Fetcher::origin_of(const inventory::Request& request) const {
  if (request.target == model::Target::kBroker) return brokers_.origin_of(request.name);
  if (const auto configured = bookies_.find(request.name); configured != bookies_.end()) return configured->second;
  const auto url = urls::parse_url("http://" + request.name);
  return url ? url->origin : urls::Origin{};
}

std::string Fetcher::url_for_messages(const inventory::Request& request) const {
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
  if (!brokers_.contains(url->origin)) {
    const bool may_be_broker = allows_unlisted_brokers_ || brokers_.may_be_tls_port(url->origin);
    if (!may_be_broker) return reject("not a broker of this cluster, according to the latest broker list");
    if (!redirect_keeps_path(request, *url))
      return reject("it changes the path, which a redirect to a topic's owner does not");
  }
  if (request.endpoint == pulsar::Endpoint::kBrokerStats && url->origin != from)
    return reject("it would return the stats of another broker");
  return url;
}

Error Fetcher::status_error(const inventory::Request& request, const http::Head& head, http::Method method) const {
  if (is_redirect(head.status)) {
    constexpr auto kAdvice =
        ". If the URL leads to only one broker, as kubectl port-forward does, use the Pulsar proxy's URL instead";
    return {Errc::kHttpStatus,
            "the broker that owns a topic is unreachable: " + head.reason + (uses_configured_url_ ? kAdvice : "")};
  }
  auto text = name_of(method) + " " + url_for_messages(request) + ": " + std::to_string(head.status);
  if (head.status != 401 && head.status != 403) {
    if (const auto reason = extract_error_reason(head); !reason.empty()) text += ", " + reason;
    // Point to the server's log only if the request is not about a topic. A topic request may have been redirected, so
    // another broker may have failed.
    if (head.status >= 500 && request.topic.empty()) text += "; look for the cause in this server's log, and try again";
    return {Errc::kHttpStatus, text};
  }
  if (request.target == model::Target::kBroker)
    text += ", " + explain_denial(request.path, head, credentials_.identity(), SystemClock().now());
  return {head.status == 401 ? Errc::kUnauthorized : Errc::kForbidden, text};
}

asio::awaitable<Result<http::GetOptions>> Fetcher::make_http_options(inventory::Request request) {
  http::GetOptions options;
  // Mask Tidemark's credentials in the broker's configuration. That response includes the broker's client token, which
  // may be the token that Tidemark uses.
  options.mask_credentials = request.endpoint == pulsar::Endpoint::kRuntimeConfiguration;
  options.total = options.idle = options_.request_timeout;
  options.connect = std::min(options.connect, options_.request_timeout);
  options.max_body = static_cast<std::size_t>(options_.max_response_bytes);
  if (inventory::is_streamed(request.endpoint)) {
    options.idle = options_.broker_stats_idle_timeout;
    options.total = options_.broker_stats_timeout;
    options.max_body = kMaxStreamedBytes;
    options.accept_gzip = options_.compression == config::Compression::kGzip;
  }
  if (request.target == model::Target::kBroker) {
    auto authorization = co_await credentials_.authorization();
    if (!authorization) co_return authorization.error();
    options.authorization = std::move(*authorization);
  }
  co_return options;
}

asio::awaitable<Attempt> Fetcher::send(inventory::Request request, AttemptOptions options, http::BodySink sink) {
  Attempt attempt;
  auto get = co_await make_http_options(request);
  if (!get) {
    attempt.head = get.error();
    co_return attempt;
  }
  get->method = options.method;
  get->new_connection = options.new_connection;
  get->on_connect_failure = [&attempt] { attempt.connect_failed = true; };
  if (options.timeout) {
    get->connect = std::min(get->connect, *options.timeout);
    get->idle = std::min(get->idle, *options.timeout);
  }
  urls::Url url(options.server, request.path);
  const auto where = [&] { return name_of(options.method) + " " + url_without_query(url.origin, request); };
  attempt.server = url.origin;
  for (int hop = 0; hop <= kMaxRedirects; ++hop) {
    auto head = co_await client_.stream(url.origin, url.path, *get, sink);
    if (!head && attempt.connect_failed && url.origin != options.server) {
      attempt.head->reason = head.error().text();
      co_return attempt;
    }
    if (!head) {
      brokers_.invalidate(request.name);
      attempt.head = add_size_limit_advice(request, head.error());
      co_return attempt;
    }
    attempt.head = head;
    if (head->status == 401 && !get->authorization.empty() && !is_missing_permission(*head)) credentials_.invalidate();
    if (!is_redirect(head->status) || !options.follows_redirects) co_return attempt;
    auto target = redirect_target(request, url.origin, head->location);
    if (!target) {
      attempt.head = target.error().at(where());
      co_return attempt;
    }
    url = std::move(*target);
    attempt.server = url.origin;
    if (url.origin == options.server) continue;
    attempt.head->reason = options.ejection_reason(url.origin);
    if (!attempt.head->reason.empty()) co_return attempt;
  }
  attempt.head = Error{Errc::kHttpStatus, where() + ": too many redirects"};
  co_return attempt;
}

}  // namespace tidemark::collect
