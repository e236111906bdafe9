#pragma once
// Sets the pace of all requests about single topics: those of a scan, of the daemon and of a plan. I/O thread only.

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "async/spawn.h"
#include "collect/observer.h"
#include "collect/pacer.h"

namespace tidemark::collect {

enum class QueueKind : std::uint8_t {
  kStats,     // the broker answers from its memory
  kMetadata,  // the broker reads the metadata store, which all brokers share
  kOther,     // lists and preloads, whose latency says nothing about the load; they wait only after HTTP 429
};

// Each server has its own queues, so that one that hangs delays only its own requests.
struct QueueId {
  std::string server;  // "host:port"
  QueueKind kind = QueueKind::kOther;

  std::strong_ordering operator<=>(const QueueId&) const = default;
};

// The content of the queues. A job sends its requests one at a time.
class JobSource {
 public:
  virtual ~JobSource() = default;

  // Removes the queue's next job. Returns a default-constructed awaitable if there is none at the moment.
  virtual boost::asio::awaitable<void> next_job(const QueueId& queue) = 0;
  virtual std::size_t length(const QueueId& queue) const = 0;
};

struct PaceLimits {
  int stats_in_flight = 1;         // per broker; a broker's metadata requests also start at this number
  double stats_per_second = 1;     // per broker
  double metadata_per_second = 1;  // for the cluster
};

// Milliseconds on the clock that the dispatcher uses. Thread-safe.
std::int64_t steady_ms();

class Dispatcher {
 public:
  // `observer` must outlive the dispatcher. It receives the progress.
  Dispatcher(const boost::asio::any_io_executor& executor, Observer& observer, PaceLimits limits);

  void set_limits(PaceLimits limits);
  // Runs jobs until none is left in `queues`. Rethrows the first exception of a job. Calls must not overlap.
  boost::asio::awaitable<void> run(std::set<QueueId> queues, JobSource* source);

  // A job calls these before and after each request. `sent_ms` is from steady_ms().
  boost::asio::awaitable<void> wait_for_slot(QueueId id);
  void on_response(const QueueId& id, int status, std::int64_t sent_ms, Duration took, Work work);
  // A job of a metadata queue calls these around a request that only a topic's owner can answer. Once the request is
  // overdue, another job may take its place, so that a hung broker behind a proxy does not fill the shared queue.
  void on_waiting_for_owner(const QueueId& id, std::int64_t sent_ms);
  void on_owner_done(const QueueId& id, std::int64_t sent_ms);
  // See Pacer::is_unresponsive().
  bool is_unresponsive(const QueueId& id) { return queue_of(id).pacer.is_unresponsive(); }

  // Forgets the servers for which `keep` returns false. Do not call it during run().
  void retain(const std::function<bool(const std::string& server)>& keep);
  // Ends all current and future waits for a slot.
  void stop() { timers_.close(); }

 private:
  static constexpr int kMaxMetadataInFlight = 16;
  static constexpr int kMaxOverdue = 64;  // bounds the connections that a proxy holds open to a hung broker

  struct Queue {
    bool has_room() const;

    Pacer pacer;
    int running = 0;                                     // jobs
    std::int64_t last_job = 0;                           // the value of `jobs_started_` after its latest job started
    std::size_t length = 0;                              // as last reported to the observer
    std::multiset<std::int64_t> owner_requests_ms = {};  // when the unanswered requests to topic owners were sent
  };

  Queue& queue_of(const QueueId& id);
  bool store_has_room_for(const Queue& queue) const;
  bool start_job(const QueueId& id, Queue& queue, async::Tasks& tasks);
  boost::asio::awaitable<void> run_job(QueueId id, boost::asio::awaitable<void> job, std::size_t items);
  boost::asio::awaitable<void> wait_for(Pacer* pacer);
  void count_running(const QueueId& id, int change);
  void report_progress(const QueueId& id, std::size_t completed);

  boost::asio::any_io_executor executor_;
  Observer& observer_;
  async::Timers timers_;
  PaceLimits limits_;
  std::map<QueueId, Queue> queues_;
  Queue metadata_store_{Pacer(kMaxMetadataInFlight)};  // all metadata queues together
  JobSource* source_ = nullptr;                        // of the current run()
  std::int64_t jobs_started_ = 0;
};

}  // namespace tidemark::collect
