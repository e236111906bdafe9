#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "async/spawn.h"
#include "daemon/monitor/cluster_monitor.h"
#include "daemon/server/checkpointer.h"
#include "daemon/server/poll_log.h"
#include "daemon/server/service_context.h"

namespace tidemark::daemon {

// Runs one poll loop for each cluster of one configuration. A reload replaces the whole set. Use on the I/O thread
// only.
class ClusterSet {
 public:
  // Creates a monitor for each configured cluster, or returns the error from ClusterMonitor::create(). `context` must
  // outlive the set.
  static Result<std::unique_ptr<ClusterSet>> create(ServiceContext& context, settings::Settings settings);

  // Takes over each cluster's history and latest results from `previous`. Clusters are matched by name first, then by
  // URL. Call before start(), after the poll loops of `previous` have ended.
  void take_over_state_from(ClusterSet& previous);

  // Starts the poll loops. A loop calls `restart` to request a new ClusterSet when cached broker responses become
  // invalid, for example after a system clock jump.
  void start(std::function<void()> restart);

  // Cancels running polls. If `save_state` is true, each loop writes its state file before it ends.
  void stop(bool save_state);

  // Waits for the poll loops to end. Returns false on timeout.
  boost::asio::awaitable<bool> join(Duration timeout) { return tasks_.wait_for_all(timeout); }

  const settings::Settings& settings() const { return settings_; }

 private:
  struct Cluster {
    std::unique_ptr<ClusterMonitor> monitor;
    // Reads and writes the cluster's state file. Null if state.path is not configured.
    std::shared_ptr<Checkpointer> checkpointer;
    PublishedCluster published;
    PollLog log;
  };

  ClusterSet(ServiceContext& context, settings::Settings settings);
  boost::asio::awaitable<void> poll_loop(Cluster* cluster);
  // Writes the cluster's state file. If writing has started or stopped failing, updates the status in the HTTP API.
  boost::asio::awaitable<void> checkpoint(Cluster* cluster, TimeMs poll_ms);
  // Updates the daemon's metrics and log after a poll, and stores `result` for publish().
  void record_poll(Cluster& cluster, PollResult result);
  // Returns true, once per jump, if the system clock has jumped by a minute or more.
  bool detect_clock_step();
  // Serves each monitored cluster's latest poll result over HTTP, and drops the metrics of clusters that are no longer
  // monitored.
  boost::asio::awaitable<void> publish();

  ServiceContext& context_;
  settings::Settings settings_;
  std::map<std::string, Cluster> clusters_;  // The monitored clusters, keyed by configured URL.
  std::function<void()> restart_;
  Duration clock_offset_;  // System clock minus steady clock. It changes when the system clock is set.
  async::Timers timers_;
  async::Tasks tasks_;
  bool stopped_ = false;
  bool save_on_stop_ = false;
};

}  // namespace tidemark::daemon
