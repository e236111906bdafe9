#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "daemon/server/checkpointer.h"
#include "daemon/server/poll_log.h"
#include "daemon/server/service_context.h"
#include "daemon/server/state_publisher.h"
#include "http/spawn.h"
#include "monitor/cluster_monitor.h"

namespace tidemark::daemon {

// Runs one poll loop for each configured cluster. Use on the I/O thread only.
class ClusterSet {
 public:
  // New settings, and what each cluster needs to apply them.
  struct Reload {
    struct ForCluster {
      std::shared_ptr<monitor::ClusterMonitor::Configuration> configuration;
      StatePublisher::Rules rules;
    };
    config::Settings settings;
    std::map<std::string, ForCluster> by_url;
  };

  // Creates a monitor for each configured cluster, or returns the error from ClusterMonitor::create(). `context` must
  // outlive the set.
  static Result<std::unique_ptr<ClusterSet>> create(ServiceContext& context, config::Settings settings);

  // Starts the poll loops.
  void start();

  // Reads the files that `settings` name, and compiles the patterns. Returns kConfig if a changed key needs a restart
  // or a file with credentials or certificates is unusable. Blocking. Any thread may call it, but not during reload().
  Result<Reload> prepare_reload(config::Settings settings) const;
  // Makes each cluster use the prepared settings from its next poll on. Returns the values that they replace, which any
  // thread may free.
  Reload reload(Reload prepared);

  // Cancels running polls. Each loop writes its state file before it ends.
  void stop();

  // Waits for the poll loops to end. Returns false on timeout.
  boost::asio::awaitable<bool> join(Duration timeout) { return tasks_.wait_for_all(timeout); }

  // True if a poll loop needs several seconds to end, because it has a large history to save.
  bool has_large_history() const;

  // Any thread may read the settings, but not during reload().
  const config::Settings& settings() const { return settings_; }

 private:
  struct Cluster {
    std::unique_ptr<monitor::ClusterMonitor> monitor;
    // Reads and writes the cluster's state file. Null if state.path is not configured.
    std::shared_ptr<Checkpointer> checkpointer;
    std::optional<StatePublisher> state;
    web::PublishedCluster published;
    PollLog log;
    // The reloaded configuration, until the monitor applies it before its next poll.
    std::shared_ptr<monitor::ClusterMonitor::Configuration> reloaded;
    Duration clock_offset{0};  // System clock minus steady clock. It changes when the system clock is set.
  };

  ClusterSet(ServiceContext& context, config::Settings settings);
  Result<std::unique_ptr<monitor::ClusterMonitor>> create_monitor(const config::Cluster& configured);
  boost::asio::awaitable<void> poll_loop(std::string url, Cluster* cluster);
  // Tells the cluster's inventory its share of the memory that the process really has left.
  boost::asio::awaitable<void> limit_growth(Cluster* cluster);
  // Replaces the cluster's monitor with one that has the same history, but no cached responses or request schedules.
  boost::asio::awaitable<void> restart_monitor(std::string url, Cluster* cluster);
  // Saves the cluster's history. If writing has started or stopped failing, updates the status in the HTTP API.
  boost::asio::awaitable<void> checkpoint(Cluster* cluster, Checkpointer::Snapshot snapshot);
  // Serves the cluster's history and settings after the poll `result` to commands, and returns them.
  static boost::asio::awaitable<Checkpointer::Snapshot> publish_state(Cluster* cluster,
                                                                      const monitor::PollResult* result);
  // Updates the daemon's metrics and log after a poll, and stores `result` for publish().
  void record_poll(Cluster& cluster, monitor::PollResult result);
  // Returns true, once per jump, if the system clock has jumped by a minute or more.
  bool detect_clock_step(Cluster& cluster);
  // Serves each cluster's latest poll result over HTTP, and drops the metrics under a name that no cluster has any
  // more.
  boost::asio::awaitable<void> publish();

  ServiceContext& context_;
  config::Settings settings_;
  std::map<std::string, Cluster> clusters_;  // The monitored clusters, keyed by configured URL.
  async::Timers timers_;
  async::Tasks tasks_;
  bool stopped_ = false;
};

}  // namespace tidemark::daemon
