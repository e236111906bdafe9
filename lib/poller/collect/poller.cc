#include "poller/collect/poller.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <chrono>
#include <functional>
#include <ranges>
#include <utility>

#include "base/lookup.h"
#include "base/text/escape.h"
#include "base/units.h"
#include "http/spawn.h"
#include "pulsar/broker_stats_reader.h"
#include "pulsar/cluster_responses.h"
#include "pulsar/internal_stats.h"

namespace tidemark::collect {
namespace {

using pulsar::Endpoint;

bool is_decode_error(const Error& error) {
  return equals_any(error.code(), {Errc::kMalformed, Errc::kBadHeader, Errc::kTruncated, Errc::kTooLarge});
}

// Brokers return HTTP 500 instead of 404 for the internal-info of a deleted topic.
int normalized_status(Endpoint endpoint, const model::Exchange& exchange) {
  return endpoint == Endpoint::kInternalInfo && inventory::may_mean_topic_not_found(exchange.status, exchange.reason)
             ? 404
             : exchange.status;
}

// HTTP 404 is normal for a topic that was just deleted, and for a bookie whose admin API is disabled.
bool is_expected_status(const inventory::Request& request, const model::Exchange& exchange) {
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
      client_(fetcher, observer, inventory.options().request_timeout, request_limits()),
      dispatcher_(executor, client_, observer) {}

void Poller::stop() {
  stopped_ = true;
  client_.set_deadline(client_.now());
  fetcher_.stop();
}

asio::awaitable<std::shared_ptr<const model::Snapshot>> Poller::poll(TimeMs at) {
  assert(io_thread_.is_owner());
  poll_start_ms_ = at;
  started_ = client_.now();
  client_.begin_poll();
  if (!inventory_.options().single_scan && !stopped_)
    client_.set_deadline(started_ + options_.time_budget + options_.retry_time);
  new_problems_.clear();
  contacted_endpoints_.clear();
  preloading_.clear();
  missed_topics_.clear();
  skip_reason_.clear();
  inventory_.begin_poll(at);
  co_await poll_topology();
  co_await poll_broker_stats();
  const std::function<void()> reconcile = [this] { inventory_.reconcile(); };
  co_await async::offload(options_.worker, reconcile);
  apply_access_mode();
  co_await poll_topology();  // The broker stats may have shown a new namespace.
  co_await poll_bookies();
  co_await poll_topics();
  update_problems();
  std::shared_ptr<const model::Snapshot> snapshot;
  const std::function<void()> end_poll = [&] { snapshot = inventory_.end_poll(); };
  co_await async::offload(options_.worker, end_poll);
  co_return snapshot;
}

// If broker stats are unavailable (as behind a proxy or for a tenant admin), routes requests through the configured URL
// and drops the errors that are expected in that case.
void Poller::apply_access_mode() {
  const auto& state = inventory_.state();
  fetcher_.route_through_configured_url(state.access.is_per_topic(), state.topology.has_broker_list());
  if (!state.access.is_per_topic()) return;
  const auto is_normal = [&](const auto& problem) {
    const auto& [server, endpoint] = problem.first;
    constexpr std::array kRestricted{Endpoint::kBrokerStats,          Endpoint::kClusters, Endpoint::kBrokers,
                                     Endpoint::kRuntimeConfiguration, Endpoint::kBookies,  Endpoint::kTenants};
    if (std::ranges::count(kRestricted, endpoint.value_or(Endpoint::kOther)) > 0)
      return state.access.is_failure_expected(*endpoint);
    return server != state.options.seed && std::ranges::count(state.topology.brokers(), server) > 0;
  };
  std::erase_if(problems_, is_normal);
  std::erase_if(new_problems_, is_normal);
}

// Loads the namespace's __change_events topic before the internal-info request `next`. Otherwise Pulsar 4 would load
// that topic's whole bundle; see inventory::NamespaceLoads. Only one job per queue and namespace runs this at a time,
// so that these requests are sent once and in order.
asio::awaitable<JobStatus> Poller::preload_change_events(Request next, QueueId queue) {
  auto& scheduler = inventory_.scheduler();
  auto& preloading = preloading_[{queue, next.ns}];
  co_await preloading.wait_until_open();
  const async::Gate::Closure turn = preloading.close(executor_);
  if (const auto events = scheduler.change_events_request_before(next)) {
    const auto status = co_await send_buffered(*events, queue);
    if (status == JobStatus::kPostponed) {
      scheduler.on_change_events_request_postponed(*events);
      co_return status;
    }
  }
  // These requests only load __change_events and find its broker, so they are left out of recordings.
  const auto requests = scheduler.preload_requests_before(next);
  for (const auto& request : requests) {
    const auto outcome = co_await fetch_buffered(request, queue);
    if (outcome.delivery == Delivery::kPostponed) co_return JobStatus::kPostponed;
    inventory_.ingest_preload(outcome.exchange, request);
    // Report a failure to load __change_events, because it explains why the namespace cannot be read. The requests for
    // the namespace's other topics would report only a timeout.
    if (outcome.exchange.status >= 500 || outcome.exchange.timed_out || !scheduler.should_send(next))
      report_error(request, outcome.error);
  }
  co_return JobStatus::kDone;
}

asio::awaitable<void> Poller::poll_topology() {
  const auto& topology = inventory_.state().topology;
  while (!stopped_) {
    // Update the broker list first, because the next requests may be redirected to these brokers.
    co_await fetcher_.update_brokers(&client_, topology.pulsar_cluster_name(), topology.brokers());
    auto requests = inventory_.scheduler().topology_requests();
    if (requests.empty()) break;
    co_await send_all(requests);
  }
}

asio::awaitable<void> Poller::poll_broker_stats() {
  constexpr Duration kStatsUpdateTime = std::chrono::seconds{10};  // how long a broker may take to update its stats
  const auto requests = inventory_.scheduler().broker_stats_requests();
  async::Tasks tasks(executor_);
  for (const auto& request : requests) {
    if (stopped_) break;
    tasks.spawn("broker stats", stream_broker_stats(request));
    if (observer_.is_recording()) co_await tasks.join();
  }
  co_await tasks.join();
  const auto& state = inventory_.state();
  // A broker that has just started returns empty stats. The daemon tries again in its next poll. A one-time scan waits
  // for the stats, unless it will read the topics one by one instead (AccessMode::kRestarted).
  if (!state.options.single_scan || (state.options.has_prometheus && state.brokers.all_stats_empty())) co_return;
  const auto deadline = client_.now() + state.topology.stats_period() + kStatsUpdateTime;
  for (const auto& request : requests) co_await wait_for_broker_stats(request, deadline);
}

// Repeats a broker stats request until the stats have topics or `deadline` passes. Stats are empty for one stats period
// after a broker starts. Does not wait if the broker's list of loaded topics, which is always current, is empty too.
asio::awaitable<void> Poller::wait_for_broker_stats(Request request, Instant deadline) {
  constexpr Duration kRetryDelay = std::chrono::seconds{2};
  const auto& brokers = inventory_.state().brokers;
  if (!brokers.has_empty_stats(request.name)) co_return;
  const auto loaded = co_await count_loaded_topics(request.name);
  if (loaded == 0) inventory_.confirm_empty_stats(request.name);
  if (loaded.value_or(0) == 0) co_return;
  observer_.on_waiting_for_stats(request.name, deadline - client_.now());
  while (brokers.has_empty_stats(request.name) && client_.now() < deadline) {
    co_await fetcher_.sleep_for(kRetryDelay);
    if (stopped_) co_return;
    co_await stream_broker_stats(request);
  }
}

// Returns the number of topics that the broker has loaded, or nullopt if the request fails. The failure is not
// reported, because the broker's empty stats are already reported.
asio::awaitable<std::optional<std::int64_t>> Poller::count_loaded_topics(std::string broker) {
  pulsar::BrokerStatsReader reader(
      static_cast<std::size_t>(inventory_.options().max_response_bytes) / 8, [](pulsar::BrokerStatsTopic&&) {}, {},
      pulsar::BrokerStatsContent::kNames);
  Request request{
      {Endpoint::kLoadedTopics}, model::Target::kBroker, broker, pulsar::fixed_path(Endpoint::kLoadedTopics)};
  http::BodySink sink = [&](std::string_view chunk) { return reader.feed(chunk); };
  const Call call{std::move(request), {broker}, std::move(sink)};
  const auto outcome = co_await fetch(call);
  if (outcome.error || !reader.finish()) co_return std::nullopt;
  co_return reader.topics();
}

asio::awaitable<void> Poller::poll_bookies() {
  while (!stopped_) {
    auto requests = inventory_.scheduler().bookie_requests();
    if (requests.empty()) break;
    co_await send_all(requests);
  }
  // Request the ledger list one page at a time, because the bookie's HTTP port also serves health probes.
  while (!should_stop()) {
    auto page = inventory_.scheduler().next_ledger_page();
    if (!page) break;
    const QueueId queue{page->name};
    co_await send_buffered(std::move(*page), queue);
  }
}

asio::awaitable<void> Poller::poll_topics() {
  // Per-topic requests get at least a quarter of the poll's time budget, even if earlier requests used all of it.
  if (!stopped_)
    client_.set_deadline(std::max(client_.deadline(), client_.now() + options_.time_budget / 4 + options_.retry_time));
  std::set<QueueId> queues{{inventory_.options().seed, QueueKind::kMetadata}};
  for (const auto& broker : inventory_.scheduler().direct_brokers())
    queues.insert({{broker, QueueKind::kStats}, {broker, QueueKind::kMetadata}});
  client_.set_limits(request_limits());
  client_.retain_canaries([this](const Request& request) { return inventory_.scheduler().is_safe_to_repeat(request); });
  co_await dispatcher_.run(std::move(queues), this);
}

RequestLimits Poller::request_limits() const {
  const auto& options = inventory_.options();
  const auto backlog = options.is_awaited ? SIZE_MAX : inventory_.scheduler().scheduled_reads();
  const auto topic_rate = options.topic_rate(backlog);
  // When broker stats are unavailable, the metadata queue also holds the stats requests, so it gets the lower of the
  // two rate limits.
  const auto shared_rate = std::min(topic_rate, options.metadata_rate(SIZE_MAX));
  const bool per_topic = inventory_.state().access.is_per_topic();
  return {.stats_in_flight = options.stats_in_flight(),
          .stats_per_second = topic_rate,
          .metadata_per_second = per_topic ? shared_rate : options.metadata_rate(backlog),
          .max_stats_in_flight = options.max_stats_in_flight()};
}

std::optional<Job> Poller::next_job(const QueueId& queue) {
  if (should_stop()) return {};
  auto& scheduler = inventory_.scheduler();
  auto requests = queue.kind == QueueKind::kStats ? scheduler.next_inspection(queue.server)
                                                  : scheduler.next_metadata_requests(queue.server);
  if (requests.empty()) return {};
  Job job{queue, requests.front().ns, {}};
  job.run = [this, queue, remaining = std::move(requests)]() mutable { return send_job(&remaining, queue); };
  return job;
}

std::size_t Poller::length(const QueueId& queue) const {
  const auto& scheduler = inventory_.scheduler();
  return queue.kind == QueueKind::kStats ? scheduler.inspection_queue_length(queue.server)
                                         : scheduler.metadata_queue_length(queue.server);
}

asio::awaitable<JobStatus> Poller::send_job(std::vector<Request>* requests, QueueId queue) {
  for (; !requests->empty() && !stopped_; requests->erase(requests->begin())) {
    const auto& request = requests->front();
    auto status = JobStatus::kDone;
    if (request.endpoint == Endpoint::kInternalInfo) status = co_await preload_change_events(request, queue);
    if (status == JobStatus::kPostponed) co_return status;
    if (inventory_.scheduler().should_send(request)) status = co_await send_buffered(request, queue);
    if (status == JobStatus::kPostponed) co_return status;
  }
  co_return JobStatus::kDone;
}

asio::awaitable<void> Poller::send_all(const std::vector<Request>& requests) {
  // Each bookie has its own queue, so that a silent one delays no other. The requests for their metrics start one after
  // another, which limits how many of those large responses are in memory at once.
  constexpr Duration kMetricsSpacing{20};
  Duration next_metrics_delay{0};
  std::vector<Job> jobs;
  for (const Request& request : requests) {
    Duration delay{0};
    if (request.endpoint == Endpoint::kBookieMetrics) {
      delay = next_metrics_delay;
      next_metrics_delay += kMetricsSpacing;
    }
    jobs.push_back({QueueId{request.name}, request.ns, [this, request, delay] { return send_after(request, delay); }});
  }
  return dispatcher_.run(std::move(jobs));
}

asio::awaitable<JobStatus> Poller::send_after(Request request, Duration delay) {
  if (delay > Duration{0}) co_await fetcher_.sleep_for(delay);
  const QueueId queue{request.name};
  if (request.endpoint == Endpoint::kTopics) co_return co_await stream_topic_list(request, queue);
  co_return co_await send_buffered(request, queue);
}

asio::awaitable<Poller::Outcome> Poller::fetch(Call call) {
  assert(io_thread_.is_owner());
  const auto& request = call.request;
  const auto response = co_await client_.send(call);
  const auto& attempt = response.attempt;
  Outcome outcome{
      {poll_start_ms_, request.target, request.name, request.path, attempt.status(), {}}, {}, response.delivery};
  if (response.delivery == Delivery::kPostponed) co_return outcome;
  contacted_endpoints_.insert({request.name, request.endpoint});
  contacted_endpoints_.insert({request.name, std::nullopt});
  outcome.exchange.per_topic = inventory_.state().access.is_per_topic();
  outcome.exchange.took = attempt.took;
  if (!attempt.head) {
    outcome.error = attempt.head.error();
    outcome.connect_failed = attempt.connect_failed;
    outcome.exchange.error = formats::escape_for_log(outcome.error->text());
    outcome.exchange.timed_out = attempt.timed_out();
    outcome.exchange.was_refused = attempt.was_refused;
    co_return outcome;
  }
  const auto sent_ms = poll_start_ms_ + (attempt.sent - started_).count();
  if (request.target == model::Target::kBroker && attempt.head->date)
    inventory_.on_server_time(request.name, *attempt.head->date, sent_ms, sent_ms + attempt.took.count());
  outcome.exchange.reason = extract_error_reason(*attempt.head);
  if (!is_expected_status(request, outcome.exchange)) outcome.error = fetcher_.status_error(request, *attempt.head);
  co_return outcome;
}

// Reads a whole response into memory. A large response fails if the responses in flight together exceed
// MemoryBudget::max_buffer_bytes(). Small responses are exempt from that limit.
asio::awaitable<Poller::Outcome> Poller::fetch_buffered(Request request, QueueId queue) {
  constexpr std::size_t kSmallBytes = std::size_t{256} << 10;
  constexpr std::size_t kDecodedBytesPerObject = 128;
  std::string body;
  std::size_t bytes = 0;
  bool exceeds_memory = false;
  http::BodySink sink = [&](std::string_view chunk) -> Result<void> {
    const auto objects = request.target == model::Target::kBroker ? std::ranges::count(chunk, '{') : 0;
    const auto added = chunk.size() + kDecodedBytesPerObject * static_cast<std::size_t>(objects);
    bytes += added;
    buffered_bytes_ += added;
    exceeds_memory = bytes > kSmallBytes && buffered_bytes_ > inventory_.options().memory.max_buffer_bytes();
    if (exceeds_memory) return Error{Errc::kTooLarge, "the response exceeds memory.max_bytes"};
    body.append(chunk);
    return {};
  };
  Call call{request, std::move(queue), std::move(sink)};
  call.on_attempt = [&] {
    buffered_bytes_ -= std::exchange(bytes, 0);
    body.clear();
    const Spacing elapsed = (client_.now() - started_) * options_.time_scale;
    inventory_.on_request_sent(request, poll_start_ms_ + static_cast<TimeMs>(elapsed.count()));
  };
  auto outcome = co_await fetch(std::move(call));
  buffered_bytes_ -= bytes;
  outcome.exchange.too_large = outcome.error && outcome.error->code() == Errc::kTooLarge && !exceeds_memory;
  if (outcome.exchange.status != 0) outcome.exchange.body = std::move(body);
  co_return outcome;
}

asio::awaitable<JobStatus> Poller::send_buffered(Request request, QueueId queue) {
  auto& scheduler = inventory_.scheduler();
  request.name = scheduler.choose_server(request);
  const bool awaits_ledgers = inventory_.options().single_scan && request.endpoint == Endpoint::kInternalStats;
  int incomplete_responses = 0;
  while (!stopped_) {
    const auto outcome = co_await fetch_buffered(request, queue);
    if (outcome.delivery == Delivery::kPostponed) co_return JobStatus::kPostponed;
    if (outcome.error && !request.topic.empty()) {
      const auto server = request.name;
      if (client_.is_ejected(request)) request.name = scheduler.choose_other_server(request);
      if (request.name != server) continue;
      const bool is_skipped = outcome.delivery == Delivery::kSkipped;
      if (is_skipped || inventory::reads_subscriptions(request.endpoint)) missed_topics_.insert(request.topic);
      if (is_skipped && skip_reason_.empty()) skip_reason_ = outcome.error->text();
      if (is_skipped) break;  // The topic stays due for the next poll.
    }
    report_error(request, outcome.error);
    const auto ingested = inventory_.ingest(outcome.exchange, request);
    const bool lacks_ledgers = awaits_ledgers && !ingested && ingested.error().code() == Errc::kTruncated;
    if (!lacks_ledgers || ++incomplete_responses > pulsar::kIncompleteStatsRetries) {
      observer_.on_exchange(outcome.exchange);
      report_error(request, error_with_url(request, ingested));
      break;
    }
    co_await fetcher_.sleep_for(pulsar::kIncompleteStatsRetryDelay);
  }
  co_return JobStatus::kDone;
}

asio::awaitable<JobStatus> Poller::stream_topic_list(Request request, QueueId queue) {
  pulsar::StringListReader reader([this](const std::string& topic) { inventory_.ingest_listed_topic(topic); });
  std::string body;
  http::BodySink sink = [&](std::string_view chunk) {
    if (observer_.is_recording()) body.append(chunk);
    return reader.feed(chunk);
  };
  const Call call{request, std::move(queue), std::move(sink)};
  auto outcome = co_await fetch(call);
  if (outcome.delivery == Delivery::kPostponed) co_return JobStatus::kPostponed;
  if (!outcome.error) outcome.error = error_with_url(request, reader.finish());
  report_error(request, outcome.error);
  inventory_.end_topic_list(outcome.exchange, request, !outcome.error);
  outcome.exchange.body = std::move(body);
  if (outcome.exchange.status != 0) observer_.on_exchange(outcome.exchange);
  co_return JobStatus::kDone;
}

asio::awaitable<void> Poller::stream_broker_stats(Request request) {
  inventory_.begin_broker_stats(request.name);
  pulsar::BrokerStatsReader reader(
      static_cast<std::size_t>(inventory_.options().max_response_bytes) / 8,
      [&](pulsar::BrokerStatsTopic&& topic) {
        inventory_.ingest_loaded_topic(request.name, std::move(topic), reader.topic_json());
      },
      [this](std::span<const std::string> path, std::string_view object, const std::string& topic) {
        if (observer_.is_recording() && inventory_.options().filter.matches_topic(topic))
          observer_.on_broker_stats_topic(path, object);
      });
  reader.skip_unchanged(std::bind_front(&inventory::Inventory::ingest_unchanged_topic, &inventory_, request.name));
  bool started = false;
  http::BodySink sink = [&](std::string_view chunk) {
    if (!std::exchange(started, true))
      observer_.on_broker_stats_start({poll_start_ms_, request.target, request.name, request.path, 200, {}});
    return reader.feed(chunk);
  };
  const Call call{request, {request.name}, std::move(sink)};
  auto outcome = co_await fetch(call);
  if (!outcome.error) outcome.error = error_with_url(request, reader.finish());
  if (started) observer_.on_broker_stats_end();
  // Record the failure. Otherwise a replay would treat this broker's topics as unloaded.
  if (!started) observer_.on_exchange(outcome.exchange);
  const int status = outcome.exchange.status;
  // A server that reports neither its version nor broker stats is probably a login page or another service.
  if (outcome.error && (status == 200 || status == 404) && inventory_.state().topology.version().empty()) {
    outcome.error =
        Error(outcome.error->code(),
              outcome.error->text() + "; check that this is the web service URL of a Pulsar broker or proxy");
  }
  report_error(request, outcome.error, std::max<std::int64_t>(1, reader.rejected()));
  inventory_.on_broker_stats_result(status, outcome.connect_failed);
  inventory_.end_broker_stats(outcome.exchange, outcome.error, reader.skipped());
}

bool Poller::should_stop() const { return stopped_ || client_.now() + options_.retry_time >= client_.deadline(); }

std::optional<Error> Poller::error_with_url(const Request& request, const Result<void>& result) const {
  return result ? std::nullopt : std::optional(result.error().at("GET " + fetcher_.url_for_messages(request)));
}

void Poller::report_error(const Request& request, const std::optional<Error>& error, std::int64_t invalid_parts) {
  // A request that was cancelled after stop() is not a problem of the cluster.
  if (!error || stopped_) return;
  if (is_decode_error(*error)) observer_.on_decode_error(request.endpoint, *error, invalid_parts);
  // Do not warn about a failed request to a discovered bookie, because its HTTP port is only a guess. Invalid responses
  // and failed ledger list requests are still reported.
  const bool guessed_port = request.target == model::Target::kBookie && inventory_.options().bookies.empty();
  if (guessed_port && request.endpoint != Endpoint::kLedgerList && !is_decode_error(*error)) return;
  observer_.on_final_error(request.endpoint, request.name, *error);
  // Network, TLS and credentials file errors affect every request to a server, so they are reported once per server.
  const bool unreachable =
      error->code() == Errc::kNetwork || error->code() == Errc::kTls || error->code() == Errc::kConfig;
  new_problems_.try_emplace({request.name, unreachable ? std::nullopt : std::optional(request.endpoint)},
                            formats::escape_for_log(error->text()));
}

// Updates problems() after a poll: adds new request errors and clears those of requests that now succeed. Also drops
// the errors and queues of servers that left the cluster.
void Poller::update_problems() {
  const auto& topology = inventory_.state().topology;
  std::set<std::string> current{inventory_.options().seed};
  const std::vector<std::string> bookies = topology.bookies();
  for (const auto* names : {&topology.brokers(), &bookies}) current.insert(names->begin(), names->end());
  std::erase_if(problems_, [&](const auto& item) {
    return contacted_endpoints_.contains(item.first) || !current.contains(item.first.server);
  });
  problems_.insert(new_problems_.begin(), new_problems_.end());
  if (!stopped_ && (missed_topics_.size() > 1 || !skip_reason_.empty())) {
    constexpr std::size_t kMaxNames = 5;
    problems_[kMissedTopicsProblem] = formats::escape_for_log(
        fmt::format("{} could not be read completely: {}{}{}{}", counted(missed_topics_.size(), "topic"),
                    fmt::join(missed_topics_ | std::views::take(kMaxNames), ", "),
                    missed_topics_.size() > kMaxNames ? " and others" : "", skip_reason_.empty() ? "" : ". Some were ",
                    skip_reason_));
  }
  client_.retain_servers([&](const auto& server) { return current.contains(server); });
}

}  // namespace tidemark::collect
