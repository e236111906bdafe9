#include "collect/fetch.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "collect/denial.h"
#include "formats/text/escape.h"
#include "pulsar/paths.h"

namespace tidemark::collect {
namespace {

constexpr int kMaxRedirects = 5;
// The size of a streamed response is effectively unlimited, because its body is not buffered.
constexpr std::size_t kMaxStreamedBytes = std::size_t{1} << 40;

bool is_redirect(int status) { return status == 301 || status == 302 || status == 307 || status == 308; }

// Pulsar's redirect to the owner of a topic keeps the path, unlike one to a login page. It may change the query and
// the encoding of names.
bool keeps_path(const inventory::Request& request, const urls::Url& target) {
  const auto to = pulsar::parse_path(target.path);
  const auto decoded = [](std::string_view path) { return urls::form_decode(path.substr(0, path.find('?'))); };
  const bool same_route = !request.topic.empty() && request.topic == to.topic && request.endpoint == to.endpoint &&
                          request.segment == to.segment;
  return request.target == model::Target::kBroker && (decoded(request.path) == decoded(target.path) || same_route);
}

std::string url_without_query(const urls::Origin& origin, const inventory::Request& request) {
  return origin.url() + request.path.substr(0, request.path.find('?'));
}

Error with_size_advice(const inventory::Request& request, const Error& error) {
  if (error.code() != Errc::kTooLarge || inventory::is_streamed(request.endpoint)) return error;
  auto text = error.text() + "; raise poll.max_response_bytes or memory.max_bytes if this size is expected";
  if (request.target == model::Target::kBookie) {
    text += ". This may not be a bookie: check clusters[].bookies.metrics_port or clusters[].bookies.urls";
  }
  return {error.code(), std::move(text)};
}

}  // namespace

namespace asio = boost::asio;

// The body is {"reason":"TEXT"}. For an exception, TEXT is a banner, "Message: ..." and a stack trace, which makes the
// body longer than Head::reason. It therefore cannot be parsed as JSON.
std::string reason_of(const http::Head& head) {
  constexpr std::size_t kMaxBytes = 300;
  for (const std::string_view marker : {"Message: ", R"("reason":")", R"("reason": ")"}) {
    const auto start = head.reason.find(marker);
    if (start == std::string::npos) continue;
    const auto text = std::string_view(head.reason).substr(start + marker.size(), kMaxBytes);
    return formats::one_line(text.substr(0, std::min({text.find("\\n"), text.find('\n'), text.find("\"}")})));
  }
  return {};
}

Fetcher::Fetcher(http::Client& client, http::Credentials credentials, urls::Origin seed,
                 std::map<std::string, urls::Origin> bookies, settings::Poll options)
    : client_(client),
      credentials_(std::move(credentials)),
      brokers_(client, std::move(seed)),
      bookies_(std::move(bookies)),
      options_(options) {}

asio::awaitable<void> Fetcher::update_brokers(std::string cluster, std::vector<std::string> brokers) {
  brokers_.set_brokers(brokers);
  // Every fifth stats request has the whole timeout, in case the broker has recovered but is slow.
  std::erase_if(hung_, [&](const auto& item) { return item.second % 5 == 0 || !brokers_.contains(item.first); });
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
  if (!brokers_.contains(url->origin)) {
    const bool may_be_broker = unlisted_owners_ || brokers_.may_be_tls_port(url->origin);
    if (!may_be_broker) return reject("not a broker of this cluster, or not one that this instance monitors");
    if (!keeps_path(request, *url)) return reject("it changes the path, which a redirect to a topic's owner does not");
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
            "the broker that owns a topic is unreachable: " + head.reason + (through_seed_ ? kAdvice : "")};
  }
  auto text = name_of(method) + " " + url_of(request) + ": " + std::to_string(head.status);
  if (head.status != 401 && head.status != 403) {
    const auto reason = reason_of(head);
    return {Errc::kHttpStatus, reason.empty() ? text : text + ", " + reason};
  }
  if (request.target == model::Target::kBroker)
    text += ", " + explain_denial(request.path, head, credentials_.identity(), SystemClock().now());
  return {head.status == 401 ? Errc::kUnauthorized : Errc::kForbidden, text};
}

asio::awaitable<Result<http::GetOptions>> Fetcher::options_for(inventory::Request request) {
  http::GetOptions options;
  // The broker's configuration includes its own client token, which may be the same token that Tidemark uses.
  options.mask_credentials = request.endpoint == pulsar::Endpoint::kRuntimeConfiguration;
  options.total = options.idle = request.probe ? options_.request_timeout / 10 : options_.request_timeout;
  options.connect = std::min(options.connect, options_.request_timeout);
  options.max_body = static_cast<std::size_t>(options_.max_response_bytes);
  if (inventory::is_streamed(request.endpoint)) {
    // A poll reads no topic until all brokers have sent their stats, so it waits only briefly for a hung one.
    options.idle = options_.broker_stats_idle_timeout / (is_hung(request) ? 10 : 1);
    options.total = options_.broker_stats_timeout;
    options.max_body = kMaxStreamedBytes;
    options.accept_gzip = options_.compression == settings::Compression::kGzip;
  }
  if (request.target == model::Target::kBroker) {
    auto authorization = co_await credentials_.authorization();
    if (!authorization) co_return authorization.error();
    options.authorization = std::move(*authorization);
  }
  co_return options;
}

asio::awaitable<Result<http::Head>> Fetcher::stream(inventory::Request request, http::BodySink sink,
                                                    http::Method method) {
  auto options = co_await options_for(request);
  if (!options) co_return options.error();
  options->method = method;
  auto head = co_await send_to_owner(request, *options, std::move(sink));
  if (request.endpoint != pulsar::Endpoint::kBrokerStats || !is_hung(request)) co_return head;
  if (!head) {
    ++hung_[origin_of(request)];
  } else {
    hung_.erase(origin_of(request));
  }
  co_return head;
}

asio::awaitable<Result<http::Head>> Fetcher::send_to_owner(inventory::Request request, http::GetOptions options,
                                                           http::BodySink sink) {
  // A load balancer that picks brokers at random misses the owner in this many attempts with a probability below 1e-5.
  constexpr std::size_t kAttemptsPerBroker = 16;
  const auto started = UnreachableBrokers::Clock::now();
  for (std::size_t attempt = 1;; ++attempt) {
    auto head = co_await follow_redirects(request, options, sink);
    if (!head || !is_redirect(head->status)) co_return head;
    const auto owner = urls::parse_url(head->location);
    if (!owner || hung_.contains(owner->origin) || !not_selected_.reason(owner->origin).empty()) co_return head;
    if (attempt >= kAttemptsPerBroker * std::max(brokers_.size(), unreachable_.size() + 1)) {
      not_selected_.add(owner->origin, head->reason, started);
      co_return head;
    }
    // Without the random reuse, concurrent requests can stay in step with a round-robin load balancer.
    options.new_connection = random_() % 4 != 0;
  }
}

// A request can also time out because of the bookies or the metadata store. A broker is hung only if it
// does not even report its version, while the configured URL does.
asio::awaitable<void> Fetcher::check_liveness(urls::Origin broker, std::string authorization) {
  if (broker == brokers_.seed() || hung_.contains(broker)) co_return;
  http::GetOptions options;
  options.authorization = std::move(authorization);
  options.total = options_.request_timeout / 10;
  const auto path = pulsar::fixed_path(pulsar::Endpoint::kVersion);
  const http::BodySink discard = [](std::string_view /*chunk*/) { return Result<void>{}; };
  const auto from_broker = co_await client_.stream(broker, path, options, discard);
  if (from_broker) co_return;
  const auto from_seed = co_await client_.stream(brokers_.seed(), path, options, discard);
  if (from_seed) hung_.try_emplace(broker, 0);
}

// Returns a redirect response only if it points to a hung or unreachable owner; see route_through_seed().
asio::awaitable<Result<http::Head>> Fetcher::follow_redirects(inventory::Request request, http::GetOptions options,
                                                              http::BodySink sink) {
  urls::Url url(origin_of(request), request.path);
  bool connect_failed = false;
  options.on_connect_failure = [&connect_failed] { connect_failed = true; };
  std::optional<http::Head> redirect;
  for (int hop = 0; hop <= kMaxRedirects; ++hop) {
    const auto started = UnreachableBrokers::Clock::now();
    auto head = co_await client_.stream(url.origin, url.path, options, sink);
    if (!head) {
      if (connect_failed && request.target == model::Target::kBroker)
        unreachable_.add(url.origin, head.error().text(), started);
      if (connect_failed && redirect) {
        redirect->reason = head.error().text();
        co_return *redirect;
      }
      brokers_.invalidate(request.name);
      const bool is_unanswered = head.error().code() == Errc::kTimeout && !connect_failed;
      if (is_unanswered && request.target == model::Target::kBroker)
        co_await check_liveness(url.origin, options.authorization);
      co_return with_size_advice(request, head.error());
    }
    if (head->status == 401 && !options.authorization.empty() && !is_missing_permission(*head))
      credentials_.invalidate();
    if (!is_redirect(head->status)) co_return head;
    auto target = redirect_target(request, url.origin, head->location);
    if (!target) co_return target.error().at(name_of(options.method) + " " + url_without_query(url.origin, request));
    url = std::move(*target);
    if (hung_.contains(url.origin)) {
      head->reason = "an earlier request to " + url.origin.url() + " timed out";
      co_return head;
    }
    if (!through_seed_ || url.origin == origin_of(request)) continue;
    redirect = *head;
    redirect->reason = unreachable_.reason(url.origin);
    if (!redirect->reason.empty()) co_return *redirect;
  }
  co_return Error{Errc::kHttpStatus,
                  name_of(options.method) + " " + url_without_query(url.origin, request) + ": too many redirects"};
}

}  // namespace tidemark::collect
