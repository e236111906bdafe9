// With the default timeout, the client behaves as follows:
// - Concurrency rises by one per eight responses, and halves after a rejection or a broken connection. A high latency
//   lowers it only if a canary is slow too.
// - The first HTTP 429 limits a server to 50 requests per second. Later rejections lower that to as few as 4.
// - HTTP 429 and 503 get up to five retries with backoff, and other failures one.
// - After one timeout, other requests wait only about a second. The last pass waits 30 seconds again, or 10 if timeouts
//   continue.
// - If a broker or the metadata store stalls for up to a minute, the queue waits.
//
// A URL with several hosts has its own queues, like a load balancer, so no other host answers a request that is meant
// for one broker. The lookups of an unknown redirect target are part of the redirected request, and bypass the queues.
#include "poller/collect/admin_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <utility>

#include "model/names.h"
#include "poller/collect/fetch.h"

namespace tidemark::collect {
namespace {

using pulsar::Endpoint;

enum class FailureKind {
  kNone,               // the server works; includes HTTP 401, 403 and 404
  kPermanent,          // a retry cannot help: a rejected redirect, an invalid certificate or response, a shutdown
  kBusy,               // HTTP 429 or 503
  kTopicMaybeDeleted,  // HTTP 500 for internal-info, which means either a deleted topic or an outage
  kError,              // another server error
  kNoResponse,         // a timeout, or a refused or broken connection
};

FailureKind classify_failure(const inventory::Request& request, const Attempt& attempt) {
  if (!attempt.server || attempt.ended_at_redirect()) return FailureKind::kPermanent;
  if (attempt.failed_on_message_format()) return FailureKind::kPermanent;
  if (!attempt.head) {
    const auto code = attempt.head.error().code();
    const bool is_transient = code == Errc::kTimeout || code == Errc::kNetwork || code == Errc::kTruncated;
    return is_transient ? FailureKind::kNoResponse : FailureKind::kPermanent;
  }
  const int status = attempt.status();
  if (status == 429 || status == 503) return FailureKind::kBusy;
  // A broker returns HTTP 412 while it unloads the topic's bundle.
  if (status == 412 && (request.endpoint == Endpoint::kStats || request.endpoint == Endpoint::kInternalStats))
    return FailureKind::kError;
  // Pulsar 2.8 returns HTTP 500 if it runs no function worker.
  if (status == 500 && request.endpoint == Endpoint::kFunctions) return FailureKind::kPermanent;
  if (status == 500 && request.endpoint == Endpoint::kInternalInfo && attempt.took < std::chrono::seconds{3} &&
      inventory::may_mean_topic_not_found(status, extract_error_reason(*attempt.head)))
    return FailureKind::kTopicMaybeDeleted;
  return status >= 500 ? FailureKind::kError : FailureKind::kNone;
}

std::string error_text(const inventory::Request& request, const Attempt& attempt) {
  if (!attempt.head) return attempt.head.error().text();
  if (attempt.ended_at_redirect()) return attempt.head->reason;
  const auto reason = extract_error_reason(*attempt.head);
  return fmt::format("{}: {}{}{}", request.path.substr(0, request.path.find('?')), attempt.status(),
                     reason.empty() ? "" : ", ", reason);
}

// True for the bookie requests that read the metadata store. While the store is down, such a request blocks the
// bookie's whole HTTP server.
bool can_block_bookie(const inventory::Request& request) {
  return request.endpoint == Endpoint::kLedgerList || request.endpoint == Endpoint::kRegisteredBookies;
}

bool can_postpone_in(Pass pass) { return pass == Pass::kFirst || pass == Pass::kUnsentRequests; }

Error skipped_request_error(FailureScope failure_scope, const std::string& cause) {
  switch (failure_scope) {
    case FailureScope::kTopic:
      return {Errc::kNetwork, "not requested, because other requests about the topic failed: " + cause};
    case FailureScope::kNamespace:
      return {Errc::kNetwork, "not requested, because other requests about the namespace failed: " + cause};
    case FailureScope::kServer:
      return {Errc::kCancelled, "not requested, because other requests to the server failed: " + cause};
    case FailureScope::kNothing:
      break;
  }
  return {Errc::kNetwork, "not requested, because the poll ran out of time after a failure: " + cause};
}

}  // namespace

namespace asio = boost::asio;

AdminClient::AdminClient(Transport& transport, Observer& observer, Duration timeout, RequestLimits limits)
    : transport_(transport), observer_(observer), timeout_(timeout), limits_(limits) {}

void AdminClient::begin_poll() {
  for (auto& [id, queue] : queues_) {
    queue.breakers = Breakers(timeout_);
    queue.earlier_failures.clear();
    queue.health = {};
  }
  for (auto& [origin, server] : servers_) {
    server.failed_last_poll = !std::exchange(server.has_succeeded, false);
    server.has_responded = false;
    server.health = {};
  }
}

void AdminClient::retain_canaries(const std::function<bool(const inventory::Request&)>& keep) {
  const auto is_outdated = [&](const auto& item) {
    const auto& canaries = item.second.canaries;
    return !canaries.latest() || !keep(canaries.latest()->request) || !keep(canaries.fastest()->request);
  };
  for (auto& [id, queue] : queues_) std::erase_if(queue.endpoints, is_outdated);
}

void AdminClient::retain_servers(const std::function<bool(const std::string&)>& keep) {
  std::erase_if(queues_, [&](const auto& item) { return !keep(item.first.server); });
  // Keep a server that responded in this poll or is still ejected, even if `keep` rejects it. The caller may not know
  // all addresses: broker IDs lack the TLS port, and a tenant admin cannot list the brokers.
  std::erase_if(servers_, [&](const auto& item) {
    const auto& [origin, server] = item;
    return !keep(origin.authority()) && !server.has_responded && server.ejected_until < now();
  });
}

AdminClient::Queue& AdminClient::find_or_create_queue(const QueueId& id) {
  auto found = queues_.find(id);
  if (found == queues_.end())
    found = queues_.emplace(id, Queue{ConcurrencyLimit(limits_.stats_in_flight), Breakers(timeout_)}).first;
  found->second.limit.set_max(max_in_flight(id.kind, found->second));
  return found->second;
}

int AdminClient::max_in_flight(QueueKind kind, const Queue& queue) const {
  // Limit the concurrency to the number of requests that the rate limit allows in kMaxWaitSeconds. More requests would
  // only wait for their turn, and could keep the poll running past its deadline.
  constexpr double kMaxWaitSeconds = 0.2;
  const auto requests_within = [](double seconds, double per_second, int low, int high) {
    return static_cast<int>(std::clamp<double>(per_second * seconds, low, high));
  };
  switch (kind) {
    case QueueKind::kStats:
      return requests_within(kMaxWaitSeconds, limits_.stats_per_second, limits_.stats_in_flight,
                             limits_.max_stats_in_flight);
    case QueueKind::kMetadata:
      return requests_within(kMaxWaitSeconds, limits_.metadata_per_second, 2, kMaxMetadataInFlight);
    case QueueKind::kOther:
      break;
  }
  // This queue has no rate limit. It grows only as far as the distance to the server keeps it below the metadata rate.
  const std::chrono::duration<double> round_trip = queue.lowest_latency.value_or(Duration{0});
  return requests_within(round_trip.count(), limits_.metadata_per_second, limits_.stats_in_flight,
                         limits_.max_stats_in_flight);
}

// A request that goes directly to a broker needs no remembered owner, because the broker stats have named the owner.
// The broker list may have changed since the redirect, so the transport checks the owner again before each request.
std::optional<urls::Origin> AdminClient::remembered_owner(const Call& call) const {
  if (!call.follows_redirects || !transport_.broker_count_behind_url()) return std::nullopt;
  std::optional<urls::Origin> owner = owners_.find(call.request, now());
  if (!owner || !ejection_reason(*owner).empty() || !transport_.allows_redirect(call.request, *owner))
    return std::nullopt;
  return owner;
}

int AdminClient::allowed_in_flight(const QueueId& id) {
  const Queue& queue = find_or_create_queue(id);
  const int limit = queue.limit.allowed_in_flight();
  // An overload test can take seconds, so back off as soon as it is overdue. Allow one request beside it, in case only
  // the test's topic hangs.
  for (const auto& [endpoint, state] : queue.endpoints) {
    if (now() > state.latency_check_overdue) return std::min(limit, 2);
  }
  return limit;
}

bool AdminClient::is_ejected(const inventory::Request& request) const {
  return !ejection_reason(transport_.origin_of(request)).empty();
}

std::string AdminClient::ejection_reason(const urls::Origin& origin) const {
  const auto found = servers_.find(origin);
  return found != servers_.end() && now() < found->second.ejected_until ? found->second.ejection_reason : "";
}

// The longer the failed attempt took, the longer the server gets no topic requests: one second after a refused
// connection, and two minutes after a timeout of the default length.
void AdminClient::eject(const Attempt& attempt) {
  auto& server = servers_[*attempt.server];
  server.ejected_until = now() + std::chrono::seconds{1} + std::min(10 * (now() - attempt.sent), 4 * timeout_);
  server.has_responded = false;
  server.ejection_reason = error_text({}, attempt);
  server.refuses_connections = attempt.connect_failed;
}

// Returns a short timeout based on the server's mean latency, for a request that can be retried after the rest of its
// queue.
Duration AdminClient::short_timeout(const urls::Origin& origin) {
  return std::chrono::seconds{1} + std::chrono::ceil<Duration>(4 * servers_[origin].mean_latency);
}

// Returns the timeout for a health check or an optional request.
Duration AdminClient::health_check_timeout(const urls::Origin& origin) {
  return std::max(timeout_ / 10, short_timeout(origin));
}

std::optional<Duration> AdminClient::choose_timeout(const Call& call) {
  if (call.method != http::Method::kGet || call.request.target == model::Target::kBookie) return std::nullopt;
  const auto origin = transport_.origin_of(call.request);
  if (call.request.is_optional || is_ejected(call.request)) return health_check_timeout(origin);
  const auto& breakers = find_or_create_queue(call.queue).breakers;
  if (!breakers.should_shorten_timeout({call.request, call.method})) return std::nullopt;
  return can_postpone_in(breakers.pass()) ? short_timeout(origin) : std::max(timeout_ / 3, short_timeout(origin));
}

// Returns a failed or postponed response if the request must not be sent now, and otherwise nullopt.
std::optional<Response> AdminClient::response_if_blocked(const Call& call, const FailedAttempts& failures) {
  const auto give_up = [&](FailureScope failure_scope, const std::string& cause) {
    if (failures.last) return Response{Delivery::kFinal, *failures.last};
    return Response{Delivery::kSkipped, {skipped_request_error(failure_scope, cause)}};
  };
  // While a server is ejected as unresponsive, block its topic requests. Still send other requests, such as for broker
  // stats, to notice when the server recovers.
  if (!call.request.topic.empty() && is_ejected(call.request))
    return give_up(FailureScope::kServer, ejection_reason(transport_.origin_of(call.request)));
  const auto& queue = find_or_create_queue(call.queue);
  const auto pass = queue.breakers.pass();
  const bool lacks_time = pass == Pass::kEnded || (failures.last && now() + failures.last->took >= deadline_);
  if (lacks_time) return give_up(FailureScope::kNothing, queue.last_error);
  const auto failure_scope = queue.breakers.find_open_breaker({call.request, call.method}, now());
  if (can_postpone_in(pass) && (failure_scope != FailureScope::kNothing || failures.was_postponed))
    return Response{Delivery::kPostponed};
  if (failure_scope != FailureScope::kNothing) return give_up(failure_scope, queue.last_error);
  return std::nullopt;
}

asio::awaitable<Response> AdminClient::send(Call call) {
  auto& earlier_failures = find_or_create_queue(call.queue).earlier_failures;
  FailedAttempts failures;
  if (auto earlier = earlier_failures.extract(call.request.path)) failures = std::move(earlier.mapped());
  auto response = co_await send_with_retries(&call, &failures);
  const bool will_be_resent = response.delivery == Delivery::kPostponed || response.delivery == Delivery::kRepeatable;
  if (will_be_resent && failures.last) earlier_failures[call.request.path] = std::move(failures);
  co_return response;
}

asio::awaitable<Response> AdminClient::send_with_retries(const Call* call, FailedAttempts* failures) {
  const auto& request = call->request;
  auto& queue = find_or_create_queue(call->queue);
  bool may_repeat = !request.is_optional && !can_block_bookie(request);
  const http::BodySink sink = [&](std::string_view chunk) {
    // A streamed response cannot be retried once the caller has consumed part of it.
    if (inventory::is_streamed(request.endpoint)) may_repeat = false;
    return call->sink(chunk);
  };
  while (true) {
    co_await servers_[transport_.origin_of(request)].health.failing.wait_until_open();
    co_await queue.health.failing.wait_until_open();
    if (call->queue.kind == QueueKind::kStats) {
      // Stats requests also wait while the server's metadata queue reports an outage, because a topic's first
      // internalStats request reads the metadata store. The stats queue cannot detect that outage itself: its health
      // check repeats a request that the broker answers from its cache.
      const QueueId metadata{call->queue.server, QueueKind::kMetadata};
      co_await find_or_create_queue(metadata).health.failing.wait_until_open();
    }
    if (auto refusal = response_if_blocked(*call, *failures)) co_return std::move(*refusal);
    if (!failures->last) retry_budget_.on_first_attempt();
    if (failures->last && call->method == http::Method::kGet) co_await back_off(failures->count);
    co_await wait_for_rate_limits(call);

    Response response;
    response.attempt = co_await send_to_owner(call, sink);
    const auto fault = classify_failure(request, response.attempt);
    if (fault == FailureKind::kNone) co_await on_success(call, &response.attempt);
    if (fault == FailureKind::kNone || fault == FailureKind::kPermanent || !may_repeat) co_return response;

    failures->last = response.attempt;
    const auto next = co_await on_failure(call, failures);
    if (next == FailureAction::kPostpone) response.delivery = Delivery::kPostponed;
    if (next != FailureAction::kRetry) co_return response;
    if (call->method != http::Method::kGet) {
      // The caller retries a failed DELETE itself, after checking again that the subscription is safe to remove. Back
      // off now, so that the DELETE can follow that check immediately.
      co_await back_off(failures->count);
      response.delivery = Delivery::kRepeatable;
      co_return response;
    }
  }
}

asio::awaitable<void> AdminClient::wait_for_rate_limits(const Call* call) {
  constexpr Spacing kSecond{1000};
  auto& queue = find_or_create_queue(call->queue);
  // Do not slow down DELETE requests. Cleanup has just checked that the subscription is unused, and a pause would give
  // a consumer time to connect.
  auto spacing = call->method == http::Method::kGet ? queue.limit.spacing() : Spacing{0};
  if (call->queue.kind == QueueKind::kStats) spacing = std::max(spacing, kSecond / limits_.stats_per_second);
  co_await sleep_until(queue.rate.reserve(now(), spacing));
  if (call->queue.kind == QueueKind::kMetadata)
    co_await sleep_until(metadata_rate_.reserve(now(), kSecond / limits_.metadata_per_second));
  const urls::Origin first_server = remembered_owner(*call).value_or(transport_.origin_of(call->request));
  co_await sleep_until(servers_[first_server].throttle.reserve(now()));
}

// Waits before a retry, with exponential backoff and jitter. Five retries wait for over a second in total, which
// outlasts the window of a broker's rate limit.
asio::awaitable<void> AdminClient::back_off(int failures) {
  const auto pause = Duration{20} * (1 << failures);
  const auto jitter = pause * static_cast<int>(random_() % 50) / 100;
  co_await sleep_until(now() + pause + jitter);
  co_await sleep_until(retry_budget_.reserve(now()));
}

// Sends a request. If the topic's broker is reachable only through a load balancer, repeats the request until the load
// balancer selects that broker.
asio::awaitable<Attempt> AdminClient::send_to_owner(const Call* call, http::BodySink sink) {
  // With this many attempts per broker, a random load balancer misses the topic's broker less than once in 100,000
  // requests.
  constexpr std::size_t kAttemptsPerBroker = 16;
  // Use a new connection for a request that can block a bookie. On a pooled connection, the HTTP client would repeat
  // the request after a failure.
  AttemptOptions options{transport_.origin_of(call->request),
                         call->method,
                         choose_timeout(*call),
                         /*new_connection=*/can_block_bookie(call->request),
                         call->follows_redirects,
                         /*may_change_host=*/true};
  options.json = call->json;
  options.may_send = call->may_send;
  const auto started = now();
  for (std::size_t attempts = 1;; ++attempts) {
    auto attempt = co_await send_to_first_server(call, options, sink);
    if (transport_.broker_count_behind_url())
      owners_.update(call->request, attempt.url_host.value_or(options.server), attempt, now());
    if (!attempt.ended_at_redirect() || !call->follows_redirects) co_return attempt;
    if (attempt.connect_failed) eject(attempt);
    auto& owner = servers_[*attempt.server];
    const auto brokers = transport_.broker_count_behind_url();
    if (!brokers || !owner.refuses_connections || now() < owner.missed_by_balancer_until) co_return attempt;
    if (attempts >= kAttemptsPerBroker * std::max(*brokers, servers_.size())) {
      owner.missed_by_balancer_until = now() + std::chrono::seconds{1} + 30 * (now() - started);
      co_return attempt;
    }
    // Open a new connection three times out of four, so that the load balancer picks a broker again. The randomness
    // keeps concurrent requests from always reaching the same broker through a round-robin balancer.
    options.new_connection = random_() % 4 != 0;
  }
}

// Sends a request to the topic's remembered owner, or else to `options.server`.
asio::awaitable<Attempt> AdminClient::send_to_first_server(const Call* call, AttemptOptions options,
                                                           http::BodySink sink) {
  if (const std::optional<urls::Origin> owner = remembered_owner(*call)) {
    AttemptOptions direct = options;
    direct.server = *owner;
    direct.may_change_host = false;
    call->on_attempt();
    Attempt attempt = co_await send_once(call->request, direct, sink);
    // If the owner has stopped, the configured URL knows the new one. A DELETE must closely follow its guards, so it
    // goes there only if it was not sent, and the connection has failed at once.
    if (attempt.head) co_return attempt;
    const bool tries_url = call->method == http::Method::kGet
                               ? attempt.connect_failed || attempt.head.error().code() == Errc::kNetwork ||
                                     attempt.head.error().code() == Errc::kTruncated
                               : attempt.connect_failed && attempt.took < std::chrono::seconds{1};
    if (!tries_url) co_return attempt;
  }
  call->on_attempt();
  co_return co_await send_once(call->request, options, sink);
}

asio::awaitable<Attempt> AdminClient::send_once(inventory::Request request, AttemptOptions options,
                                                http::BodySink sink) {
  options.ejection_reason = [this](const urls::Origin& origin) { return ejection_reason(origin); };
  const auto sent = now();
  observer_.on_request_start(request.endpoint, request.name);
  auto attempt = co_await transport_.send(request, options, std::move(sink));
  observer_.on_request_end(request.endpoint, request.name);
  attempt.sent = sent;
  attempt.took = now() - sent;
  if (!attempt.head) {
    observer_.on_failure(request.endpoint, attempt.head.error(), attempt.took);
    co_return attempt;
  }
  observer_.on_response(request.endpoint, attempt.status(), attempt.took);
  auto& server = servers_[attempt.url_host.value_or(options.server)];
  server.has_responded = true;
  server.ejected_until = {};
  server.throttle.on_response(attempt.status());
  co_return attempt;
}

asio::awaitable<Attempt> AdminClient::send_probe(HealthProbe probe) {
  const AttemptOptions options{probe.server, http::Method::kGet, probe.timeout};
  const http::BodySink discard = [](std::string_view /*chunk*/) { return Result<void>{}; };
  co_return co_await send_once(probe.request, options, discard);
}

asio::awaitable<void> AdminClient::on_success(const Call* call, const Attempt* attempt) {
  const auto& request = call->request;
  auto& queue = find_or_create_queue(call->queue);
  auto& server = servers_[transport_.origin_of(request)];
  server.has_succeeded = true;
  server.failed_last_poll = false;
  if (!inventory::is_streamed(request.endpoint)) server.mean_latency += (attempt->took - server.mean_latency) / 16;
  queue.breakers.on_success({request, call->method});
  queue.lowest_latency = std::min(attempt->took, queue.lowest_latency.value_or(Duration::max()));
  if (!queue.limit.was_sent_after_decrease(attempt->sent)) co_return;
  queue.limit.on_success(attempt->took);
  const bool reacts_to_latency =
      call->queue.kind != QueueKind::kOther || limits_.max_stats_in_flight > limits_.stats_in_flight;
  const bool is_canary = !request.topic.empty() || (reacts_to_latency && !request.ns.empty());
  if (!is_canary || call->method != http::Method::kGet || attempt->status() >= 300) co_return;

  auto& endpoint = queue.endpoints[request.endpoint];
  const auto latency = endpoint.canaries.add(request, attempt->took, now());
  // The test for overload holds back the response, which would age the last check of a cleanup.
  const bool is_last_check = call->queue.kind == QueueKind::kOther &&
                             (request.endpoint == Endpoint::kStats || request.endpoint == Endpoint::kInternalStats ||
                              request.endpoint == Endpoint::kPolicies);
  if (latency == Canaries::Latency::kUnknown || !reacts_to_latency || is_last_check) co_return;
  if (latency == Canaries::Latency::kHigh) {
    // Slow responses may only mean that the topics are large. To test for overload, repeat the fastest earlier request
    // and see whether it is now slow too.
    const int in_flight = queue.limit.allowed_in_flight();
    if (now() < endpoint.next_latency_check && in_flight <= endpoint.in_flight_at_latency_check + 1) co_return;
    endpoint.in_flight_at_latency_check = in_flight;
    endpoint.next_latency_check = now() + timeout_;
    const auto tolerated = endpoint.canaries.tolerated_latency();
    const auto& fastest = endpoint.canaries.fastest()->request;
    const HealthProbe probe{fastest, transport_.origin_of(fastest), timeout_};
    endpoint.latency_check_overdue = now() + tolerated;
    const auto repeated = co_await send_probe(probe);
    endpoint.latency_check_overdue = Instant::max();
    const auto fault = classify_failure(probe.request, repeated);
    if (fault != FailureKind::kNone && fault != FailureKind::kBusy) {
      endpoint.canaries = {};
    } else if (repeated.took > tolerated) {
      queue.limit.on_high_latency(Spacing{repeated.took} / tolerated, now());
      endpoint.is_overloaded = true;
      endpoint.next_latency_check = now();
      co_return;
    }
    endpoint.next_latency_check = now() + std::chrono::seconds{1};
  }
  if (std::exchange(endpoint.is_overloaded, false)) queue.limit.on_normal_latency();
}

asio::awaitable<AdminClient::FailureAction> AdminClient::on_failure(const Call* call, FailedAttempts* failures) {
  constexpr int kMaxBusyAttempts = 6;
  constexpr int kMaxOutages = 3;
  const auto& attempt = *failures->last;
  const auto fault = classify_failure(call->request, attempt);
  auto& queue = find_or_create_queue(call->queue);
  queue.last_error = error_text(call->request, attempt);
  ++failures->count;

  // If every request to this server failed in the last poll, retry only topic requests. The others wait for the next
  // poll.
  const bool retries_help = !call->request.topic.empty() || !servers_[*attempt.server].failed_last_poll;
  const bool is_first = failures->count == 1 && !failures->was_postponed;
  // Do not lower the concurrency yet for a timeout or HTTP 500, which usually affects only one topic. wait_out_outage()
  // below checks whether the whole server fails.
  const bool suggests_overload = !attempt.timed_out() && attempt.status() != 500;
  if (is_first && suggests_overload) queue.limit.on_error(attempt.sent, now());
  if (fault == FailureKind::kBusy) {
    // HTTP 503 may affect only this topic. If the request can be postponed, retry it just once, so that the queue moves
    // on.
    const bool retries_only_once = attempt.status() == 503 && can_postpone_in(queue.breakers.pass());
    if (retries_help && failures->count < (retries_only_once ? 2 : kMaxBusyAttempts)) co_return FailureAction::kRetry;
  }
  if (call->request.target == model::Target::kBookie) co_return FailureAction::kGiveUp;
  // The transport has moved on to the URL's next host, but sends only a GET there by itself.
  if (call->method != http::Method::kGet && attempt.has_gateway_error() && attempt.ended_at_replaceable_host() &&
      std::cmp_less_equal(failures->count, attempt.other_url_hosts))
    co_return FailureAction::kRetry;

  const bool outage_has_ended = co_await wait_out_outage(call, &attempt);
  if (outage_has_ended && ++failures->outages <= kMaxOutages) {
    queue.limit.on_error(attempt.sent, now());
    failures->count = 0;
    co_return FailureAction::kRetry;
  }
  if (fault == FailureKind::kTopicMaybeDeleted) co_return FailureAction::kGiveUp;
  const bool server_is_down = !ejection_reason(*attempt.server).empty();
  // The transport has moved on to the URL's next host. That is no reason to repeat a DELETE that may have been sent.
  const bool can_use_next_host = attempt.ended_at_replaceable_host() && !is_ejected(call->request) &&
                                 std::cmp_less_equal(failures->count, attempt.other_url_hosts) &&
                                 (call->method == http::Method::kGet || attempt.connect_failed);
  if (server_is_down && can_use_next_host) co_return FailureAction::kRetry;
  if (server_is_down && !call->request.topic.empty()) co_return FailureAction::kGiveUp;
  const bool may_postpone = retries_help && can_postpone_in(queue.breakers.pass());
  const bool is_refused_removal = call->method != http::Method::kGet && fault == FailureKind::kError;
  const bool would_fail_again =
      server_is_down || is_refused_removal || queue.breakers.is_blocked_by_change_events({call->request, call->method});
  if (is_first && retries_help && !may_postpone && !would_fail_again) co_return FailureAction::kRetry;

  queue.breakers.on_failure({call->request, call->method}, attempt.sent, now(), attempt.timed_out());
  if (!may_postpone || server_is_down) co_return FailureAction::kGiveUp;
  failures->was_postponed = true;
  failures->count = 0;
  co_return FailureAction::kPostpone;
}

// Returns the requests for a health check: earlier successful requests to the same endpoint as `call`, but about other
// topics.
std::vector<AdminClient::HealthProbe> AdminClient::health_probes_for(const Call& call) {
  const auto& canaries = find_or_create_queue(call.queue).endpoints[call.request.endpoint].canaries;
  std::vector<HealthProbe> probes;
  for (const auto& canary : {canaries.fastest(), canaries.latest()}) {
    if (!canary || is_ejected(canary->request)) continue;
    if (model::without_partition(canary->request.topic) == model::without_partition(call.request.topic)) continue;
    const auto origin = transport_.origin_of(canary->request);
    probes.push_back({canary->request, origin, health_check_timeout(origin) + 2 * canary->took});
  }
  return probes;
}

// Checks the server's health after a failed request, and waits while the server is down. Returns true if there was an
// outage and it has ended. Ejects a server that still does not respond.
asio::awaitable<bool> AdminClient::wait_out_outage(const Call* call, const Attempt* failed) {
  auto& queue = find_or_create_queue(call->queue);
  auto& server = servers_[*failed->server];
  const auto has_recovered = [&] { return failed->sent < std::max(server.health.recovered, queue.health.recovered); };
  const auto is_down = [&] { return !ejection_reason(*failed->server).empty(); };
  const auto give_up = failed->sent + 2 * timeout_;

  co_await server.health.running.wait_until_open();
  if (!failed->head && !has_recovered() && !is_down()) {
    // Choose how long to wait for the server to recover. Wait longest after a timeout, and less after a connection
    // error, because a stopped broker's topics move to other brokers. Do not wait for a server that has not responded
    // in this poll, or that another host of the URL can replace.
    auto until = failed->timed_out() ? give_up : failed->sent + timeout_ / 3;
    if (!server.has_responded || failed->ended_at_replaceable_host()) until = now();
    const inventory::Request version{
        {Endpoint::kVersion}, model::Target::kBroker, call->request.name, pulsar::fixed_path(Endpoint::kVersion)};
    const std::vector<HealthProbe> liveness{{version, *failed->server, health_check_timeout(*failed->server)}};
    bool is_alive = false;
    if (server.has_responded || !failed->connect_failed)
      is_alive = co_await check_health(&server.health, liveness, until);
    if (!is_alive) eject(*failed);
  }
  if (is_down()) co_return false;

  const bool is_being_checked = queue.health.running.is_closed();
  co_await queue.health.running.wait_until_open();
  auto canaries = health_probes_for(*call);
  // If many topics have failed and no request has succeeded, there is no earlier request to repeat as a health check.
  // After HTTP 429 or 503, repeat the failed request instead.
  if (classify_failure(call->request, *failed) == FailureKind::kBusy && call->method == http::Method::kGet &&
      !queue.health.has_given_up && queue.breakers.has_many_failures_and_no_success({call->request, call->method}))
    canaries.push_back({call->request, transport_.origin_of(call->request), timeout_ / 3});
  if (!is_being_checked && !has_recovered() && !canaries.empty()) {
    const bool is_healthy = co_await check_health(&queue.health, canaries, give_up);
    // The server is healthy and only the topic has failed, so let the concurrency limit rise again.
    if (is_healthy) queue.limit.on_success(Duration{0});
    // The health check never succeeded, possibly because the topics that it requests are broken. Discard its saved
    // requests, and leave further failures to the circuit breakers.
    if (!is_healthy) queue.endpoints[call->request.endpoint].canaries = {};
  }
  co_return has_recovered();
}

// Repeats the probes, with growing pauses and timeouts, until one succeeds or it is time to give up.
asio::awaitable<bool> AdminClient::check_health(HealthCheck* check, std::vector<HealthProbe> probes, Instant give_up) {
  constexpr Duration kMaxPause = std::chrono::seconds{2};
  bool is_healthy = false;
  const auto executor = co_await asio::this_coro::executor;
  const async::Gate::Closure running = check->running.close(executor);
  async::Gate::Closure failing;
  for (Duration pause{100};; pause = std::min(2 * pause, kMaxPause)) {
    for (auto& probe : probes) {
      const auto attempt = co_await send_probe(probe);
      // For the version endpoint, any HTTP status shows that the server is alive.
      is_healthy = probe.request.endpoint == Endpoint::kVersion
                       ? attempt.status() != 0
                       : classify_failure(probe.request, attempt) == FailureKind::kNone;
      if (is_healthy || (failing && now() >= give_up)) break;
      if (attempt.timed_out()) probe.timeout = std::max(probe.timeout, std::min(2 * probe.timeout, timeout_ / 3));
    }
    if (is_healthy || now() >= std::min(give_up, deadline_)) break;
    if (!failing) failing = check->failing.close(executor);
    co_await sleep_until(now() + pause);
  }
  if (is_healthy && failing) check->recovered = now();
  check->has_given_up = !is_healthy;
  co_return is_healthy;
}

asio::awaitable<void> AdminClient::sleep_until(Instant time) {
  if (time <= now()) co_return;
  const bool is_running = co_await transport_.sleep_for(time - now());
  if (!is_running) deadline_ = now();
}

}  // namespace tidemark::collect
