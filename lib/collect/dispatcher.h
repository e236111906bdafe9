#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "collect/admin_client.h"
#include "collect/observer.h"

namespace tidemark::collect {

enum class JobStatus { kDone, kPostponed };

// Work that sends its requests one at a time, through the AdminClient.
struct Job {
  QueueId queue;
  std::string ns;  // Postponed jobs take turns by namespace.
  // Returns kPostponed as soon as a request is postponed. It is then called again in the queue's next pass.
  std::function<boost::asio::awaitable<JobStatus>()> run;
};

// Creates jobs on demand, because a cluster can need a million.
class JobSource {
 public:
  virtual ~JobSource() = default;

  // Removes the queue's next job. Returns nullopt if there is none at the moment.
  virtual std::optional<Job> next_job(const QueueId& queue) = 0;
  virtual std::size_t length(const QueueId& queue) const = 0;
};

// Runs as many jobs at once as the client allows, and takes each queue through its passes. I/O thread only.
class Dispatcher {
 public:
  // The references must outlive the dispatcher. `observer` receives the progress.
  Dispatcher(boost::asio::any_io_executor executor, AdminClient& client, Observer& observer);

  // These return when every job is done, and rethrow the first exception of a job. Calls must not overlap.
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
