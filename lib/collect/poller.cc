#include "collect/poller.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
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

// The growing pauses between this many retries outlast the one-second window of a broker's rate limit.
constexpr int kMaxRetries = 7;

bool is_decode_error(const Error& error) {
  return error.code() == Errc::kMalformed || error.code() == Errc::kTruncated || error.code() == Errc::kTooLarge;
}

// Brokers return HTTP 500 instead of 404 for the internal-info of a deleted topic.
int normalized_status(Endpoint endpoint, const model::Exchange& exchange) {
  return endpoint == Endpoint::kInternalInfo && inventory::may_mean_no_topic(exchange) ? 404 : exchange.status;
}

// HTTP 404 is normal for a topic that was just deleted, and for a bookie whose admin API is disabled.
bool is_expected(const inventory::Request& request, const model::Exchange& exchange) {
  const auto endpoint = request.endpoint;
  const int status = normalized_status(endpoint, exchange);
  if (status == 200) return true;
  if (is_topic_policy(endpoint)) return inventory::means_no_topic_policy(status);
  if (endpoint == Endpoint::kFunctions) return pulsar::means_no_function_worker(status);
  if (status != 404) return false;
  if (request.target == model::Target::kBookie) return endpoint != Endpoint::kBookieMetrics;
  // A broker with scalableTopicsEnabled=false has no list of scalable topics.
  return !request.topic.empty() || endpoint == Endpoint::kScalableTopics;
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
      timers_(executor),
      dispatcher_(executor, observer, pace_limits()) {}

void Poller::stop() {
  stopped_ = true;
  timers_.close();
  dispatcher_.stop();
}

asio::awaitable<std::shared_ptr<const model::Snapshot>> Poller::poll(TimeMs at) {
  assert(io_thread_.is_owner());
  at_ = at;
  started_ms_ = steady_ms();
  deadline_ms_ = started_ms_ + options_.time_budget.count();
  new_problems_.clear();
  attempted_.clear();
  queue_states_.clear();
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
    constexpr std::array kRestricted{Endpoint::kBrokerStats,          Endpoint::kClusters, Endpoint::kBrokers,
                                     Endpoint::kRuntimeConfiguration, Endpoint::kBookies,  Endpoint::kTenants};
    if (std::ranges::count(kRestricted, endpoint.value_or(Endpoint::kOther)) > 0) return state.access.lacks(*endpoint);
    return server != state.options.seed && std::ranges::count(state.topology.brokers(), server) > 0;
  };
  std::erase_if(problems_, is_normal);
  std::erase_if(new_problems_, is_normal);
}

// The other jobs of the namespace wait meanwhile. They would otherwise repeat these requests, or load __change_events
// before its metadata has been read.
asio::awaitable<void> Poller::send_preloads(Request next, QueueId queue) {
  constexpr Duration kRecheckDelay{2};
  auto& scheduler = inventory_.scheduler();
  auto& state = state_of(queue, next.ns);
  while (!state.preloading[next.ns].expired()) co_await async::sleep_for(kRecheckDelay);
  const auto turn = std::make_shared<bool>();
  state.preloading[next.ns] = turn;
  auto events = scheduler.events_request_before(next);
  if (events && !state.timeouts.has_given_up(next.ns)) co_await send_paced(std::move(*events), queue);
  // These requests are sent only for their side effect, so they are not recorded.
  auto requests = scheduler.preloads_before(next);
  for (auto& request : requests) {
    if (state.timeouts.has_given_up(request.ns)) break;
    request.probe |= state.timeouts.needs_probe(request.ns);
    const auto outcome = co_await fetch_buffered(request);
    state.timeouts.on_result(request, outcome.exchange, inventory_.options().request_timeout, steady_ms());
    inventory_.ingest_preload(outcome.exchange, request);
    // A server error has the reason why the namespace cannot be read, which a later timeout lacks.
    if (outcome.exchange.status >= 500 || outcome.exchange.timed_out || !scheduler.should_send(next))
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
  if (request.endpoint != Endpoint::kBrokerStats || !brokers.has_empty_stats(request.name)) co_return;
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
  std::set<QueueId> queues{{inventory_.options().seed, QueueKind::kMetadata}};
  for (const auto& broker : inventory_.scheduler().direct_brokers())
    queues.insert({{broker, QueueKind::kStats}, {broker, QueueKind::kMetadata}});
  dispatcher_.set_limits(pace_limits());
  co_await dispatcher_.run(std::move(queues), this);
}

PaceLimits Poller::pace_limits() const {
  const auto& options = inventory_.options();
  const auto backlog = options.single_scan ? SIZE_MAX : inventory_.scheduler().scheduled_reads();
  const auto topic_rate = options.topic_rate(backlog);
  // In the per-topic access modes, one metadata queue holds all requests, so both limits apply to it.
  const auto shared_rate = std::min(topic_rate, options.metadata_rate(SIZE_MAX));
  const bool per_topic = inventory_.state().access.is_per_topic();
  return {options.requests_in_flight, topic_rate, per_topic ? shared_rate : options.metadata_rate(backlog)};
}

Poller::QueueState& Poller::state_of(const QueueId& queue, const std::string& ns) {
  const auto& state = inventory_.state();
  const std::pair key(queue, state.namespace_loads.is_unloaded(ns, /*per_topic=*/false));
  return queue_states_.try_emplace(key, QueueState{NamespaceTimeouts(state.access.is_per_topic())}).first->second;
}

asio::awaitable<void> Poller::next_job(const QueueId& queue) {
  if (should_stop()) return {};
  auto& scheduler = inventory_.scheduler();
  auto requests = queue.kind == QueueKind::kStats ? scheduler.next_inspection(queue.server)
                                                  : scheduler.next_metadata_requests(queue.server);
  if (requests.empty()) return {};
  return send_job(std::move(requests), queue);
}

std::size_t Poller::length(const QueueId& queue) const {
  const auto& scheduler = inventory_.scheduler();
  return queue.kind == QueueKind::kStats ? scheduler.inspection_queue_length(queue.server)
                                         : scheduler.metadata_queue_length(queue.server);
}

asio::awaitable<void> Poller::send_job(std::vector<Request> requests, QueueId queue) {
  // A one-time scan has no deadline, so it must give up on a broker that stopped responding.
  if (inventory_.options().single_scan && dispatcher_.is_unresponsive(queue)) co_return;
  bool inspecting = false;
  for (const auto& request : requests) {
    if (request.endpoint == Endpoint::kInternalInfo) co_await send_preloads(request, queue);
    const auto& timeouts = state_of(queue, request.ns).timeouts;
    // Only a complete inspection moves a topic to the end of the next poll's queue.
    if (!inventory_.scheduler().should_send(request) || (timeouts.has_given_up(request.ns) && !inspecting)) continue;
    inspecting = request.endpoint == Endpoint::kInternalStats;
    co_await send_paced(request, queue);
  }
}

asio::awaitable<void> Poller::send_paced(Request request, QueueId queue) {
  auto& timeouts = state_of(queue, request.ns).timeouts;
  request.name = inventory_.scheduler().server_for(request);
  request.probe = timeouts.needs_probe(request.ns);
  while (true) {
    if (fetcher_.is_hung(request)) request.name = inventory_.scheduler().other_server_for(request);
    if (fetcher_.is_hung(request)) co_return;
    co_await dispatcher_.wait_for_slot(queue);
    if (stopped_) co_return;
    const auto exchange = co_await send_buffered(request, &queue);
    // If the broker turns out to be hung, the namespace is not at fault, and another broker may be able to answer.
    if (fetcher_.is_hung(request)) continue;
    timeouts.on_result(request, exchange, inventory_.options().request_timeout, steady_ms());
    co_return;
  }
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

// Retries a request that the server's rate limit rejected.
asio::awaitable<Poller::Outcome> Poller::fetch(Request request, http::BodySink sink, const QueueId* queue) {
  QueueId id{request.name, QueueKind::kOther};
  if (queue != nullptr) id = *queue;
  const bool reads_storage =
      request.endpoint == Endpoint::kInternalInfo || request.endpoint == Endpoint::kSchemaMetadata;
  const auto work = reads_storage ? Work::kStorage : Work::kMemory;
  const bool waits_for_owner = id.kind == QueueKind::kMetadata && !reads_storage;
  for (int retries = kMaxRetries;; --retries) {
    const auto sent_ms = steady_ms();
    if (waits_for_owner) dispatcher_.on_waiting_for_owner(id, sent_ms);
    auto outcome = co_await fetch_once(request, sink);
    if (waits_for_owner) dispatcher_.on_owner_done(id, sent_ms);
    const auto status = normalized_status(request.endpoint, outcome.exchange);
    const bool rejected = status == 429;
    // The many fast policy responses would hide that the other requests have slowed down.
    // A failed probe, or an owner that does not respond, is a fault of one namespace or broker.
    const bool is_local_fault = request.probe || (waits_for_owner && outcome.exchange.timed_out);
    const bool shows_load = outcome.error ? !is_local_fault : !is_topic_policy(request.endpoint);
    if (shows_load || rejected) dispatcher_.on_response(id, status, sent_ms, Duration{steady_ms() - sent_ms}, work);
    if (!rejected || retries == 0 || dispatcher_.is_unresponsive(id) || should_stop()) co_return outcome;
    co_await dispatcher_.wait_for_slot(id);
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
    outcome.exchange.error = formats::one_line(head.error().text());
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
asio::awaitable<Poller::Outcome> Poller::fetch_buffered(Request request, const QueueId* queue) {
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
  auto outcome = co_await fetch(request, std::move(sink), queue);
  buffered_bytes_ -= bytes;
  if (outcome.exchange.status != 0) outcome.exchange.body = std::move(body);
  co_return outcome;
}

asio::awaitable<model::Exchange> Poller::send_buffered(Request request, const QueueId* queue) {
  const bool may_retry = inventory_.options().single_scan && request.endpoint == Endpoint::kInternalStats;
  for (int retries = may_retry ? pulsar::kIncompleteStatsRetries : 0;; --retries) {
    auto outcome = co_await fetch_buffered(request, queue);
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
  // Without the failure, a replay would take this broker's topics for unloaded.
  if (!started && !names_only) observer_.on_exchange(outcome.exchange);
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
// the errors and queues of servers that left the cluster.
void Poller::update_problems() {
  const auto& topology = inventory_.state().topology;
  std::set<std::string> current{inventory_.options().seed};
  for (const auto* names : {&topology.brokers(), &topology.bookies()}) current.insert(names->begin(), names->end());
  std::erase_if(problems_, [&](const auto& item) {
    return attempted_.contains(item.first) || !current.contains(item.first.server);
  });
  problems_.insert(new_problems_.begin(), new_problems_.end());
  dispatcher_.retain([&](const auto& server) { return current.contains(server); });
}

}  // namespace tidemark::collect
