#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <string>

#include "async/spawn.h"
#include "base/time.h"
#include "daemon/monitor/cluster_monitor.h"
#include "daemon/server/service_context.h"
#include "storage/state_file.h"

namespace tidemark::daemon {

// Reads a cluster's state file before the first poll and writes it after every poll. Disk errors are logged and never
// stop monitoring. A disk operation that times out continues in the background. Use on the I/O thread only.
class Checkpointer : public std::enable_shared_from_this<Checkpointer> {
 public:
  // `context` must have a state folder and outlive this object. `named` is false if `cluster` was derived from the URL.
  Checkpointer(ServiceContext& context, const settings::Settings& settings, const std::string& cluster, bool named);

  // Loads the state file into the monitor's history, unless the history was inherited in a reload.
  boost::asio::awaitable<void> restore(ClusterMonitor& monitor);

  // Call between polls. If a read that timed out has completed, replaces the monitor's history and returns true.
  bool apply_restored(ClusterMonitor& monitor);

  // After a reload, continues with the state file of the cluster's previous checkpointer.
  void inherit(const Checkpointer& previous);

  // Writes the history after the poll that started at `at`. Skips the write if an earlier one is still running.
  boost::asio::awaitable<void> save(ClusterMonitor& monitor, TimeMs at);

  // At shutdown, waits for a running write, then saves the poll that started at `at` if it has not been saved yet.
  boost::asio::awaitable<void> finish(ClusterMonitor& monitor, TimeMs at);

 private:
  using Self = std::shared_ptr<Checkpointer>;  // Keeps the checkpointer alive during a disk operation.
  static boost::asio::awaitable<void> read(Self self, history::HistoryOptions options);
  static boost::asio::awaitable<void> check_file(Self self, std::string cluster);
  static boost::asio::awaitable<void> flush(Self self, std::string cluster);
  boost::asio::awaitable<bool> wait_for_disk();
  void log_disk_recovery();
  void record_write(const std::string& cluster, const Result<void>& saved);

  ServiceContext& context_;
  std::shared_ptr<storage::StateFile> file_;
  std::shared_ptr<storage::StateFile> previous_file_;  // Set from a reload until the next write.
  bool named_;
  Duration io_timeout_;
  async::Tasks disk_tasks_;
  bool restored_ = false;
  std::optional<history::History> pending_history_;  // Read from the file but not yet passed to the monitor.
  bool writable_ = true;                             // Result of the latest check_file().
  TimeMs saved_poll_ms_ = 0;                         // Start time of the latest poll that was submitted for writing.
  bool logged_timeout_ = false;
  std::string logged_error_;
};

}  // namespace tidemark::daemon
