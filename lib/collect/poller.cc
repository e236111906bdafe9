#include "collect/poller.h"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <functional>
#include <utility>

#include "async/spawn.h"
#include "formats/text/escape.h"
#include "pulsar/broker_stats_reader.h"
#include "pulsar/cluster_responses.h"
#include "pulsar/internal_stats.h"

namespace tidemark::collect {
namespace {

using pulsar::Endpoint;

// Each broker has a request queue, named by its ID. Metadata requests share this cluster-wide queue.
constexpr const char* kMetadataQueue = "metadata";
// The growing pauses between this many retries outlast the one-second window of a broker's rate limit.
constexpr int kMaxRetries = 7;

std::int64_t steady_ms() {
  return std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

bool is_decode_error(const Error& error) {
  return error.code() == Errc::kMalformed || error.code() == Errc::kTruncated || error.code() == Errc::kTooLarge;
}

bool is_metadata(Endpoint endpoint) {
  return endpoint == Endpoint::kInternalInfo || endpoint == Endpoint::kSchemaMetadata ||
         endpoint == Endpoint::kPartitions || endpoint == Endpoint::kSegmentLayout ||
         endpoint == Endpoint::kSegmentStats;
}

// In the per-topic access modes, internal-info is sent together with the topic's other requests.
std::string queue_of(const inventory::Request& request, const inventory::AccessDetector& access) {
  const bool in_sweep = access.is_per_topic() && request.endpoint == Endpoint::kInternalInfo;
  return is_metadata(request.endpoint) && !in_sweep ? kMetadataQueue : request.name;
}

// Brokers return HTTP 500 instead of 404 for the internal-info of a deleted topic.
int normalized_status(Endpoint endpoint, int status) {
  return endpoint == Endpoint::kInternalInfo && status == 500 ? 404 : status;
}

// HTTP 404 is normal for a topic that was just deleted, and for a bookie whose admin API is disabled.
bool is_expected(const inventory::Request& request, const model::Exchange& exchange) {
  const int status = exchange.status;
  const auto endpoint = request.endpoint;
  if (is_topic_policy(endpoint)) return status == 200 || inventory::means_no_topic_policy(status);
  if (endpoint == Endpoint::kFunctions) return status == 200 || pulsar::means_no_function_worker(status);
  // A broker with scalableTopicsEnabled=false does not have this endpoint.
  if (endpoint == Endpoint::kScalableTopics) return status == 200 || status == 404;
  if (endpoint == Endpoint::kInternalInfo && inventory::may_mean_no_topic(exchange)) return true;
  if (status != 404) return status == 200;
  if (request.target == model::Target::kBookie) return endpoint != Endpoint::kBookieMetrics;
  return endpoint == Endpoint::kStats || endpoint == Endpoint::kInternalStats || is_metadata(endpoint);
}

std::vector<inventory::Request> next_requests(inventory::RequestScheduler& scheduler, const std::string& queue) {
  if (queue != kMetadataQueue) return scheduler.next_inspection(queue);
  if (auto request = scheduler.next_metadata_request()) return {std::move(*request)};
  return {};
}

std::size_t queue_length(const inventory::RequestScheduler& scheduler, const std::string& queue) {
  return queue == kMetadataQueue ? scheduler.metadata_queue_length() : scheduler.inspection_queue_length(queue);
}

}  // namespace

namespace asio = boost::asio;

Poller::Poller(const asio::any_io_executor& executor, Fetcher& fetcher, inventory::Inventory& inventory,
               Observer& observer, PollOptions options)
    : executor_(executor),
      fetcher_(fetcher),
      inventory_(inventory),
      observer_(observer),
      options_(std::move(options)),
      timers_(executor) {}

void Poller::stop() {
  stopped_ = true;
  timers_.close();
}

asio::awaitable<std::shared_ptr<const model::Snapshot>> Poller::poll(TimeMs at) {
  assert(io_thread_.is_owner());
  at_ = at;
  started_ms_ = steady_ms();
  deadline_ms_ = started_ms_ + options_.time_budget.count();
  new_problems_.clear();
  attempted_.clear();
  timeouts_.clear();
  inventory_.begin_poll(at);
  co_await poll_topology();
  co_await poll_broker_stats();
  const std::function<void()> reconcile = [this] { inventory_.reconcile(); };
  co_await async::offload(options_.worker, reconcile);
  apply_access_mode();
  // As a broker sidecar, Tidemark learns the namespaces from broker stats, so it requests their policies afterward.
  if (!inventory_.options().scope.discovers()) co_await poll_topology();
  co_await poll_bookies();
  co_await poll_topics();
  update_problems();
  std::shared_ptr<const model::Snapshot> snapshot;
  const std::function<void()> end_poll = [&] { snapshot = inventory_.end_poll(); };
  co_await async::offload(options_.worker, end_poll);
  co_return snapshot;
}

// Drops the errors that led to a per-topic access mode, because they are normal in that mode.
void Poller::apply_access_mode() {
  const auto& state = inventory_.state();
  fetcher_.route_through_seed(state.access.is_per_topic(), state.topology.has_broker_list());
  if (!state.access.is_per_topic()) return;
  const auto is_normal = [&](const auto& problem) {
    const auto& [server, endpoint] = problem.first;
    for (const auto restricted : {Endpoint::kBrokerStats, Endpoint::kClusters, Endpoint::kBrokers,
                                  Endpoint::kRuntimeConfiguration, Endpoint::kBookies, Endpoint::kTenants}) {
      if (endpoint == restricted) return state.access.lacks(restricted);
    }
    return server != state.options.seed && std::ranges::count(state.topology.brokers(), server) > 0;
  };
  std::erase_if(problems_, is_normal);
  std::erase_if(new_problems_, is_normal);
}

// These requests are sent only for their side effect, so they are not recorded.
asio::awaitable<void> Poller::send_preloads(Request next, NamespaceTimeouts* timeouts) {
  auto requests = inventory_.scheduler().preloads_before(next);
  for (auto& request : requests) {
    if (timeouts->has_given_up(request.ns)) break;
    request.probe = timeouts->needs_probe(request.ns);
    const auto outcome = co_await fetch_buffered(request);
    timeouts->on_result(request, outcome.exchange, inventory_.options().request_timeout);
    inventory_.ingest_preload(outcome.exchange, request);
    // A server error has the reason why the namespace cannot be read, which a later timeout lacks.
    if (outcome.exchange.status >= 500 || outcome.exchange.timed_out || !inventory_.scheduler().should_send(next))
      report(request, outcome.error);
  }
}

asio::awaitable<void> Poller::poll_topology() {
  const auto& topology = inventory_.state().topology;
  while (!stopped_) {
    // Update the broker list first, because the next requests may be redirected to these brokers.
    co_await fetcher_.update_brokers(topology.pulsar_name(), topology.brokers());
    auto requests = inventory_.scheduler().topology_requests();
    if (requests.empty()) break;
    co_await send_all(std::move(requests), inventory_.options().requests_in_flight);
  }
}

asio::awaitable<void> Poller::poll_broker_stats() {
  constexpr Duration kStatsUpdateTime = std::chrono::seconds{10};  // how long a broker may take to update its stats
  const auto requests = inventory_.scheduler().broker_stats_requests();
  co_await send_all(requests, observer_.is_recording() ? 1 : std::ssize(requests));
  const auto& state = inventory_.state();
  // A daemon sees the stats in a later poll. AccessMode::kRestarted needs none.
  if (!state.options.single_scan || (state.options.has_prometheus && state.brokers.all_stats_empty())) co_return;
  const auto deadline_ms = steady_ms() + (state.topology.stats_period() + kStatsUpdateTime).count();
  for (const auto& request : requests) co_await wait_for_broker_stats(request, deadline_ms);
}

// A broker's stats are empty if it has no topics, but also for one stats period after it starts. Its list of loaded
// topics is always current, and tells the two cases apart.
asio::awaitable<void> Poller::wait_for_broker_stats(Request request, std::int64_t deadline_ms) {
  constexpr Duration kRetryDelay = std::chrono::seconds{2};
  const auto& brokers = inventory_.state().brokers;
  if (request.endpoint != Endpoint::kBrokerStats || !brokers.has_empty_stats(request.name) || stopped_) co_return;
  const auto loaded = co_await count_loaded_topics(request.name);
  if (loaded == 0) inventory_.confirm_empty_stats(request.name);
  if (loaded.value_or(0) == 0) co_return;
  observer_.on_waiting_for_stats(request.name, Duration{deadline_ms - steady_ms()});
  while (brokers.has_empty_stats(request.name) && steady_ms() < deadline_ms) {
    co_await timers_.sleep_for(kRetryDelay);
    if (stopped_) co_return;
    co_await stream_broker_stats(request);
  }
}

// Returns nullopt if the request fails. That is not reported, because the broker's empty stats already are.
asio::awaitable<std::optional<std::int64_t>> Poller::count_loaded_topics(std::string broker) {
  pulsar::BrokerStatsReader reader(
      static_cast<std::size_t>(inventory_.options().max_response_bytes) / 8, [](pulsar::BrokerStatsTopic&&) {}, {},
      pulsar::BrokerStatsContent::kNames);
  Request request{
      {Endpoint::kLoadedTopics}, model::Target::kBroker, broker, pulsar::fixed_path(Endpoint::kLoadedTopics)};
  http::BodySink sink = [&](std::string_view chunk) { return reader.feed(chunk); };
  const auto outcome = co_await fetch(std::move(request), std::move(sink));
  if (outcome.error || !reader.finish()) co_return std::nullopt;
  co_return reader.topics();
}

asio::awaitable<void> Poller::poll_bookies() {
  while (!stopped_) {
    auto requests = inventory_.scheduler().bookie_requests();
    if (requests.empty()) break;
    co_await send_all(std::move(requests), inventory_.options().requests_in_flight);
  }
  // Request the ledger list one page at a time, because the bookie's HTTP port also serves health probes.
  while (!should_stop()) {
    auto page = inventory_.scheduler().next_ledger_page();
    if (!page) break;
    co_await send_buffered(std::move(*page));
  }
}

asio::awaitable<void> Poller::poll_topics() {
  // Per-topic requests get at least a quarter of the poll's time budget, even if earlier requests used all of it.
  deadline_ms_ = std::max(deadline_ms_, steady_ms() + options_.time_budget.count() / 4);
  async::Tasks tasks(executor_);
  // In the per-topic access modes, a scan's topic queue also does the work of the metadata queue.
  const bool both = inventory_.options().single_scan && inventory_.state().access.is_per_topic();
  const int in_flight = (both ? 2 : 1) * inventory_.options().requests_in_flight;
  for (const auto& broker : inventory_.scheduler().inspection_servers()) {
    for (int i = 0; i < in_flight; ++i) tasks.spawn("topic requests", drain_queue(broker));
  }
  const int metadata_in_flight = inventory_.options().single_scan ? inventory_.options().requests_in_flight : 1;
  for (int i = 0; i < metadata_in_flight; ++i) tasks.spawn("metadata requests", drain_queue(kMetadataQueue));
  co_await tasks.join();
}

asio::awaitable<void> Poller::drain_queue(std::string queue) {
  auto& scheduler = inventory_.scheduler();
  auto& limiter = limiter_of(queue);
  auto& timeouts = timeouts_[queue];
  observer_.on_progress(queue, 0, queue_length(scheduler, queue));
  // A one-time scan has no deadline, so it must give up on a broker that stopped responding.
  while (!should_stop() && !(inventory_.options().single_scan && limiter.is_unresponsive())) {
    const auto queued = queue_length(scheduler, queue);
    auto requests = next_requests(scheduler, queue);
    if (requests.empty()) break;
    // Topic policy requests are not in the queue's length, so they must not count as progress either.
    const auto taken = queued - queue_length(scheduler, queue);
    bool inspecting = false;
    for (auto& request : requests) {
      co_await send_preloads(request, &timeouts);
      // Only a complete inspection moves a topic to the end of the next poll's queue.
      if (!scheduler.should_send(request) || (timeouts.has_given_up(request.ns) && !inspecting)) continue;
      inspecting = request.endpoint == Endpoint::kInternalStats;
      request.name = scheduler.server_for(request);
      request.probe = timeouts.needs_probe(request.ns);
      co_await wait_for_slot(&limiter);
      if (stopped_) co_return;
      const auto exchange = co_await send_buffered(request);
      timeouts.on_result(request, exchange, inventory_.options().request_timeout);
    }
    observer_.on_progress(queue, taken, queue_length(scheduler, queue));
  }
  observer_.on_progress(queue, 0, 0);
}

asio::awaitable<void> Poller::wait_for_slot(AdaptiveRateLimiter* limiter) {
  const auto now = steady_ms();
  const Duration delay{limiter->next_slot(now) - now};
  if (delay.count() > 0) co_await timers_.sleep_for(delay);
}

asio::awaitable<void> Poller::send_all(std::vector<Request> requests, std::int64_t concurrency) {
  async::Tasks tasks(executor_);
  const auto queue = std::make_shared<std::deque<Request>>(requests.begin(), requests.end());
  for (std::int64_t i = 0; i < concurrency; ++i) tasks.spawn("requests", send_from(queue));
  co_await tasks.join();
}

asio::awaitable<void> Poller::send_from(std::shared_ptr<std::deque<Request>> requests) {
  while (!requests->empty() && !stopped_) {
    auto request = std::move(requests->front());
    requests->pop_front();
    if (request.endpoint == Endpoint::kTopics) {
      co_await stream_topic_list(std::move(request));
    } else if (inventory::is_streamed(request.endpoint)) {
      co_await stream_broker_stats(std::move(request));
    } else {
      co_await send_buffered(std::move(request));
    }
  }
}

// A one-time scan has no next poll, so it retries a request that the server's rate limit rejected.
asio::awaitable<Poller::Outcome> Poller::fetch(Request request, http::BodySink sink) {
  auto& limiter = limiter_of(queue_of(request, inventory_.state().access));
  for (int retries = inventory_.options().single_scan ? kMaxRetries : 0;; --retries) {
    auto outcome = co_await fetch_once(request, sink);
    const auto& exchange = outcome.exchange;
    const bool rejected = exchange.status == 429;
    // Policies come from the broker's memory, so fast responses would hide that the other requests have slowed down.
    // A failed probe is a fault of its namespace.
    const bool shows_load = outcome.error ? !request.probe : !is_topic_policy(request.endpoint);
    if ((exchange.took && shows_load) || rejected)
      limiter.on_response(normalized_status(request.endpoint, exchange.status), exchange.took.value_or(Duration{0}));
    if (!rejected || retries == 0 || limiter.is_unresponsive()) co_return outcome;
    co_await wait_for_slot(&limiter);
    if (stopped_) co_return outcome;
  }
}

asio::awaitable<Poller::Outcome> Poller::fetch_once(Request request, http::BodySink sink) {
  assert(io_thread_.is_owner());
  attempted_.insert({request.name, request.endpoint});
  attempted_.insert({request.name, std::nullopt});
  const auto start = steady_ms();
  const auto elapsed = start - started_ms_;
  inventory_.on_request_sent(request, at_ + static_cast<TimeMs>(static_cast<double>(elapsed) * options_.time_scale));
  observer_.on_request_start(request.endpoint, request.name);
  const auto head = co_await fetcher_.stream(request, std::move(sink));
  observer_.on_request_end(request.endpoint, request.name);
  const Duration took{steady_ms() - start};
  Outcome outcome{{at_, request.target, request.name, request.path, head ? head->status : 0, {}}, {}};
  outcome.exchange.per_topic = inventory_.state().access.is_per_topic();
  if (!inventory::is_streamed(request.endpoint)) outcome.exchange.took = took;
  if (!head) {
    outcome.error = head.error();
    outcome.exchange.timed_out = head.error().code() == Errc::kTimeout;
    observer_.on_failure(request.endpoint, head.error(), took);
    co_return outcome;
  }
  observer_.on_response(request.endpoint, head->status, took);
  if (request.target == model::Target::kBroker && head->date)
    inventory_.on_server_time(request.name, *head->date, at_ + elapsed, at_ + elapsed + took.count());
  outcome.exchange.reason = reason_of(*head);
  if (!is_expected(request, outcome.exchange)) outcome.error = fetcher_.status_error(request, *head);
  co_return outcome;
}

// Concurrent responses share MemoryBudget::max_buffer_bytes(). Small ones never fail because of the others.
asio::awaitable<Poller::Outcome> Poller::fetch_buffered(Request request) {
  constexpr std::size_t kSmallBytes = std::size_t{256} << 10;
  constexpr std::size_t kDecodedBytesPerObject = 128;
  std::string body;
  std::size_t bytes = 0;
  http::BodySink sink = [&](std::string_view chunk) -> Result<void> {
    const auto objects = request.target == model::Target::kBroker ? std::ranges::count(chunk, '{') : 0;
    const auto added = chunk.size() + kDecodedBytesPerObject * static_cast<std::size_t>(objects);
    bytes += added;
    buffered_bytes_ += added;
    if (bytes > kSmallBytes && buffered_bytes_ > inventory_.options().memory.max_buffer_bytes())
      return Error{Errc::kTooLarge, "the response exceeds memory.max_bytes"};
    body.append(chunk);
    return {};
  };
  auto outcome = co_await fetch(request, std::move(sink));
  buffered_bytes_ -= bytes;
  if (outcome.exchange.status != 0) outcome.exchange.body = std::move(body);
  co_return outcome;
}

asio::awaitable<model::Exchange> Poller::send_buffered(Request request) {
  const bool may_retry = inventory_.options().single_scan && request.endpoint == Endpoint::kInternalStats;
  for (int retries = may_retry ? pulsar::kIncompleteStatsRetries : 0;; --retries) {
    auto outcome = co_await fetch_buffered(request);
    auto& exchange = outcome.exchange;
    report(request, outcome.error);
    const auto ingested = inventory_.ingest(exchange, request);
    if (ingested || ingested.error().code() != Errc::kTruncated || retries == 0) {
      observer_.on_exchange(exchange);
      report(request, with_url(request, ingested));
      co_return std::move(exchange);
    }
    co_await timers_.sleep_for(pulsar::kIncompleteStatsRetryDelay);
    if (stopped_) co_return std::move(exchange);
  }
}

asio::awaitable<void> Poller::stream_topic_list(Request request) {
  pulsar::StringListReader reader([this](const std::string& topic) { inventory_.ingest_listed_topic(topic); });
  std::string body;
  http::BodySink sink = [&](std::string_view chunk) {
    if (observer_.is_recording()) body.append(chunk);
    return reader.feed(chunk);
  };
  auto outcome = co_await fetch(request, std::move(sink));
  if (!outcome.error) outcome.error = with_url(request, reader.finish());
  report(request, outcome.error);
  inventory_.end_topic_list(outcome.exchange, request, !outcome.error);
  outcome.exchange.body = std::move(body);
  if (outcome.exchange.status != 0) observer_.on_exchange(outcome.exchange);
}

asio::awaitable<void> Poller::stream_broker_stats(Request request) {
  const bool names_only = request.endpoint == Endpoint::kLoadedTopics;
  inventory_.begin_broker_stats(request.name);
  pulsar::BrokerStatsReader reader(
      static_cast<std::size_t>(inventory_.options().max_response_bytes) / 8,
      [&](pulsar::BrokerStatsTopic&& topic) {
        inventory_.ingest_loaded_topic(request.name, std::move(topic), reader.topic_json());
      },
      [this](std::span<const std::string> path, std::string_view object, const std::string& topic) {
        if (observer_.is_recording() && inventory_.options().filter.matches_topic(topic))
          observer_.on_broker_stats_topic(path, object);
      },
      names_only ? pulsar::BrokerStatsContent::kNames : pulsar::BrokerStatsContent::kStatistics);
  reader.skip_unchanged(std::bind_front(&inventory::Inventory::ingest_unchanged_topic, &inventory_, request.name));
  bool started = false;
  http::BodySink sink = [&](std::string_view chunk) {
    if (!names_only && !std::exchange(started, true))
      observer_.on_broker_stats_start({at_, request.target, request.name, request.path, 200, {}});
    return reader.feed(chunk);
  };
  auto outcome = co_await fetch(request, std::move(sink));
  if (!outcome.error) outcome.error = with_url(request, reader.finish());
  if (started) observer_.on_broker_stats_end();
  const int status = outcome.exchange.status;
  // A server that reports neither its version nor broker stats is probably a login page or another service.
  if (outcome.error && (status == 200 || status == 404) && inventory_.state().topology.version().empty()) {
    outcome.error =
        Error(outcome.error->code(),
              outcome.error->text() + "; check that this is the web service URL of a Pulsar broker or proxy");
  }
  report(request, outcome.error, std::max<std::int64_t>(1, reader.rejected()));
  inventory_.on_broker_stats_result(status, status == 0 && fetcher_.is_unreachable(request));
  inventory_.end_broker_stats(outcome.exchange, outcome.error, reader.skipped());
}

bool Poller::should_stop() const {
  return stopped_ || (!inventory_.options().single_scan && steady_ms() >= deadline_ms_);
}

AdaptiveRateLimiter& Poller::limiter_of(const std::string& queue) {
  // In a one-time scan a user is waiting, and the broker's latency usually limits the rate before kScanRate does.
  constexpr double kScanRate = 500;
  const auto& options = inventory_.options();
  auto rate = queue == kMetadataQueue ? options.metadata_rate() : options.topic_rate();
  if (options.single_scan)
    rate = queue == kMetadataQueue ? options.metadata_rate(kScanRate) : options.topic_rate(kScanRate);
  if (options_.time_scale > 1) rate = 0;
  return limiters_.try_emplace(queue, rate, std::hash<std::string>{}(queue), options.single_scan).first->second;
}

std::optional<Error> Poller::with_url(const Request& request, const Result<void>& result) const {
  return result ? std::nullopt : std::optional(result.error().at("GET " + fetcher_.url_of(request)));
}

void Poller::report(const Request& request, const std::optional<Error>& error, std::int64_t invalid_parts) {
  // A request that was cancelled after stop() is not a problem of the cluster.
  if (!error || stopped_) return;
  if (is_decode_error(*error)) observer_.on_decode_error(request.endpoint, *error, invalid_parts);
  // Do not warn about a failed request to a discovered bookie, because its HTTP port is only a guess. Invalid responses
  // and failed ledger list requests are still reported.
  const bool guessed_port = request.target == model::Target::kBookie && inventory_.options().bookies.empty();
  if (guessed_port && request.endpoint != Endpoint::kLedgerList && !is_decode_error(*error)) return;
  // Network, TLS and credentials file errors affect every request to a server, so they are reported once per server.
  const bool unreachable =
      error->code() == Errc::kNetwork || error->code() == Errc::kTls || error->code() == Errc::kConfig;
  new_problems_.try_emplace({request.name, unreachable ? std::nullopt : std::optional(request.endpoint)},
                            formats::one_line(error->text()));
}

// Updates problems() after a poll: adds new request errors and clears those of requests that now succeed. Also drops
// the errors and rate limiters of servers that left the cluster.
void Poller::update_problems() {
  const auto& topology = inventory_.state().topology;
  std::set<std::string> current{inventory_.options().seed, kMetadataQueue};
  for (const auto* names : {&topology.brokers(), &topology.bookies()}) current.insert(names->begin(), names->end());
  std::erase_if(problems_, [&](const auto& item) {
    return attempted_.contains(item.first) || !current.contains(item.first.server);
  });
  problems_.insert(new_problems_.begin(), new_problems_.end());
  std::erase_if(limiters_, [&](const auto& item) { return !current.contains(item.first); });
}

}  // namespace tidemark::collect
