#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/thread_checker.h"
#include "http/spawn.h"
#include "model/snapshot.h"
#include "poller/collect/dispatcher.h"
#include "poller/collect/fetch.h"
#include "poller/collect/observer.h"
#include "poller/inventory/inventory.h"

namespace tidemark::collect {

struct PollOptions {
  Duration time_budget{0};  // topic requests still queued after this time wait for the next poll
  Duration retry_time{0};   // how long after `time_budget` failed requests are still retried
  double time_scale = 1;    // simulated seconds per real second, for the demo
  // An optional executor for the steps that loop over all topics, to keep them off the I/O thread. If it is set, other
  // code must not use the inventory during a poll.
  boost::asio::any_io_executor worker = {};
};

// Identifies a recurring request error.
struct ProblemKey {
  std::string server;                        // "host:port"
  std::optional<pulsar::Endpoint> endpoint;  // empty if the server is unreachable

  std::string_view kind() const { return endpoint ? pulsar::name_of(*endpoint) : "connection"; }
  bool operator==(const ProblemKey&) const = default;
  bool operator<(const ProblemKey& other) const {
    return server != other.server ? server < other.server : kind() < other.kind();
  }
};
using Problems = std::map<ProblemKey, std::string>;  // The values are error messages.

// The key of the entry in Problems that lists all topics whose requests failed or were skipped. The entry is omitted if
// just one topic failed, because that request's own error names the topic.
inline const ProblemKey kMissedTopicsProblem{"topics", pulsar::Endpoint::kOther};

// Polls one Pulsar cluster: sends the requests that inventory::Inventory schedules, within limits on rate, concurrency
// and time. A poll reads topology, broker stats, bookies, the ledger list and individual topics, in that order. I/O
// thread only.
class Poller : private JobSource {
 public:
  // All references must outlive the poller, and the poller must outlive any running poll().
  Poller(const boost::asio::any_io_executor& executor, Fetcher& fetcher, inventory::Inventory& inventory,
         Observer& observer, PollOptions options);

  // Runs the poll that starts at `at`. Failed requests are listed by problems(). An exception may leave the inventory
  // half updated, so it is passed to the caller.
  boost::asio::awaitable<std::shared_ptr<const model::Snapshot>> poll(TimeMs at);

  AdminClient& client() { return client_; }

  // Stops sending requests. Close the HTTP client to cancel requests in flight.
  void stop();

  // Current request errors. An error remains until that kind of request succeeds or the server leaves the cluster.
  const Problems& problems() const { return problems_; }

 private:
  using Request = inventory::Request;
  struct Outcome {
    // The request and its response status. The response body is stored only by fetch_buffered().
    model::Exchange exchange;
    std::optional<Error> error;  // a transport error or an unexpected HTTP status
    Delivery delivery = Delivery::kFinal;
    bool connect_failed = false;
  };

  std::optional<Job> next_job(const QueueId& queue) override;
  std::size_t length(const QueueId& queue) const override;
  RequestLimits request_limits() const;

  boost::asio::awaitable<void> poll_topology();
  boost::asio::awaitable<void> poll_broker_stats();
  boost::asio::awaitable<void> wait_for_broker_stats(Request request, Instant deadline);
  boost::asio::awaitable<std::optional<std::int64_t>> count_loaded_topics(std::string broker);
  boost::asio::awaitable<void> poll_bookies();
  boost::asio::awaitable<void> poll_topics();
  void apply_access_mode();
  // Sends `requests` in order and removes each finished one, so that a postponed job resumes with the rest.
  boost::asio::awaitable<JobStatus> send_job(std::vector<Request>* requests, QueueId queue);
  boost::asio::awaitable<JobStatus> preload_change_events(Request next, QueueId queue);
  boost::asio::awaitable<void> send_all(const std::vector<Request>& requests);
  boost::asio::awaitable<JobStatus> send_after(Request request, Duration delay);
  boost::asio::awaitable<JobStatus> send_buffered(Request request, QueueId queue);
  boost::asio::awaitable<JobStatus> stream_topic_list(Request request, QueueId queue);
  boost::asio::awaitable<void> stream_broker_stats(Request request);
  boost::asio::awaitable<Outcome> fetch(Call call);
  boost::asio::awaitable<Outcome> fetch_buffered(Request request, QueueId queue);
  bool should_stop() const;
  std::optional<Error> error_with_url(const Request& request, const Result<void>& result) const;
  void report_error(const Request& request, const std::optional<Error>& error, std::int64_t invalid_parts = 1);
  void update_problems();

  boost::asio::any_io_executor executor_;
  Fetcher& fetcher_;
  inventory::Inventory& inventory_;
  Observer& observer_;
  PollOptions options_;
  AdminClient client_;
  Dispatcher dispatcher_;
  // Only one job per queue and namespace runs preload_change_events() at a time.
  std::map<std::pair<QueueId, std::string>, async::Gate> preloading_;
  std::set<std::string> missed_topics_;  // topics whose requests failed or were skipped in this poll
  std::string skip_reason_;              // why the first skipped topic got no request
  Problems problems_;
  Problems new_problems_;
  std::set<ProblemKey> contacted_endpoints_;  // the servers and endpoints contacted in this poll
  TimeMs poll_start_ms_ = 0;
  Instant started_;                 // when the current poll began
  std::size_t buffered_bytes_ = 0;  // estimated memory of the responses that fetch_buffered() is receiving
  bool stopped_ = false;
  ThreadChecker io_thread_;
};

}  // namespace tidemark::collect
