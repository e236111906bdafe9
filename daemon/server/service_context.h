#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "advice/command.h"
#include "base/time.h"
#include "config/settings.h"
#include "daemon/cli/commit.h"
#include "daemon/server/config_file_watch.h"
#include "exporter/self_metrics.h"
#include "history/state_file/state_folder.h"
#include "web/page_cache.h"
#include "web/served_state.h"

namespace tidemark::daemon {

// Options for running the daemon. All callbacks are optional, and all but `reload` run on the I/O thread.
struct ServiceOptions {
  // Reads the configuration again, on the reload thread. If unset, a reload fails.
  std::function<Result<config::Settings>()> reload;
  // The file whose changes cause a reload, or null. Only the reload thread uses it.
  std::shared_ptr<ConfigFileWatch> config_file;
  // Enables POST /-/reload.
  bool enable_http_reload = false;
  // Called after a poll result has been published.
  std::function<void(const std::string& cluster, const monitor::PollResult& result)> on_poll;
  std::function<void(std::uint16_t port)> on_listening;
  // Simulated seconds per real second. Only simulations such as `tidemark demo` change it.
  double time_scale = 1;
  // The connection arguments, such as the URL, for the shell commands that the web UI suggests.
  advice::Invocation invocation;
  // Lets a simulation advance its clock between polls. Receives the time until the next poll is due, and returns how
  // long to actually wait.
  std::function<Duration(Duration remaining)> pause;
};

// The resources that the components of a Service share.
struct ServiceContext {
  ServiceContext(boost::asio::any_io_executor executor, const Clock& service_clock, ServiceOptions service_options)
      : io(std::move(executor)), clock(service_clock), options(std::move(service_options)) {}

  boost::asio::any_io_executor io;
  const Clock& clock;
  ServiceOptions options;
  // Wraps a task so that an exception in it shuts the service down instead of silently ending the task.
  std::function<boost::asio::awaitable<void>(boost::asio::awaitable<void>)> supervise;
  // The thread that evaluates detection rules, renders /metrics and copies the history for saving.
  boost::asio::thread_pool worker{1};
  // The thread that reads and writes state files, so that a hung disk blocks nothing else.
  boost::asio::thread_pool disk{1};
  exporter::SelfMetrics metrics{TIDEMARK_VERSION, kCommit};
  web::PageCache cache{worker, clock};
  std::vector<web::ServedState> states;                 // One for each cluster, in the order of the configuration.
  std::optional<state_file::StateFolder> state_folder;  // The folder for state files. Empty if state.path is not set.
};

}  // namespace tidemark::daemon
