#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cassert>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/result.h"
#include "base/time.h"
#include "detector/evaluate.h"
#include "history/history.h"
#include "model/results/evaluation.h"
#include "model/snapshot.h"
#include "monitor/from_settings.h"
#include "monitor/metrics_observer.h"
#include "monitor/poll_details.h"
#include "poller/collect/poller.h"
#include "poller/inventory/inventory.h"
#include "poller/prometheus_reader/backfill_reader.h"
#include "poller/prometheus_reader/prometheus_history_client.h"

namespace tidemark::monitor {

// Keys in PollResult::problems for errors that do not come from a broker request.
inline const collect::ProblemKey kUnmonitoredBookiesProblem{"bookies", pulsar::Endpoint::kOther};
inline const collect::ProblemKey kPrometheusHistoryProblem{"restore", pulsar::Endpoint::kOther};

// The result of one poll. `snapshot` (the collected cluster data) and `evaluation` (the results of the detection rules)
// are immutable and can be shared between threads.
struct PollResult {
  std::shared_ptr<const model::Snapshot> snapshot;
  std::shared_ptr<const results::Evaluation> evaluation;
  std::shared_ptr<const PollDetails> details;  // Null unless MonitorOptions::serving is set.
  collect::Problems problems;
  inventory::AccessMode access = inventory::AccessMode::kDirect;
  Duration took{0};                   // Duration of the poll.
  Duration clock_shift{0};            // How far stored timestamps were shifted after a system clock change.
  bool interrupted = false;           // True if a signal ended a one-time scan early.
  std::size_t history_bytes = 0;      // Approximate memory use of the history, including its time series.
  bool reached_series_limit = false;  // True if the history had no room for a new time series.

  bool any_broker_responded() const;
  bool partial() const;  // True if part of the cluster could not be evaluated.
  std::vector<std::string> problem_lines() const;
};

// ClusterMonitor options that are set by the subcommand, such as `scan` or `serve`, and not by the configuration.
struct MonitorOptions {
  bool single_scan = false;  // True if the cluster is polled only once, as by `tidemark scan`.
  bool is_awaited = false;   // True if a user waits for a poll that is no single scan, as with `tidemark check`.
  // True in the daemon. No step of a poll may then block the I/O thread, which serves HTTP.
  bool serving = false;
  bool omits_state_details = false;  // see detector::EvaluateOptions
  inventory::Filter filter;
  collect::Observer* observer = nullptr;  // If set, replaces the observer that records the request metrics.
  Duration retry_time{0};                 // How long a poll may run past its time limit to retry failed requests.
  // Simulated seconds per real second. Only simulations such as `tidemark demo` change it.
  double time_scale = 1;
  advice::Invocation invocation;  // The arguments for the commands that findings and the web UI suggest.
};

// Polls one cluster, updates its history and evaluates the rules. Use on the I/O thread only. Evaluation runs on a
// worker thread, so the history must not be accessed during poll().
class ClusterMonitor {
 public:
  // The part of a monitor that a configuration reload replaces, with its files read and its patterns compiled.
  struct Configuration {
    // Returns kConfig for an invalid URL, pattern or TLS file.
    static Result<Configuration> load(const boost::asio::any_io_executor& io, const config::Settings& settings,
                                      const config::Cluster& cluster);
    // Returns kConfig if a token, password or key for Pulsar or Prometheus cannot be read.
    Result<void> check_credentials();

    Connection connection;
    std::unique_ptr<http::Client> client;
    // Reads cursor history back from Prometheus. Null if restore.prometheus_url is not configured.
    std::unique_ptr<prometheus_reader::PrometheusHistoryClient> prometheus;
    detector::Thresholds thresholds;
    detector::Patterns patterns;
    history::HistoryOptions history_options;
    NamespaceSelection namespaces;
  };

  // Creates a monitor, or returns kConfig for an invalid URL, pattern or TLS file. `pool` and `metrics` must outlive
  // the monitor.
  static Result<std::unique_ptr<ClusterMonitor>> create(const boost::asio::any_io_executor& io,
                                                        boost::asio::thread_pool& pool,
                                                        const config::Settings& settings,
                                                        const config::Cluster& cluster, exporter::SelfMetrics& metrics,
                                                        const MonitorOptions& options);

  // Adds the topics and bookies known from the state file to the inventory (the monitor's cache of cluster data). Call
  // after loading the history and before the first poll.
  boost::asio::awaitable<void> restore_inventory_from_history();

  // Applies `configuration` and keeps everything that is known about the selected namespaces. Its settings must have
  // passed config::check_reloadable(). Call between polls, and not after stop().
  boost::asio::awaitable<void> reconfigure(std::shared_ptr<Configuration> configuration);

  // Runs one poll with the start time `at`. Failed requests are reported in PollResult::problems.
  boost::asio::awaitable<PollResult> poll(TimeMs at);

  // Cancels a running poll by closing its connections. The monitor cannot poll again.
  void stop();

  // The value of the pulsar_cluster label. An unnamed cluster uses host:port until a broker reports its name.
  const std::string& name() const { return observer_.cluster().empty() ? address_ : observer_.cluster(); }
  inventory::Inventory& inventory() { return inventory_; }
  collect::AdminClient& admin_client() { return poller_.client(); }
  history::History& history() {
    assert(!polling_);
    return history_;
  }
  // Makes the owners that a daemon has resolved apply where no configured rule does. Call before the first poll.
  void set_resolved_owners(history::OwnersByTopic owners) {
    patterns_.owners.set_resolved(std::make_shared<const history::OwnersByTopic>(std::move(owners)));
  }
  // Replaces the history. Call between polls, on the I/O thread or the worker thread.
  void restore_history(history::SavedHistory saved) {
    assert(!polling_);
    history_.restore(std::move(saved));
  }
  // Takes the history, the cluster label and the web UI's chart data and recent errors from `previous`, which cannot
  // poll again.
  void take_history_from(ClusterMonitor& previous) {
    restore_history(previous.history().save());
    inventory_.restore_cluster_label(previous.inventory_.state().topology.cluster());
    details_ = previous.details_;
  }
  // Returns how many cursors the latest successful history query found in Prometheus, or nullopt if none has succeeded.
  std::optional<std::size_t> cursor_count_in_prometheus() const { return cursor_count_in_prometheus_; }
  // Returns the label matchers of the cluster's broker metrics in Prometheus, or an empty string if none were found.
  std::string broker_metric_labels() const {
    return backfill_ && backfill_->labels() ? backfill_->labels()->matchers : "";
  }
  // Returns one message for each configured silence that has expired.
  std::vector<std::string> expired_silences(TimeMs now) const { return patterns_.silences.expiry_messages(now); }

 private:
  ClusterMonitor(const boost::asio::any_io_executor& io, boost::asio::thread_pool& pool,
                 const config::Settings& settings, const config::Cluster& cluster, exporter::SelfMetrics& metrics,
                 const MonitorOptions& options, Configuration configuration);

  // The part of reconfigure() that visits all topics. Runs on the worker thread.
  void reconfigure_topics(const NamespaceSelection& namespaces);
  // Evaluates `result.snapshot`, completes `result` and evicts expired history. Runs on the worker thread.
  void evaluate(PollResult& result);
  // Adds a warning to `problems` if several bookies share a host, because only one of them is then monitored, or
  // if the configuration omits some.
  void add_unmonitored_bookies_problem(const model::Snapshot& snapshot, collect::Problems& problems) const;
  // Restores the history of newly discovered cursors from the metrics that Tidemark exported to Prometheus earlier. The
  // restore.interval setting limits how often Prometheus is queried.
  boost::asio::awaitable<void> restore_cursors_from_prometheus(std::shared_ptr<const model::Snapshot> snapshot,
                                                               prometheus_reader::Deadline deadline);
  // Reads idle times and trends from the broker and bookie metrics in Prometheus, at most once per restore.interval.
  // Returns the snapshot to evaluate.
  boost::asio::awaitable<std::shared_ptr<const model::Snapshot>> backfill_from_prometheus(
      std::shared_ptr<const model::Snapshot> snapshot, prometheus_reader::Deadline deadline);

  boost::asio::thread_pool& pool_;
  bool is_daemon_;
  bool omits_state_details_;
  std::string address_;
  advice::Invocation invocation_;
  detector::Thresholds thresholds_;
  history::HistoryOptions history_options_;
  detector::Patterns patterns_;
  history::History history_;
  bool polling_ = false;  // While true, the worker thread may be using the history and the inventory.
  std::shared_ptr<const model::Snapshot> previous_snapshot_;  // see detector::EvaluateOptions
  std::shared_ptr<const PollDetails> details_ = std::make_shared<const PollDetails>();
  std::unique_ptr<http::Client> client_;
  std::unique_ptr<prometheus_reader::PrometheusHistoryClient> prometheus_;
  Duration restore_interval_;
  bool restore_needed_ = true;  // True if Prometheus may have history for cursors that are new to this monitor.
  OptionalTime last_restore_ms_;
  std::optional<std::size_t> cursor_count_in_prometheus_;
  std::string restore_error_;
  // Reads past broker and bookie metrics from Prometheus. Empty if `prometheus_` is null.
  std::optional<prometheus_reader::BackfillReader> backfill_;
  OptionalTime last_backfill_ms_;
  std::string backfill_error_;
  collect::Fetcher fetcher_;
  inventory::Inventory inventory_;
  MetricsObserver observer_;
  collect::Poller poller_;
};

}  // namespace tidemark::monitor
