#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "poller/collect/admin_client.h"
#include "poller/collect/observer.h"

namespace tidemark::collect {

enum class JobStatus { kDone, kPostponed };

// A series of requests that are sent one after another, such as a topic's internalStats and stats.
struct Job {
  QueueId queue;
  std::string ns;  // the namespace of the requests; postponed jobs are resumed round robin by namespace
  // Runs the job. Must return kPostponed as soon as a request is postponed; the Dispatcher then calls it again in the
  // queue's next Pass.
  std::function<boost::asio::awaitable<JobStatus>()> run;
};

// Creates jobs on demand to save memory, because a large cluster can need a million jobs.
class JobSource {
 public:
  virtual ~JobSource() = default;

  // Removes the queue's next job. Returns nullopt if there is none at the moment.
  virtual std::optional<Job> next_job(const QueueId& queue) = 0;
  virtual std::size_t length(const QueueId& queue) const = 0;
};

// Runs queued jobs concurrently, within the AdminClient's limits, and runs postponed jobs again later; see Pass. I/O
// thread only.
class Dispatcher {
 public:
  // The references must outlive the dispatcher. `observer` receives the progress.
  Dispatcher(boost::asio::any_io_executor executor, AdminClient& client, Observer& observer);

  // Both overloads return when every job is done, and rethrow the first exception of a job. Calls must not overlap.
  boost::asio::awaitable<void> run(std::set<QueueId> queues, JobSource* source);
  boost::asio::awaitable<void> run(std::vector<Job> jobs);

 private:
  struct Queue;
  class Run;

  boost::asio::any_io_executor executor_;
  AdminClient& client_;
  Observer& observer_;
};

}  // namespace tidemark::collect
