#include "daemon/cli/admin_session.h"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_future.hpp>
#include <future>
#include <ranges>
#include <utility>

#include "daemon/cli/lookup_queues.h"
#include "daemon/cli/progress_bar.h"
#include "daemon/monitor/from_settings.h"
#include "pulsar/cluster_responses.h"

namespace tidemark::daemon {

Result<std::unique_ptr<AdminSession>> AdminSession::create(const settings::Settings& settings,
                                                           const settings::Cluster& cluster) {
  auto connection = connection_of(settings, cluster);
  if (!connection) return connection.error();
  auto session = std::make_unique<AdminSession>();
  auto client = http::Client::create(session->io_.get_executor(), connection->tls);
  if (!client) return client.error();
  connection->tls.cert_file = connection->tls.key_file = "";
  auto bookie_client = http::Client::create(session->io_.get_executor(), connection->tls);
  if (!bookie_client) return bookie_client.error();
  session->bookie_client_ = std::move(*bookie_client);
  session->bookies_ = connection->bookies;
  session->request_timeout_ = settings.poll.request_timeout;
  const auto poll = inventory_options_of(settings, cluster, *connection);
  session->pace_limits_ = {poll.requests_in_flight, poll.topic_rate(SIZE_MAX), poll.metadata_rate(SIZE_MAX)};
  session->seed_ = connection->seed;
  session->client_ = std::move(*client);
  session->fetcher_.emplace(*session->client_, connection->credentials, connection->seed, connection->bookies,
                            settings.poll);
  // Follow no redirect to another host before read_broker_list() has run.
  session->fetcher_->route_through_seed(true, /*has_broker_list=*/true);
  return session;
}

// run_blocking() would replace the caller's signal handlers, which let a removal finish after Ctrl-C.
template <class T>
T AdminSession::run(boost::asio::awaitable<T> work) {
  auto result = boost::asio::co_spawn(io_, std::move(work), boost::asio::use_future);
  io_.restart();
  while (result.wait_for(Duration{0}) != std::future_status::ready) io_.run_one();
  return result.get();
}

void AdminSession::read_broker_list() {
  const auto body_of = [&](const std::string& path) { return send_once(http::Method::kGet, path).body; };
  const auto defaults =
      pulsar::decode_runtime_configuration(body_of(pulsar::fixed_path(pulsar::Endpoint::kRuntimeConfiguration)));
  auto cluster = defaults ? defaults->cluster : "";
  if (cluster.empty()) {
    const auto clusters = pulsar::decode_string_list(body_of(pulsar::fixed_path(pulsar::Endpoint::kClusters)));
    if (clusters && clusters->size() == 1) cluster = clusters->front();
  }
  const auto brokers = pulsar::decode_string_list(cluster.empty() ? "" : body_of(pulsar::brokers_path(cluster)));
  if (brokers) run(fetcher_->update_brokers(cluster, *brokers));
  has_broker_list_ = has_broker_list_ || brokers;
  fetcher_->route_through_seed(true, has_broker_list_);
}

std::string AdminSession::broker_metric(const std::string& broker, std::string_view name) {
  if (without_metrics_.contains(broker)) return {};
  if (!has_broker_list_) read_broker_list();
  std::string found;
  // The response can have hundreds of megabytes, so it is filtered as it arrives, with the limits of broker stats.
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
    const auto head = run(fetcher_->stream({{pulsar::Endpoint::kBrokerStats}, target, broker, "/metrics/"}, sink));
    return head && head->status == 200;
  };
  // Without a broker list, the first request goes to the configured URL. The second goes to the broker itself, which
  // nothing vouches for, so it is sent like a bookie's: without credentials.
  bool succeeded = read(model::Target::kBroker);
  if (!has_broker_list_ && broker != seed_.authority()) succeeded = read(model::Target::kBookie);
  if (!succeeded) without_metrics_.insert(broker);
  return found;
}

cleanup::Reply AdminSession::send(http::Method method, const std::string& path) {
  auto reply = send_once(method, path);
  // The redirect may lead to a broker that is not known yet. The server did nothing else, so a DELETE can be repeated.
  const bool redirect_rejected = reply.status == 0 && reply.error.code() == Errc::kHttpStatus;
  if (!redirect_rejected) return reply;
  read_broker_list();
  return send_once(method, path);
}

void AdminSession::run_lookups(std::vector<cleanup::Lookup> lookups) {
  read_broker_list();
  ProgressBar progress(io_, {"Checking subscriptions", "Checking subscriptions", "Writing the plan"});
  collect::Dispatcher dispatcher(io_.get_executor(), progress, pace_limits_);
  LookupQueues queues(dispatcher, [this](std::string path) { return fetch(http::Method::kGet, std::move(path)); });
  progress.show();
  run(queues.run(std::move(lookups)));
  io_.poll();  // A redraw that is already due cannot be cancelled.
  progress.hide();
}

cleanup::Reply AdminSession::send_once(http::Method method, const std::string& path) {
  return run(fetch(method, path));
}

boost::asio::awaitable<cleanup::Reply> AdminSession::fetch(http::Method method, std::string path) {
  const inventory::Request request{pulsar::parse_path(path), model::Target::kBroker, seed_.authority(), path};
  cleanup::Reply reply;
  auto sink = http::append_to(reply.body);
  const auto head = co_await fetcher_->stream(request, std::move(sink), method);
  if (!head) {
    reply.error = head.error();
    co_return reply;
  }
  reply.status = head->status;
  reply.message_headers = head->extension_headers;
  if (!reply.ok()) reply.error = fetcher_->status_error(request, *head, method);
  co_return reply;
}

std::vector<std::string> AdminSession::configured_bookies() const {
  const auto names = std::views::keys(bookies_);
  return {names.begin(), names.end()};
}

std::string AdminSession::bookie_url(const std::string& name) const {
  return fetcher_->origin_of({{}, model::Target::kBookie, name, {}}).url();
}

cleanup::Reply AdminSession::get_from_bookie(const std::string& name, const std::string& path) {
  return send_to_bookie(name, path, {});
}

cleanup::Reply AdminSession::put_to_bookie(const std::string& name, const std::string& path, const std::string& json) {
  http::GetOptions options;
  options.method = http::Method::kPut;
  options.json = json;
  options.new_connection = true;  // The client would repeat a request that fails on a pooled connection.
  return send_to_bookie(name, path, options);
}

cleanup::Reply AdminSession::send_to_bookie(const std::string& name, const std::string& path,
                                            http::GetOptions options) {
  options.total = options.idle = request_timeout_;
  const auto origin = fetcher_->origin_of({{}, model::Target::kBookie, name, path});
  cleanup::Reply reply;
  const auto head = run(bookie_client_->stream(origin, path, options, http::append_to(reply.body)));
  if (!head) return {0, {}, {}, head.error()};
  reply.status = head->status;
  if (!reply.ok())
    reply.error = {Errc::kHttpStatus,
                   name_of(options.method) + " " + origin.url() + path + ": " + std::to_string(reply.status)};
  return reply;
}

}  // namespace tidemark::daemon
