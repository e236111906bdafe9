#pragma once
// The state file of one cluster's watch: read before its first poll, written after each one, and what goes wrong with
// it said once. Monitoring goes on whatever happens to the file: only a thread of its own waits for the disk. io
// thread.

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/thread_pool.hpp>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "async/spawn.h"
#include "base/time.h"
#include "daemon/monitor/cluster_monitor.h"
#include "report/metrics/self_metrics.h"
#include "storage/state_file.h"

namespace tidemark::daemon {

// Where it runs; all of them must outlive it.
struct StateContext {
  boost::asio::any_io_executor io;
  boost::asio::thread_pool& pool;  // packs
  boost::asio::thread_pool& disk;  // one thread: writes to one file come one after the other
  report::SelfMetrics& metrics;
  const Clock& clock;
};

class Checkpointer : public std::enable_shared_from_this<Checkpointer> {
 public:
  // `named`: the file is, by the cluster's name; else by its URL. `patience`: so long a poll waits for the disk.
  Checkpointer(storage::StateFile::Options options, bool named, StateContext context, Duration patience)
      : file_(std::make_shared<storage::StateFile>(std::move(options))),
        named_(named),
        context_(std::move(context)),
        patience_(patience),
        on_disk_(context_.io) {}

  // Before the first poll; nothing when the watch was given a history. What takes longer to be read than we have
  // patience comes with take_up().
  boost::asio::awaitable<void> restore(ClusterMonitor& watch);
  // Between two polls. True: the watch was given what was read meanwhile, instead of what it saw until now, and begins
  // anew, as a restart does.
  bool take_up(ClusterMonitor& watch);
  // The watch was given the history of the one that `before` was of.
  void follow(const Checkpointer& before);

  // After the poll of `at`, while no other one runs. When the disk takes longer than we have patience the write goes on
  // by itself; until it has ended nothing else is written, and what changed comes with the next one.
  boost::asio::awaitable<void> save(ClusterMonitor& watch, TimeMs at);
  // Before the end: waits for what is being written, and writes the poll of `at` where it is not in that.
  boost::asio::awaitable<void> finish(ClusterMonitor& watch, TimeMs at);

 private:
  using Self = std::shared_ptr<Checkpointer>;  // of what may still run when the watch is gone
  static boost::asio::awaitable<void> read(Self self, history::HistoryOptions tuning);
  static boost::asio::awaitable<void> look(Self self, std::string cluster);
  static boost::asio::awaitable<void> flush(Self self, std::string cluster);
  boost::asio::awaitable<bool> disk_is_done(const char* meanwhile);
  void disk_answered();
  void note(const std::string& cluster, const Result<void>& saved);

  std::shared_ptr<storage::StateFile> file_;
  std::shared_ptr<storage::StateFile> before_;  // whose file it takes over, until it does
  bool named_;
  StateContext context_;
  Duration patience_;
  async::Tasks on_disk_;                   // one at a time
  bool restored_ = false;                  // the file was read, or our history is that of who did
  std::optional<history::History> found_;  // in it, until the watch takes it up
  bool ours_ = true;                       // the file, when it was looked at last
  TimeMs packed_ms_ = 0;                   // the newest poll that is written, or is being written
  bool told_slow_ = false;                 // that the disk does not answer
  std::string told_;                       // the problem that is in the log
};

}  // namespace tidemark::daemon
