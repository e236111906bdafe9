#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/thread_pool.hpp>
#include <memory>
#include <optional>
#include <string>

#include "base/result.h"
#include "config/settings.h"
#include "daemon/server/cluster_set.h"
#include "daemon/server/service_context.h"
#include "http/spawn.h"

namespace tidemark::daemon {

// Blocks SIGHUP, so that ConfigReloader can receive it without a handler. The kernel then merges any number of them
// into one, and they neither interrupt a thread nor queue up in front of SIGTERM. Call before any thread is started.
void block_reload_signal();

// Reloads the configuration after SIGHUP, an HTTP request or a change of the file, and reports the result in the log
// and the metrics. The files are read and compiled on a separate thread, and one reload answers all requests that are
// waiting, so no number of requests delays a poll or a shutdown. Use on the I/O thread only.
class ConfigReloader {
 public:
  // The arguments must outlive this object.
  ConfigReloader(ServiceContext& context, ClusterSet& clusters);

  // Runs the reloads until stop().
  boost::asio::awaitable<void> run();
  // Returns the result of a reload that starts after this call, or kCancelled after stop().
  boost::asio::awaitable<Result<void>> request();
  // Ends the waiting requests. A running reload is not awaited, and its result is discarded.
  void stop();

 private:
  // The requests that one reload answers.
  struct Requests {
    async::Gate answered;
    async::Gate::Closure closure;
    Result<void> result = Error{Errc::kCancelled, "the daemon is shutting down"};
  };
  // What the reload thread has read.
  struct Attempt {
    std::optional<config::Settings> settings = std::nullopt;  // Set even if the reload is refused.
    Result<ClusterSet::Reload> prepared;
  };

  boost::asio::awaitable<void> reload_on_request();
  boost::asio::awaitable<void> reload_if_file_changed();
  // These two run on the reload thread. The second returns nothing if the file has no new content to report.
  Attempt read() const;
  std::optional<Attempt> read_changed_file() const;
  Result<void> apply(Attempt attempt);
  void report(const Result<void>& applied);

  ServiceContext* context_;
  ClusterSet* clusters_;
  async::Timers timers_;
  std::shared_ptr<Requests> waiting_;  // for the next reload; null if there are none
  std::shared_ptr<Requests> running_;  // for the reload in progress
  std::string logged_error_;           // of the last reload; empty after a success
  bool stopped_ = false;
  boost::asio::thread_pool thread_{1};
};

}  // namespace tidemark::daemon
