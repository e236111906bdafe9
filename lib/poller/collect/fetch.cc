#include "poller/collect/fetch.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <utility>

#include "base/lookup.h"
#include "base/text/escape.h"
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
                 urls::ClusterUrl seed, std::vector<urls::HostPattern> broker_hosts,
                 std::map<std::string, urls::Origin> bookies, config::Poll options)
    : client_(client),
      credentials_(std::move(credentials)),
      brokers_(std::move(seed)),
      listeners_(executor, std::move(broker_hosts), std::bind_front(&Fetcher::get_for_listeners, this)),
      bookies_(std::move(bookies)),
      options_(options),
      timers_(executor) {}

asio::awaitable<void> Fetcher::update_brokers(AdminClient* client, std::string cluster,
                                              std::vector<std::string> brokers) {
  brokers_.set_brokers(brokers);
  listeners_.set_brokers(cluster, brokers);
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

bool Fetcher::has_credentials() const {
  return credentials_.identity().kind != http::Identity::Kind::kNone || client_.has_certificate();
}

bool Fetcher::may_be_broker(const urls::Origin& target) const {
  return allows_unlisted_brokers_ || brokers_.contains(target) || brokers_.may_be_tls_port(target) ||
         listeners_.allows(target, has_credentials());
}

Result<void> Fetcher::check_redirect(const inventory::Request& request, const urls::Origin& from,
                                     const urls::Url& target) const {
  const auto reject = [&](const std::string& reason) {
    return Error{Errc::kHttpStatus, "redirect to " + target.origin.url() + " not followed: " + reason};
  };
  if (from.tls && !target.origin.tls) return reject("it would downgrade HTTPS to HTTP");
  const bool keeps_path = redirect_keeps_path(request, target);
  if (!may_be_broker(target.origin)) {
    const std::string advice =
        "; if it is a broker's advertised listener, add " + target.origin.authority() + " to clusters[].broker_hosts";
    return reject("not a broker of this cluster, according to the latest broker list" + (keeps_path ? advice : ""));
  }
  if (!brokers_.contains(target.origin) && !keeps_path)
    return reject("it changes the path, which a redirect to a topic's owner does not");
  if (request.endpoint == pulsar::Endpoint::kBrokerStats && target.origin != from)
    return reject("it would return the stats of another broker");
  return {};
}

asio::awaitable<Result<urls::Url>> Fetcher::redirect_target(inventory::Request request, http::Method method,
                                                            urls::Origin from, std::string location) {
  auto url = urls::parse_location(from, location);
  if (!url) co_return Error(Errc::kMalformed, "redirect has an invalid Location header");
  if (url->origin == from) co_return url;
  Result<void> allowed = check_redirect(request, from, *url);
  if (!may_be_broker(url->origin) && redirect_keeps_path(request, *url)) {
    const Instant started = now();
    co_await listeners_.look_up(brokers_.origins(), from, has_credentials());
    // A DELETE must closely follow its guards. After a slow lookup it stays rejected, and the caller checks them again.
    if (method == http::Method::kGet || now() - started < std::chrono::seconds{1})
      allowed = check_redirect(request, from, *url);
  }
  if (!allowed) co_return allowed.error();
  co_return url;
}

// Like a redirect, this request is part of another one, so it does not wait in a queue of the AdminClient.
asio::awaitable<Result<http::Response>> Fetcher::get_for_listeners(urls::Origin server, std::string path) {
  constexpr Duration kLookupTimeout = std::chrono::seconds{5};
  const inventory::Request request{pulsar::parse_path(path), model::Target::kBroker, server.authority(), path};
  auto options = co_await make_http_options(request);
  if (!options) co_return options.error();
  options->total = std::min(options->total, kLookupTimeout);
  co_return co_await client_.get(server, path, *options);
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

void Fetcher::update_url_hosts(const inventory::Request& request, const AttemptOptions& options,
                               const urls::Origin& server, const Result<http::Head>& head, bool connect_failed) {
  UrlHosts& hosts = brokers_.url_hosts();
  // A request about a topic can go unanswered because of that topic. The AdminClient then checks the server with
  // another request.
  const bool blames_server = connect_failed || request.topic.empty();
  bool has_failed = false;
  if (head) {
    hosts.on_response(server);
    has_failed = Attempt{head}.has_gateway_error();
  } else if (blames_server && equals_any(head.error().code(), {Errc::kNetwork, Errc::kTimeout, Errc::kTls})) {
    hosts.on_no_response(server, head.error());
    has_failed = true;
  }
  if (has_failed)
    hosts.move_on_from(server, [&](const urls::Origin& host) { return !options.ejection_reason(host).empty(); });
}

asio::awaitable<Attempt> Fetcher::send(inventory::Request request, AttemptOptions options, http::BodySink sink) {
  const UrlHosts& hosts = brokers_.url_hosts();
  const bool has_choice = hosts.size() > 1 && options.may_change_host && request.target == model::Target::kBroker &&
                          brokers_.uses_url(request.name);
  if (!has_choice) co_return co_await send_and_follow_redirects(request, options, sink);
  // A DELETE gets one host, because it must closely follow its guards. The caller checks them again for the next host.
  const std::size_t max_attempts = options.method == http::Method::kGet ? hosts.size() : 1;
  bool has_body = false;
  const http::BodySink watched_sink = [&](std::string_view chunk) {
    has_body = true;
    return sink(chunk);
  };
  Attempt attempt;
  for (std::size_t i = 0; i < max_attempts; ++i) {
    options.server = hosts.current();
    attempt = co_await send_and_follow_redirects(request, options, watched_sink);
    if (attempt.has_gateway_error() && attempt.server == options.server) continue;
    if (attempt.head || has_body) break;
    const bool has_better_host = hosts.is_down(options.server) && !hosts.is_down(hosts.current());
    if (!attempt.connect_failed && !has_better_host) break;
  }
  attempt.url_host = options.server;
  attempt.other_url_hosts = hosts.size() - 1;
  if (!attempt.head && attempt.ended_at_replaceable_host()) {
    if (auto all_down = hosts.error_if_all_down(attempt.head.error().code())) attempt.head = *all_down;
  }
  co_return attempt;
}

asio::awaitable<Attempt> Fetcher::send_and_follow_redirects(inventory::Request request, AttemptOptions options,
                                                            http::BodySink sink) {
  Attempt attempt;
  auto get = co_await make_http_options(request);
  if (!get) {
    attempt.head = get.error();
    co_return attempt;
  }
  get->method = options.method;
  get->json = options.json;
  get->may_send = options.may_send;
  get->new_connection = options.new_connection;
  get->on_connect_failure = [&attempt] { attempt.connect_failed = true; };
  get->on_refusal = [&attempt] { attempt.was_refused = true; };
  if (options.timeout) {
    get->connect = std::min(get->connect, *options.timeout);
    get->idle = std::min(get->idle, *options.timeout);
  }
  urls::Url url(options.server, request.path);
  const auto where = [&] { return name_of(options.method) + " " + url_without_query(url.origin, request); };
  attempt.server = url.origin;
  for (int hop = 0; hop <= kMaxRedirects; ++hop) {
    auto head = co_await client_.stream(url.origin, url.path, *get, sink);
    update_url_hosts(request, options, url.origin, head, attempt.connect_failed);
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
    auto target = co_await redirect_target(request, options.method, url.origin, head->location);
    if (!target) {
      attempt.head = target.error().at(where());
      co_return attempt;
    }
    attempt.has_changed_path = !redirect_keeps_path(request, *target);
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
