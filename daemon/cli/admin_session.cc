#include "daemon/cli/admin_session.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/json/sax_reader.h"
#include "base/syntax.h"
#include "daemon/cli/progress_bar.h"
#include "model/names.h"
#include "monitor/from_settings.h"
#include "pulsar/cluster_responses.h"

namespace tidemark::daemon {
namespace {

// Like parse_path(), but also finds the topic in the paths that only plans and cleanups use.
pulsar::Route parse_cleanup_path(const std::string& path) {
  static const Syntax resource(R"((.*)/(?:ledger/\d+/entry/\d+|shadowTopics|subscriptions|subscription/[^/]+))");
  if (!resource.matches(path)) return pulsar::parse_path(path);
  auto route = pulsar::parse_path(std::string(resource.capture(path)) + "/stats");
  route.endpoint = pulsar::Endpoint::kOther;
  return route;
}

// A broker also responds with HTTP 412 if the topic has no owner, so only the reason tells the causes apart.
bool names_connected_consumers(std::string_view reason) {
  static const Syntax consumers(R"(.*has active (?:connected )?consumers.*)");
  return consumers.matches(reason);
}

// All versions of Pulsar send {"reason":"TEXT"}. The JSON errors of gateways and of Kubernetes have other members.
bool is_pulsar_error_body(std::string_view body) {
  const std::optional<formats::FlatObject> members = formats::read_flat_object(body);
  return members && members->size() == 1 && members->contains("reason");
}

// The partitions of a topic share a name, and so do a scalable topic and the topic that it was migrated from.
std::string_view delay_key(std::string_view topic) {
  return topic.empty() ? topic : model::without_domain(model::without_partition(topic));
}

}  // namespace

Result<std::unique_ptr<AdminSession>> AdminSession::create(const config::Settings& settings,
                                                           const config::Cluster& cluster) {
  auto connection = monitor::connection_from_settings(settings, cluster);
  if (!connection) return connection.error();
  auto session = std::make_unique<AdminSession>();
  auto client = http::Client::create(session->io_.get_executor(), connection->tls, connection->proxy);
  if (!client) return client.error();
  connection->tls.cert_file = connection->tls.key_file = "";
  auto bookie_client = http::Client::create(session->io_.get_executor(), connection->tls, connection->proxy);
  if (!bookie_client) return bookie_client.error();
  session->bookie_client_ = std::move(*bookie_client);
  session->bookies_ = connection->bookies;
  session->request_timeout_ = settings.poll.request_timeout;
  auto poll = monitor::inventory_options_from_settings(settings, cluster, *connection);
  poll.is_awaited = true;  // A user is waiting, so the limits of a scan apply.
  const collect::RequestLimits limits{poll.stats_in_flight(), poll.topic_rate(SIZE_MAX), poll.metadata_rate(SIZE_MAX),
                                      poll.max_stats_in_flight()};
  session->configured_url_ = connection->seed;
  session->identity_ = connection->identity();
  session->client_ = std::move(*client);
  session->fetcher_.emplace(session->io_.get_executor(), *session->client_, connection->credentials, connection->seed,
                            connection->broker_hosts, connection->bookies, settings.poll);
  session->admin_client_.emplace(*session->fetcher_, session->no_op_observer_, settings.poll.request_timeout, limits);
  // Send requests to the configured URL, and follow redirects only to listed brokers. The broker list is empty until
  // read_broker_list() runs, so until then a redirect cannot take the credentials to another host.
  session->fetcher_->route_through_configured_url(true, /*has_broker_list=*/true);
  return session;
}

std::int64_t AdminSession::delayed_request_count(std::string_view topic) const {
  std::int64_t count = 0;
  for (const std::string_view key : {std::string_view(), delay_key(topic)}) {
    if (const auto found = delayed_requests_.find(key); found != delayed_requests_.end()) count += found->second;
  }
  return count;
}

void AdminSession::count_delay(std::string_view topic) { ++delayed_requests_[std::string(delay_key(topic))]; }

// While the client spaces its requests, as after HTTP 429, more of them would only make each check and DELETE wait.
std::size_t AdminSession::request_limit() {
  if (admin_client_->now() < throttled_until_) return 1;
  return static_cast<std::size_t>(admin_client_->allowed_in_flight({configured_url_.authority()}));
}

boost::asio::awaitable<std::string> AdminSession::read_body(std::string path) {
  const collect::QueueId queue{configured_url_.authority()};
  auto status = collect::JobStatus::kDone;
  auto reply = co_await fetch(http::Method::kGet, std::move(path), queue, &status);
  co_return std::move(reply.body);
}

boost::asio::awaitable<void> AdminSession::read_broker_list() {
  auto body = co_await read_body(pulsar::fixed_path(pulsar::Endpoint::kRuntimeConfiguration));
  const auto defaults = pulsar::decode_runtime_configuration(body);
  auto cluster = defaults ? defaults->cluster : "";
  if (cluster.empty()) {
    body = co_await read_body(pulsar::fixed_path(pulsar::Endpoint::kClusters));
    const auto clusters = pulsar::decode_string_list(body);
    if (clusters && clusters->size() == 1) cluster = clusters->front();
  }
  body.clear();
  if (!cluster.empty()) body = co_await read_body(pulsar::brokers_path(cluster));
  const auto brokers = pulsar::decode_string_list(body);
  if (brokers) co_await fetcher_->update_brokers(&*admin_client_, cluster, *brokers);
  has_broker_list_ = has_broker_list_ || brokers;
  fetcher_->route_through_configured_url(true, has_broker_list_);
}

boost::asio::awaitable<void> AdminSession::refresh_broker_list(std::chrono::steady_clock::time_point time) {
  co_await broker_list_read_.wait_until_open();
  if (broker_list_requested_ > time) co_return;
  const async::Gate::Closure reading = broker_list_read_.close(io_.get_executor());
  broker_list_requested_ = now();
  co_await read_broker_list();
}

Result<std::string> AdminSession::broker_metric(const std::string& broker, std::string_view name) {
  if (brokers_without_metrics_.contains(broker)) return std::string();
  if (!has_broker_list_) wait_for_completion(refresh_broker_list(now()));
  std::string found;
  // A broker's /metrics can have hundreds of megabytes, so filter the lines as they arrive. Endpoint::kBrokerStats
  // selects the request limits for such large responses.
  const auto read = [&](model::Target target) {
    constexpr std::size_t kMaxLineBytes = 4096;
    std::string line;
    const http::BodySink sink = [&](std::string_view chunk) -> Result<void> {
      for (const char c : chunk) {
        if (line.size() < kMaxLineBytes) line += c;
        if (c != '\n') continue;
        if (line.starts_with(name) && line.ends_with('\n')) found += line;
        line.clear();
      }
      return {};
    };
    const inventory::Request request{{pulsar::Endpoint::kBrokerStats}, target, broker, "/metrics/"};
    return wait_for(admin_client_->send({request, {broker}, sink})).attempt;
  };
  // Without a broker list, the first request goes to the cluster's URL, where a different broker may answer. So also
  // request the metrics from `broker` directly. That address is unverified, so the second request uses Target::kBookie,
  // which sends no credentials.
  collect::Attempt attempt = read(model::Target::kBroker);
  if (!has_broker_list_ && broker != configured_url_.authority()) attempt = read(model::Target::kBookie);
  if (attempt.status() == 200) return found;
  if (!attempt.head && !attempt.connect_failed) return attempt.head.error();
  if (attempt.status() >= 429)
    return Error{Errc::kHttpStatus, fmt::format("GET {}/metrics/: {}", broker, attempt.status())};
  brokers_without_metrics_.insert(broker);
  return found;
}

cleanup::Get AdminSession::async_get() {
  return [this](std::string path) { return get_in_turn(std::move(path)); };
}

cleanup::Reply AdminSession::get_optional(const std::string& path) {
  const Extras extras{.is_optional = true};
  return wait_for(get_in_turn(path, &extras));
}

boost::asio::awaitable<cleanup::Reply> AdminSession::get_in_turn(std::string path, const Extras* extras) {
  // The positions, the consumers and the namespace's policies are the last inputs of a check, so they go first.
  const pulsar::Route route = parse_cleanup_path(path);
  const bool is_urgent = route.topic.empty() || route.endpoint == pulsar::Endpoint::kStats ||
                         route.endpoint == pulsar::Endpoint::kInternalStats;
  const RequestSlots::Slot slot = co_await slots_.take(is_urgent);
  cleanup::Reply reply = co_await fetch_from_any_broker(http::Method::kGet, std::move(path), extras);
  co_return reply;
}

// A DELETE takes no slot, because it must closely follow its guards. Each running topic sends one at a time.
cleanup::Reply AdminSession::send_delete(cleanup::Permit /*permit*/, const std::string& path,
                                         std::function<bool()> may_send) {
  const Extras extras{.may_send = std::move(may_send)};
  auto reply = wait_for(fetch_from_any_broker(http::Method::kDelete, path, &extras));
  if (reply.may_retry_delete) count_delay(parse_cleanup_path(path).topic);
  return reply;
}

cleanup::Reply AdminSession::delete_property(const std::string& path) {
  return wait_for(fetch_from_any_broker(http::Method::kDelete, path));
}

cleanup::Reply AdminSession::send_put(const std::string& path, const std::string& json) {
  const Extras extras{.json = json};
  return wait_for(fetch_from_any_broker(http::Method::kPut, path, &extras));
}

boost::asio::awaitable<cleanup::Reply> AdminSession::fetch_from_any_broker(http::Method method, std::string path,
                                                                           const Extras* extras) {
  const collect::QueueId queue{configured_url_.authority()};
  auto status = collect::JobStatus::kDone;
  const auto started = now();
  auto reply = co_await fetch(method, path, queue, &status, extras);
  // The client refuses redirects to hosts outside the broker list. The target may be a new broker, so refresh the list.
  // A GET is then retried here; for a DELETE, the caller decides.
  const bool redirect_rejected = reply.status == 0 && reply.error.code() == Errc::kHttpStatus;
  if (!redirect_rejected) co_return reply;
  co_await refresh_broker_list(started);
  if (method == http::Method::kGet) co_return co_await fetch(method, path, queue, &status, extras);
  reply.may_retry_delete = redirected_delete_paths_.insert(path).second;
  co_return reply;
}

std::map<std::string, Error> AdminSession::run_lookups(const std::vector<cleanup::Lookup>& lookups) {
  std::map<std::string, Error> errors;
  if (lookups.empty()) return errors;
  wait_for_completion(read_broker_list());
  std::vector<collect::Job> jobs;
  for (const auto& lookup : lookups) {
    const collect::QueueId queue{lookup.broker, collect::QueueKind::kMetadata};
    jobs.push_back({queue, std::string(model::namespace_of(lookup.subject)),
                    [this, &lookup, queue, &errors] { return run_lookup(&lookup, queue, &errors); }});
  }
  ProgressBar progress(io_, {"Checking subscriptions", "Checking subscriptions", "Writing the plan"});
  collect::Dispatcher dispatcher(io_.get_executor(), *admin_client_, progress);
  progress.show();
  wait_for_completion(dispatcher.run(std::move(jobs)));
  io_.poll();  // Run a progress bar redraw that is already queued, because hide() cannot cancel it.
  progress.hide();
  return errors;
}

boost::asio::awaitable<collect::JobStatus> AdminSession::run_lookup(const cleanup::Lookup* lookup,
                                                                    collect::QueueId queue,
                                                                    std::map<std::string, Error>* errors) {
  auto status = collect::JobStatus::kDone;
  const cleanup::Get in_queue = [&](std::string path) {
    return fetch(http::Method::kGet, std::move(path), queue, &status);
  };
  const auto result = co_await lookup->run(in_queue);
  if (!result && status == collect::JobStatus::kDone) errors->emplace(lookup->subject, result.error());
  co_return status;
}

boost::asio::awaitable<cleanup::Reply> AdminSession::fetch(http::Method method, std::string path,
                                                           collect::QueueId queue, collect::JobStatus* status,
                                                           const Extras* extras) {
  constexpr Duration kMaxNormalWait{250};
  constexpr Duration kThrottledTime = std::chrono::seconds{5};
  cleanup::Reply reply;
  if (*status == collect::JobStatus::kPostponed) co_return reply;
  const inventory::Request request{parse_cleanup_path(path), model::Target::kBroker, configured_url_.authority(), path};
  collect::Call call{request, queue, http::append_to(reply.body)};
  call.method = method;
  if (extras != nullptr) {
    call.json = extras->json;
    call.may_send = extras->may_send;
    call.request.is_optional = extras->is_optional;
  }
  int attempts = 0;
  call.on_attempt = [&] {
    ++attempts;
    reply.body.clear();
  };
  const auto started = admin_client_->now();
  const auto response = co_await admin_client_->send(call);
  // If the request waited over two seconds to be sent, a consumer may have connected meanwhile. Raising the counter
  // makes the cleanup repeat its safety checks. Shorter waits are normal under the rate limit.
  if (response.attempt.sent - started > std::chrono::seconds{2}) count_delay(request.topic);
  if (attempts == 1 && response.attempt.sent - started > kMaxNormalWait)
    throttled_until_ = admin_client_->now() + kThrottledTime;
  if (response.delivery == collect::Delivery::kPostponed) *status = collect::JobStatus::kPostponed;
  reply.may_retry_delete = response.delivery == collect::Delivery::kRepeatable;
  reply.failed_on_message_format = response.attempt.failed_on_message_format();
  const auto& head = response.attempt.head;
  if (!head) {
    reply.error = head.error();
    reply.has_lost_response = response.attempt.server && !response.attempt.connect_failed &&
                              equals_any(reply.error.code(), {Errc::kTimeout, Errc::kNetwork, Errc::kTruncated});
    co_return reply;
  }
  reply.status = head->status;
  reply.message_headers = head->extension_headers;
  reply.date_ms = head->date;
  if (!reply.ok()) reply.error = fetcher_->status_error(request, *head, method);
  reply.is_not_found_by_pulsar = reply.status == 404 && is_pulsar_error_body(head->reason);
  reply.is_refused_for_consumers =
      reply.status == 412 && names_connected_consumers(collect::extract_error_reason(*head));
  co_return reply;
}

std::vector<std::string> AdminSession::configured_bookies() const {
  const auto names = std::views::keys(bookies_);
  return {names.begin(), names.end()};
}

std::string AdminSession::bookie_url(const std::string& name) const {
  return fetcher_->origin_of({{}, model::Target::kBookie, name, {}}).url();
}

boost::asio::awaitable<cleanup::Reply> AdminSession::get_from_bookie(std::string name, std::string path) {
  return send_to_bookie(std::move(name), std::move(path), {});
}

cleanup::Reply AdminSession::put_to_bookie(cleanup::Permit /*permit*/, const std::string& name, const std::string& path,
                                           const std::string& json) {
  http::GetOptions options;
  options.method = http::Method::kPut;
  options.json = json;
  options.new_connection = true;  // The bookie may have closed a pooled connection, and a PUT is not repeated.
  return wait_for(send_to_bookie(name, path, options));
}

boost::asio::awaitable<cleanup::Reply> AdminSession::send_to_bookie(std::string name, std::string path,
                                                                    http::GetOptions options) {
  options.total = options.idle = request_timeout_;
  const auto origin = fetcher_->origin_of({{}, model::Target::kBookie, name, path});
  cleanup::Reply reply;
  const http::BodySink sink = http::append_to(reply.body);
  const Result<http::Head> head = co_await bookie_client_->stream(origin, path, options, sink);
  if (!head) {
    reply.error = head.error();
    co_return reply;
  }
  reply.status = head->status;
  if (!reply.ok())
    reply.error = {Errc::kHttpStatus,
                   name_of(options.method) + " " + origin.url() + path + ": " + std::to_string(reply.status)};
  co_return reply;
}

}  // namespace tidemark::daemon
