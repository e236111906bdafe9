#include "daemon/server/service.h"

#include <fmt/format.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <csignal>
#include <exception>
#include <functional>
#include <utility>

#include "base/log.h"
#include "base/url.h"
#include "config/string_checks.h"
#include "web/routes.h"

namespace tidemark::daemon {
namespace {

namespace asio = boost::asio;

// Shutdown waits this long for HTTP responses, and then this long again for the poll loops.
constexpr Duration kDrainTimeout{2000};
// The wait for the poll loops if they have a large history to save. Kubernetes kills a pod after 30 seconds.
constexpr Duration kLargeHistoryDrainTimeout{20000};
constexpr Duration kWebConfigCheckInterval{1000};

// Handles a request on the web.probe_listen port, which serves only the health endpoints. That port has no TLS or
// authentication, because Kubernetes probes cannot use client certificates or Secrets.
http::ServerResponse respond_to_probe(const web::RouteContext& routes, const http::ServerRequest& request) {
  if (request.path == "/-/healthy" || request.path == "/-/ready") return respond(routes, request);
  return http::text_response(404, "Not found. This port serves only /-/healthy and /-/ready.");
}

}  // namespace

Service::Service(asio::io_context& io, const Clock& clock, config::Settings settings, ServiceOptions options)
    : io_(io),
      initial_settings_(std::move(settings)),
      context_(io.get_executor(), clock, std::move(options)),
      signals_(io, SIGTERM, SIGINT),
      timers_(io.get_executor()) {
  context_.supervise = [this](asio::awaitable<void> task) { return supervise(std::move(task)); };
}

Service::~Service() {
  api_worker_.join();
  context_.worker.join();
  context_.disk.join();
}

Result<void> Service::start() {
  if (auto opened = open_state_folder(); !opened) return opened;
  context_.cache.credential_paths().add(initial_settings_);
  auto clusters = ClusterSet::create(context_, initial_settings_);
  if (!clusters) return clusters.error();
  if (auto listening = listen(); !listening) return listening;
  context_.metrics.record_config_load(true);
  clusters_ = std::move(*clusters);
  clusters_->start();
  async::spawn(context_.io, "reload", supervise(reloader_.emplace(context_, *clusters_).run()));
  async::spawn(context_.io, "signals", supervise(handle_signals()));
  if (web_config_) async::spawn(context_.io, "web configuration", supervise(watch_web_config()));
  return {};
}

Result<void> Service::open_state_folder() {
  const auto& path = initial_settings_.state.path;
  if (path.empty()) return {};
  auto folder = state_file::StateFolder::open(path);
  if (!folder) return folder.error();
  if (!folder->locked()) {
    log::warning(
        "state",
        "Cannot create or lock the state folder. Check the disk, and that no other daemon uses the folder. path=" +
            path);
  }
  context_.state_folder.emplace(std::move(*folder));
  return {};
}

Result<void> Service::listen() {
  const auto& web = initial_settings_.web;
  if (!web.config_file.empty()) {
    if (auto loaded = web_config_.emplace(web.config_file).load(); !loaded) return loaded;
  }
  // Both listen addresses have already been validated.
  const auto [host, port] = config::parse_listen_address(initial_settings_.listen).value();
  web::RouteContext routes{context_.cache, context_.states, context_.metrics, {}};
  if (context_.options.enable_http_reload) routes.reload = [this] { return reloader_->request(); };
  routes.local_only = !web_config_ && (host.starts_with("127.") || host == "::1");
  http::ServerLimits limits;
  limits.workers = api_worker_.get_executor();
  const auto handler = [routes](const http::ServerRequest& request) { return respond(routes, request); };
  auto server = http::Server::listen(context_.io, host, port.value(), handler, std::move(limits));
  if (!server) return server.error();
  server_ = std::move(*server);
  if (web_config_) server_->set_policy(web_config_->policy());
  if (!web.probe_listen.empty()) {
    const auto address = config::parse_listen_address(web.probe_listen).value();
    // Allow only a few probe connections, so that the two HTTP servers leave file descriptors for polling. A process is
    // often limited to 1,024.
    auto probes = http::Server::listen(context_.io, address.host, address.port.value(),
                                       std::bind_front(respond_to_probe, routes), {.connections = 64});
    if (!probes) return probes.error().at("web.probe_listen");
    probe_server_ = std::move(*probes);
    log::info("serve", fmt::format("Health probes enabled. port={}", probe_server_->port()));
  }
  const bool tls = web_config_ && web_config_->policy()->tls_context() != nullptr;
  const urls::Origin origin(tls, host == "0.0.0.0" || host == "::" ? "localhost" : host, server_->port());
  log::info("serve", fmt::format("HTTP server listening on {}, port {}. url={}/", host, server_->port(), origin.url()));
  if (context_.options.on_listening) context_.options.on_listening(server_->port());
  return {};
}

// Runs `task`, and stops the daemon if it throws, because the history may be half updated. After a restart, the daemon
// reads a consistent history from the state file.
asio::awaitable<void> Service::supervise(asio::awaitable<void> task) {
  try {
    co_await std::move(task);
  } catch (...) {
    log::error("serve", fmt::format("Unexpected exception; shutting down. Please report this bug. error=\"{}\"",
                                    async::exception_message(std::current_exception())));
    failed_ = true;
    stop();
  }
}

asio::awaitable<void> Service::handle_signals() {
  const auto received = co_await signals_.async_wait(asio::as_tuple(asio::use_awaitable));
  const auto& [error, number] = received;
  if (error) co_return;
  log::info("serve", fmt::format("Shutting down. signal={}", number));
  stop();
}

asio::awaitable<void> Service::watch_web_config() {
  while (!stopping_) {
    web_config_->reload();
    server_->set_policy(web_config_->policy());
    co_await timers_.sleep_for(kWebConfigCheckInterval);
  }
}

void Service::stop() {
  if (std::exchange(stopping_, true)) return;
  timers_.close();
  server_->stop();
  probe_server_.reset();
  signals_.cancel();
  reloader_->stop();
  clusters_->stop();
  async::spawn(context_.io, "shutdown", drain());
}

asio::awaitable<void> Service::drain() {
  co_await server_->wait_until_drained(kDrainTimeout);
  const Duration timeout = clusters_->has_large_history() ? kLargeHistoryDrainTimeout : kDrainTimeout;
  const bool stopped = co_await clusters_->join(timeout);
  if (!stopped) log::warning("serve", "Shutdown timed out waiting for a poll or a state file write.");
  io_.stop();
}

}  // namespace tidemark::daemon
