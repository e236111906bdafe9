#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/thread_pool.hpp>
#include <memory>
#include <optional>

#include "daemon/server/cluster_set.h"
#include "daemon/server/config_reloader.h"
#include "daemon/server/service_context.h"
#include "daemon/server/web_config_watcher.h"
#include "http/server/server.h"
#include "http/spawn.h"

namespace tidemark::daemon {

// The running daemon: starts the poll loops and the HTTP server, reloads the configuration, and handles signals.
// SIGTERM and SIGINT stop the service within 5 seconds. Use on the I/O thread only.
class Service {
 public:
  // `io` and `clock` must outlive the service. Call block_reload_signal() first.
  Service(boost::asio::io_context& io, const Clock& clock, config::Settings settings, ServiceOptions options);
  ~Service();

  // Starts the service. Returns an error if the listen address (kNetwork), the state folder or a configured file is
  // unusable.
  Result<void> start();

  // Begins a graceful shutdown of a started service. io_context::run() returns when it is complete.
  void stop();

  // True if the service stopped because of an unexpected exception. The process should then exit with an error.
  bool failed() const { return failed_; }

 private:
  Result<void> open_state_folder();
  Result<void> listen();
  boost::asio::awaitable<void> supervise(boost::asio::awaitable<void> task);
  boost::asio::awaitable<void> handle_signals();
  boost::asio::awaitable<void> watch_web_config();
  // Waits for pending HTTP responses and for the poll loops to end, then stops the event loop.
  boost::asio::awaitable<void> drain();

  boost::asio::io_context& io_;
  config::Settings initial_settings_;
  ServiceContext context_;
  std::unique_ptr<ClusterSet> clusters_;    // Null until start().
  std::optional<ConfigReloader> reloader_;  // Empty until start().
  // The thread that builds large HTTP API responses, so that API clients cannot delay polling or rule evaluation.
  boost::asio::thread_pool api_worker_{1};
  std::optional<WebConfigWatcher> web_config_;
  std::unique_ptr<http::Server> server_;
  std::unique_ptr<http::Server> probe_server_;  // Null unless web.probe_listen is set.
  boost::asio::signal_set signals_;
  async::Timers timers_;
  bool stopping_ = false;
  bool failed_ = false;
};

}  // namespace tidemark::daemon
