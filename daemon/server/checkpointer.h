#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/thread_checker.h"
#include "base/time.h"
#include "daemon/server/service_context.h"
#include "history/state_file/state_file.h"
#include "http/spawn.h"
#include "monitor/cluster_monitor.h"

namespace tidemark::daemon {

// Reads a cluster's state file before the first poll, and writes snapshots of the history in the background. Disk
// errors are logged and never stop monitoring. Use on the I/O thread only. A `monitor` passed to a coroutine must
// outlive that coroutine, and must not poll during it.
class Checkpointer : public std::enable_shared_from_this<Checkpointer> {
 public:
  using Snapshot = std::shared_ptr<const history::StateSnapshot>;

  // `context` must have a state folder and outlive this object. `named` is true if the cluster name is configured, and
  // false if it was derived from the URL.
  Checkpointer(ServiceContext& context, const config::Settings& settings, const std::string& cluster, bool named);

  // Loads the state file into the monitor's history. A read that times out continues in the background.
  boost::asio::awaitable<void> restore(monitor::ClusterMonitor* monitor);

  // If the state file has been read but its history is not in `monitor` yet, moves it there and returns true. This
  // happens when a slow disk finishes the read after restore() has timed out.
  boost::asio::awaitable<bool> apply_restored_history(monitor::ClusterMonitor* monitor);

  // Returns the profile in the state file, once, after its history has been passed to the monitor.
  std::optional<history::DaemonProfile> take_restored_profile() { return std::exchange(restored_profile_, {}); }
  // Adds to `snapshot` what recent starts have found damaged or omitted, so that a restart does not forget it.
  void add_recent_damage(history::StateSnapshot& snapshot) const;

  // Returns what the starts of the last day have found damaged or omitted.
  web::StateDamage recent_damage() const;

  // Starts to write `snapshot` if one is due; see state_file::save_interval(). Does not wait for the disk. Call after
  // every poll.
  boost::asio::awaitable<void> save(Snapshot snapshot);

  // Writes `snapshot` unless the state file already has its poll and its rules, and records a clean shutdown. Waits for
  // the disk without a timeout, unless it is already known to hang.
  boost::asio::awaitable<void> save_at_shutdown(Snapshot snapshot);

  // True if the history is so large that a save takes noticeable time, and some polls may not be saved.
  bool has_large_history() const { return save_interval_ > Duration{0}; }

  // Returns why the state file cannot be written at present, or an empty string if it can.
  std::string write_error_message() const;

 private:
  using Self = std::shared_ptr<Checkpointer>;  // Keeps the checkpointer alive during a disk operation.

  static boost::asio::awaitable<void> read(Self self);
  // Writes `queued_write_` until there is none.
  static boost::asio::awaitable<void> write_queued(Self self);
  // Stores `snapshot` in `queued_write_`, and makes sure that write_queued() runs.
  boost::asio::awaitable<void> queue_write(Snapshot snapshot);
  bool is_saved(const history::StateSnapshot& snapshot) const;
  bool is_snapshot_due() const;
  void report_hung_disk();
  void report_disk_response();
  // Reports the result of a state file write in the metrics and the log.
  void record_write(const history::StateSnapshot& snapshot, const Result<void>& saved);

  ServiceContext& context_;
  state_file::StateFile file_;  // Use on the disk thread only.
  bool has_configured_name_;
  Duration poll_interval_;
  Duration io_timeout_;
  async::Tasks disk_tasks_;

  // The state file that was read, until its history is passed to the monitor.
  std::optional<state_file::LoadedState> pending_state_;
  std::optional<history::DaemonProfile> restored_profile_;
  bool has_polled_ = false;
  // The snapshot to write next. A newer one replaces it, so a slow disk holds at most two copies of the history.
  Snapshot queued_write_;
  Duration save_interval_{0};
  // These two are from the last successful write.
  OptionalTime saved_poll_ms_;
  history::DaemonProfile saved_profile_;

  // See history::StateSnapshot.
  OptionalTime damage_found_ms_;
  history::Omissions omissions_;
  // These times are from Clock::steady().
  OptionalTime last_snapshot_ms_;  // When the history was last copied. Empty after a failed write.
  OptionalTime write_started_ms_;  // Set while write_queued() runs.

  bool is_disk_hung_ = false;  // The running read or write has timed out.
  std::string logged_error_;
  ThreadChecker io_thread_;
};

}  // namespace tidemark::daemon
