#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <string>

#include "async/spawn.h"
#include "base/thread_checker.h"
#include "base/time.h"
#include "daemon/monitor/cluster_monitor.h"
#include "daemon/server/service_context.h"
#include "state_file/state_file.h"

namespace tidemark::daemon {

// Reads a cluster's state file before the first poll and writes it after every poll. Disk errors are logged and never
// stop monitoring. A disk operation that times out continues in the background. Use on the I/O thread only.
// A `monitor` passed to a coroutine must outlive that coroutine.
class Checkpointer : public std::enable_shared_from_this<Checkpointer> {
 public:
  // `context` must have a state folder and outlive this object. `named` is true if the cluster name is configured, and
  // false if it was derived from the URL.
  Checkpointer(ServiceContext& context, const settings::Settings& settings, const std::string& cluster, bool named);

  // Loads the state file into the monitor's history.
  boost::asio::awaitable<void> restore(ClusterMonitor* monitor);

  // If the state file has been read but its history is not in `monitor` yet, moves it there and returns true. This
  // happens when a slow disk finishes the read after restore() has timed out. Call between polls.
  bool apply_restored_history(ClusterMonitor& monitor);

  // Writes the history after the poll that started at `at`. Skips the write if an earlier one is still running.
  boost::asio::awaitable<void> save(ClusterMonitor* monitor, TimeMs at);

  // Final save at shutdown. Waits for pending state file I/O, then writes the monitor's history unless save() has
  // already done so for the poll that started at `at`.
  boost::asio::awaitable<void> save_at_shutdown(ClusterMonitor* monitor, TimeMs at);

  // Returns why the state file cannot be written at present, or an empty string if it can.
  std::string write_error_message() const;

 private:
  using Self = std::shared_ptr<Checkpointer>;  // Keeps the checkpointer alive during a disk operation.
  static boost::asio::awaitable<void> read(Self self, history::HistoryOptions options);
  // Checks on the disk thread that no other process has written the state file, and sets `writable_`.
  static boost::asio::awaitable<void> check_file_ownership(Self self, std::string cluster);
  // Writes the serialized history to the state file on the disk thread.
  static boost::asio::awaitable<void> flush(Self self, std::string cluster);
  boost::asio::awaitable<bool> wait_for_disk();
  void log_disk_recovery();
  // Reports the result of a state file write in the metrics and the log.
  void record_write(const std::string& cluster, const Result<void>& saved);

  ServiceContext& context_;
  std::shared_ptr<state_file::StateFile> file_;
  bool has_configured_name_;
  Duration io_timeout_;
  async::Tasks disk_tasks_;
  // History that was read from the state file but not yet passed to the monitor.
  std::optional<history::History> pending_history_;
  // False if the latest StateFile::check_ownership() failed, e.g. because another process wrote the state file.
  bool writable_ = true;
  TimeMs saved_poll_ms_ = 0;  // Start time of the latest poll after which a state file write was attempted.
  bool logged_timeout_ = false;
  std::string logged_error_;
  ThreadChecker io_thread_;
};

}  // namespace tidemark::daemon
