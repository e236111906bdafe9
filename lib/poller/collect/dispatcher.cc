#include "poller/collect/dispatcher.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <deque>
#include <map>
#include <random>
#include <utility>

#include "http/spawn.h"

namespace tidemark::collect {
namespace {

// A JobSource for jobs that are all known in advance.
struct JobList final : JobSource {
  std::optional<Job> next_job(const QueueId& queue) override {
    auto& waiting = jobs.at(queue);
    if (waiting.empty()) return std::nullopt;
    auto job = std::move(waiting.front());
    waiting.pop_front();
    return job;
  }
  std::size_t length(const QueueId& queue) const override { return jobs.at(queue).size(); }

  std::map<QueueId, std::deque<Job>> jobs;
};

// Shuffles the jobs and alternates between namespaces. Failing topics are often adjacent, and would otherwise open a
// breaker before the healthy topics are tried.
std::deque<Job> interleave_namespaces(std::vector<Job> jobs, std::minstd_rand& random) {
  std::ranges::shuffle(jobs, random);
  std::map<std::string, std::size_t> turns;  // the number of jobs seen so far, by namespace
  std::multimap<std::size_t, Job*> by_turn;
  for (auto& job : jobs) by_turn.emplace(turns[job.ns]++, &job);
  std::deque<Job> ordered;
  for (const auto& [turn, job] : by_turn) ordered.push_back(std::move(*job));
  return ordered;
}

}  // namespace

namespace asio = boost::asio;

struct Dispatcher::Queue {
  QueueId id;
  Pass pass = Pass::kFirst;
  int running = 0;
  // The sequence number, across all queues, of the job that this queue started last. Used to let queues take turns.
  std::int64_t last_job_number = 0;
  std::deque<Job> resumed = {};     // jobs that the previous pass postponed, to be run in this pass
  std::vector<Job> postponed = {};  // jobs that this pass has postponed
};

// The state of one call of run().
class Dispatcher::Run {
 public:
  Run(Dispatcher& dispatcher, const std::set<QueueId>& ids, JobSource& source)
      : executor_(dispatcher.executor_), client_(dispatcher.client_), observer_(dispatcher.observer_), source_(source) {
    for (const auto& id : ids) queues_.push_back({id});
  }

  asio::awaitable<void> run_all_jobs() {
    std::vector<Queue*> order;
    for (auto& queue : queues_) {
      order.push_back(&queue);
      begin_pass(queue, Pass::kFirst);
      report_progress(queue, 0);
    }
    while (true) {
      // The queue with the fewest running jobs goes first. A broker that hangs thus holds no more than its share of the
      // metadata requests in flight.
      std::ranges::sort(order, {}, [](const auto* queue) { return std::pair(queue->running, queue->last_job_number); });
      const auto store = metadata_store_load();
      if (std::ranges::any_of(order, [&](auto* queue) { return can_start_job(*queue, store) && start_job(*queue); }))
        continue;
      if (tasks_.running() == 0) break;
      co_await tasks_.wait_for_any_task(std::chrono::hours{1});
    }
    // Leave every queue in Pass::kLast, in which the client postpones no request. A request that was postponed after
    // this function returns would never be sent.
    for (auto& queue : queues_) begin_pass(queue, Pass::kLast);
    co_await tasks_.join();
  }

 private:
  // The combined load of all metadata queues on the metadata store.
  struct MetadataStoreLoad {
    int running = 0;
    int busy_queues = 0;
    int limit = 1;  // the highest concurrency limit among the queues that have work
    std::size_t length = 0;
  };

  MetadataStoreLoad metadata_store_load() const {
    MetadataStoreLoad store;
    for (const auto& queue : queues_) {
      if (queue.id.kind != QueueKind::kMetadata) continue;
      const auto length = source_.length(queue.id);
      store.running += queue.running;
      store.length += length;
      if (queue.running > 0) ++store.busy_queues;
      if (queue.running > 0 || length > 0) store.limit = std::max(store.limit, client_.allowed_in_flight(queue.id));
    }
    return store;
  }

  bool can_start_job(const Queue& queue, const MetadataStoreLoad& store) const {
    // If one broker has all the metadata requests in flight, it may be hung. Let another broker exceed the shared limit
    // by one request.
    const bool is_exempt = queue.running == 0 && store.busy_queues == 1 && store.running < kMaxMetadataInFlight;
    if (queue.id.kind == QueueKind::kMetadata && store.running >= store.limit && !is_exempt) return false;
    return queue.running < client_.allowed_in_flight(queue.id);
  }

  bool start_job(Queue& queue) {
    const auto queued = source_.length(queue.id);
    auto job = next_job(queue);
    if (!job) return false;
    ++queue.running;
    queue.last_job_number = ++jobs_started_;
    // Report as progress the number of items that this job took from the queue. A job with topic policy requests
    // reports 0, because the queue length does not include them.
    tasks_.spawn("requests", run_job(&queue, std::move(*job), queued - source_.length(queue.id)));
    return true;
  }

  std::optional<Job> next_job(Queue& queue) {
    // Start running the postponed jobs halfway to the poll's deadline, even if new jobs are still queued. On a large
    // cluster, the queue may never become empty.
    if (queue.pass == Pass::kFirst && client_.now() >= first_pass_deadline_) begin_pass(queue, Pass::kUnsentRequests);
    const bool is_late = client_.now() >= client_.deadline();
    if (queue.resumed.empty() || is_late) {
      if (auto job = source_.next_job(queue.id)) return job;
      if (queue.running > 0 || (queue.postponed.empty() && queue.resumed.empty())) return std::nullopt;
      const auto next = queue.pass == Pass::kFirst ? Pass::kUnsentRequests : Pass::kLast;
      begin_pass(queue, is_late ? Pass::kEnded : next);
    }
    auto job = std::move(queue.resumed.front());
    queue.resumed.pop_front();
    return job;
  }

  void begin_pass(Queue& queue, Pass pass) {
    queue.pass = pass;
    client_.begin_pass(queue.id, pass);
    std::ranges::move(interleave_namespaces(std::exchange(queue.postponed, {}), random_),
                      std::back_inserter(queue.resumed));
  }

  asio::awaitable<void> run_job(Queue* queue, Job job, std::size_t items) {
    // Yield to other handlers first. Otherwise a long series of jobs that send no request would block the I/O thread.
    co_await asio::post(executor_, asio::use_awaitable);
    const auto status = co_await job.run();
    if (status == JobStatus::kPostponed) queue->postponed.push_back(std::move(job));
    --queue->running;
    report_progress(*queue, items);
  }

  void report_progress(const Queue& queue, std::size_t completed) {
    switch (queue.id.kind) {
      case QueueKind::kStats:
        return observer_.on_progress(queue.id.server, completed, source_.length(queue.id));
      case QueueKind::kMetadata:
        return observer_.on_progress("metadata", completed, metadata_store_load().length);
      case QueueKind::kOther:
        return;
    }
  }

  asio::any_io_executor executor_;
  AdminClient& client_;
  Observer& observer_;
  JobSource& source_;
  async::Tasks tasks_{executor_};
  Instant first_pass_deadline_ = client_.now() + (client_.deadline() - client_.now()) / 2;
  std::vector<Queue> queues_;
  std::int64_t jobs_started_ = 0;
  // Shuffles postponed jobs. It is seeded with the time, so that polls that run out of time do not always skip the same
  // topics.
  std::minstd_rand random_{static_cast<std::uint32_t>(client_.now().time_since_epoch().count())};
};

Dispatcher::Dispatcher(asio::any_io_executor executor, AdminClient& client, Observer& observer)
    : executor_(std::move(executor)), client_(client), observer_(observer) {}

asio::awaitable<void> Dispatcher::run(std::set<QueueId> queues, JobSource* source) {
  Run state(*this, queues, *source);
  co_await state.run_all_jobs();
}

asio::awaitable<void> Dispatcher::run(std::vector<Job> jobs) {
  JobList list;
  std::set<QueueId> queues;
  for (auto& job : jobs) {
    queues.insert(job.queue);
    list.jobs[job.queue].push_back(std::move(job));
  }
  co_await run(std::move(queues), &list);
}

}  // namespace tidemark::collect
