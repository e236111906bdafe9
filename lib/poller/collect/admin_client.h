#pragma once

#include <boost/asio/awaitable.hpp>
#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "http/spawn.h"
#include "poller/collect/breakers.h"
#include "poller/collect/canaries.h"
#include "poller/collect/limits.h"
#include "poller/collect/observer.h"
#include "poller/collect/topic_owners.h"
#include "poller/collect/transport.h"

namespace tidemark::collect {

enum class QueueKind : std::uint8_t {
  kStats,     // the broker answers from its memory
  kMetadata,  // the broker reads the metadata store, which all brokers share
  kOther,     // list and cleanup requests, which are rate-limited only after HTTP 429
};

// Identifies a request queue. Each server has its own queues, so that a hung server does not delay requests to other
// servers.
struct QueueId {
  std::string server;  // "host:port"
  QueueKind kind = QueueKind::kOther;

  std::strong_ordering operator<=>(const QueueId&) const = default;
};

struct RequestLimits {
  // The number of concurrent requests with which every queue starts.
  int stats_in_flight = 1;
  double stats_per_second = 1;     // stats requests per second to each broker
  double metadata_per_second = 1;  // metadata requests per second to all brokers together
  // The queues of the kinds kStats and kOther grow to this many concurrent requests while their server responds
  // quickly.
  int max_stats_in_flight = stats_in_flight;
};

inline constexpr int kMaxMetadataInFlight = 16;

// A request for AdminClient::send(), with its queue and the callbacks that receive the response.
struct Call {
  inventory::Request request;
  QueueId queue;
  http::BodySink sink;  // receives the body of a 2xx response as it arrives
  // Called before each attempt, so that the caller can discard the partial body of a failed attempt. Streamed endpoints
  // need not do so, because they are not retried once `sink` has received data.
  std::function<void()> on_attempt = [] {};
  http::Method method = http::Method::kGet;
  bool follows_redirects = true;
  std::string json = {};                // the body of a PUT request
  std::function<bool()> may_send = {};  // see http::GetOptions; also called after each redirect
};

// How AdminClient::send() ended, and whether the caller should send the request again.
enum class Delivery : std::uint8_t {
  kFinal,  // a response, or a failure that gets no further attempt
  // Not sent, because related requests keep failing or the poll's time is up. The error is Errc::kCancelled if the
  // whole server fails.
  kSkipped,
  // Put off until the next pass over the queue. The caller's job must stop, and send the request again when it is
  // resumed.
  kPostponed,
  kRepeatable,  // a DELETE failed; the caller may send it again after checking the subscription
};

struct Response {
  Delivery delivery = Delivery::kFinal;
  Attempt attempt = {};
};

// Sends all requests of tidemark and tidemark-cleanup to Pulsar, with rate limits, retries and circuit breakers. See
// "The request path" in docs/development/architecture.md. I/O thread only.
class AdminClient {
 public:
  // The references must outlive the client. `timeout` is poll.request_timeout.
  AdminClient(Transport& transport, Observer& observer, Duration timeout, RequestLimits limits);

  // Sends a request, with retries. The result can be Delivery::kPostponed only while a Dispatcher runs the request's
  // queue.
  boost::asio::awaitable<Response> send(Call call);

  // Resets the circuit breakers, health checks and failure counts. Call before each poll.
  void begin_poll();
  // After this time, requests get no retry and do not wait for the end of an outage.
  void set_deadline(Instant deadline) { deadline_ = deadline; }
  void set_limits(RequestLimits limits) { limits_ = limits; }
  // retain_canaries() drops the saved health check requests for which `keep` returns false, such as a request that
  // would now load its topic. retain_servers() likewise drops the state of servers, such as those that left the
  // cluster. Call both only while no request is in flight.
  void retain_canaries(const std::function<bool(const inventory::Request&)>& keep);
  void retain_servers(const std::function<bool(const std::string& name)>& keep);
  // Whether the request's server is temporarily excluded (ejected) because it does not respond. An ejected server gets
  // no per-topic requests.
  bool is_ejected(const inventory::Request& request) const;

  // The Dispatcher uses the next two functions to run a queue.
  int allowed_in_flight(const QueueId& id);
  void begin_pass(const QueueId& id, Pass pass) { find_or_create_queue(id).breakers.begin_pass(pass); }
  Instant now() const { return transport_.now(); }
  Instant deadline() const { return deadline_; }

 private:
  // The failed attempts of a request.
  struct FailedAttempts {
    std::optional<Attempt> last;
    int count = 0;  // failures since the request was last postponed or an outage ended
    int outages = 0;
    bool was_postponed = false;
  };
  // The state of a health check, which all requests that fail at the same time share.
  struct HealthCheck {
    async::Gate running;  // closed during the check
    async::Gate failing;  // closed from the check's first failure to its end; new requests wait for it
    bool has_given_up = false;
    Instant recovered;  // when the last outage ended
  };
  struct EndpointState {
    // Successful requests that can be repeated as a health check.
    Canaries canaries;
    bool is_overloaded = false;
    // When high latency may trigger the next overload test, which repeats the fastest earlier request. The test can run
    // sooner if the concurrency limit has risen by more than one since the last test.
    Instant next_latency_check;
    int in_flight_at_latency_check = 0;
    // While an overload test runs: the time after which its response can only show an overload.
    Instant latency_check_overdue = Instant::max();
  };
  struct Queue {
    ConcurrencyLimit limit;
    Breakers breakers;
    RateLimiter rate = {};
    HealthCheck health = {};
    std::map<pulsar::Endpoint, EndpointState> endpoints = {};
    // The failures of requests that will be sent again, by path.
    std::map<std::string, FailedAttempts> earlier_failures = {};
    std::string last_error = {};
    std::optional<Duration> lowest_latency = {};  // of all successful requests; about the network's round trip
  };
  struct Server {
    Throttle throttle;
    HealthCheck health;
    Spacing mean_latency{0};
    bool has_responded = false;     // the server has sent any response in this poll
    bool has_succeeded = false;     // a request to the server has succeeded in this poll
    bool failed_last_poll = false;  // no request has succeeded since the previous poll began
    Instant ejected_until;
    std::string ejection_reason;
    bool refuses_connections = false;
    // If a load balancer never selected this broker despite many attempts, the client stops repeating requests to reach
    // the broker until this time.
    Instant missed_by_balancer_until;
  };
  struct HealthProbe {
    inventory::Request request;
    urls::Origin server;
    Duration timeout;
  };
  enum class FailureAction : std::uint8_t { kRetry, kPostpone, kGiveUp };

  Queue& find_or_create_queue(const QueueId& id);
  int max_in_flight(QueueKind kind, const Queue& queue) const;
  // Returns the broker to which the request can go instead of the configured URL, if there is one.
  std::optional<urls::Origin> remembered_owner(const Call& call) const;
  std::string ejection_reason(const urls::Origin& origin) const;
  // Temporarily stops topic requests to the server of the failed attempt.
  void eject(const Attempt& attempt);
  Duration short_timeout(const urls::Origin& origin);
  Duration health_check_timeout(const urls::Origin& origin);
  // Returns a special timeout for the request, such as after earlier timeouts, or nullopt for the configured timeout.
  std::optional<Duration> choose_timeout(const Call& call);
  std::optional<Response> response_if_blocked(const Call& call, const FailedAttempts& failures);
  std::vector<HealthProbe> health_probes_for(const Call& call);

  // The pointer arguments of these coroutines stay valid across suspensions, because they point to members or into the
  // coroutine frame of send().
  boost::asio::awaitable<Response> send_with_retries(const Call* call, FailedAttempts* failures);
  boost::asio::awaitable<Attempt> send_to_owner(const Call* call, http::BodySink sink);
  boost::asio::awaitable<Attempt> send_to_first_server(const Call* call, AttemptOptions options, http::BodySink sink);
  boost::asio::awaitable<Attempt> send_once(inventory::Request request, AttemptOptions options, http::BodySink sink);
  boost::asio::awaitable<Attempt> send_probe(HealthProbe probe);
  boost::asio::awaitable<void> wait_for_rate_limits(const Call* call);
  boost::asio::awaitable<void> back_off(int failures);
  boost::asio::awaitable<void> on_success(const Call* call, const Attempt* attempt);
  boost::asio::awaitable<FailureAction> on_failure(const Call* call, FailedAttempts* failures);
  boost::asio::awaitable<bool> wait_out_outage(const Call* call, const Attempt* failed);
  boost::asio::awaitable<bool> check_health(HealthCheck* check, std::vector<HealthProbe> probes, Instant give_up);
  boost::asio::awaitable<void> sleep_until(Instant time);

  Transport& transport_;
  Observer& observer_;
  Duration timeout_;
  RequestLimits limits_;
  Instant deadline_ = Instant::max();
  std::map<QueueId, Queue> queues_;
  std::map<urls::Origin, Server> servers_;
  TopicOwners owners_;
  RateLimiter metadata_rate_;
  RetryBudget retry_budget_;
  std::minstd_rand random_;
};

}  // namespace tidemark::collect
