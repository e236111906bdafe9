#include "collect/dispatcher.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <utility>
#include <vector>

namespace tidemark::collect {

namespace asio = boost::asio;

std::int64_t steady_ms() {
  return std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

bool Dispatcher::Queue::has_room() const {
  // If the window is this small, the whole server is slow or failing.
  if (pacer.allowed_in_flight() == 1) return running == 0;
  const auto is_overdue = [this, now = steady_ms()](auto sent_ms) { return pacer.is_overdue(Duration{now - sent_ms}); };
  const auto overdue = static_cast<int>(std::ranges::count_if(owner_requests_ms, is_overdue));
  return running - std::min(overdue, kMaxOverdue) < pacer.allowed_in_flight();
}

Dispatcher::Dispatcher(const asio::any_io_executor& executor, Observer& observer, PaceLimits limits)
    : executor_(executor), observer_(observer), timers_(executor) {
  set_limits(limits);
}

void Dispatcher::set_limits(PaceLimits limits) {
  limits_ = limits;
  // Start no more jobs than the rate limit can serve at once. Waiting jobs would make the poll exceed its time budget.
  constexpr double kMaxWaitSeconds = 0.2;
  const auto useful = std::clamp<double>(limits.metadata_per_second * kMaxWaitSeconds, 2, kMaxMetadataInFlight);
  metadata_store_.pacer.set_limits({limits.metadata_per_second, static_cast<int>(useful)});
}

Dispatcher::Queue& Dispatcher::queue_of(const QueueId& id) {
  auto& queue = queues_.try_emplace(id, Queue{Pacer(limits_.stats_in_flight)}).first->second;
  const Pacer::Limits of_stats{limits_.stats_per_second, limits_.stats_in_flight};
  queue.pacer.set_limits(id.kind == QueueKind::kStats ? of_stats : Pacer::Limits{.in_flight = kMaxMetadataInFlight});
  return queue;
}

asio::awaitable<void> Dispatcher::run(std::set<QueueId> queues, JobSource* source) {
  source_ = source;
  metadata_store_.length = 0;
  std::vector<std::pair<QueueId, Queue*>> active;
  for (const auto& id : queues) {
    active.emplace_back(id, &queue_of(id)).second->length = 0;
    report_progress(id, 0);
  }
  async::Tasks tasks(executor_);
  while (true) {
    // The queue with the fewest running jobs goes first. A broker that hangs thus holds no more than its share of the
    // metadata requests in flight.
    std::ranges::sort(active, {},
                      [](const auto& item) { return std::pair(item.second->running, item.second->last_job); });
    if (std::ranges::any_of(active, [&](const auto& item) { return start_job(item.first, *item.second, tasks); }))
      continue;
    if (tasks.running() == 0) break;
    constexpr Duration kOverdueCheck{50};
    co_await tasks.next_end(kOverdueCheck);
  }
  co_await tasks.join();
}

// If one broker holds all metadata requests in flight, it may be hung. Another broker may then exceed the limit by one.
bool Dispatcher::store_has_room_for(const Queue& queue) const {
  if (metadata_store_.has_room()) return true;
  if (queue.running > 0 || metadata_store_.running >= kMaxMetadataInFlight) return false;
  return std::ranges::any_of(queues_, [&](const auto& item) {
    return item.first.kind == QueueKind::kMetadata && item.second.running == metadata_store_.running;
  });
}

bool Dispatcher::start_job(const QueueId& id, Queue& queue, async::Tasks& tasks) {
  const bool reads_metadata = id.kind == QueueKind::kMetadata;
  if (!queue.has_room() || (reads_metadata && !store_has_room_for(queue))) return false;
  const auto queued = source_->length(id);
  auto job = source_->next_job(id);
  if (!job.valid()) return false;
  count_running(id, 1);
  queue.last_job = ++jobs_started_;
  // Policy requests are not part of length(), so they do not advance the progress bar.
  tasks.spawn("topic requests", run_job(id, std::move(job), queued - source_->length(id)));
  return true;
}

asio::awaitable<void> Dispatcher::run_job(QueueId id, asio::awaitable<void> job, std::size_t items) {
  // Without this, a long series of jobs that send nothing would block the I/O thread.
  co_await asio::post(executor_, asio::use_awaitable);
  co_await std::move(job);
  count_running(id, -1);
  report_progress(id, items);
}

void Dispatcher::count_running(const QueueId& id, int change) {
  queue_of(id).running += change;
  if (id.kind == QueueKind::kMetadata) metadata_store_.running += change;
}

// Reports all metadata queues together, because they share one rate limit.
void Dispatcher::report_progress(const QueueId& id, std::size_t completed) {
  auto& queue = queue_of(id);
  const auto previous = std::exchange(queue.length, source_->length(id));
  if (id.kind != QueueKind::kMetadata) return observer_.on_progress(id.server, completed, queue.length);
  metadata_store_.length = metadata_store_.length + queue.length - previous;
  observer_.on_progress("metadata", completed, metadata_store_.length);
}

asio::awaitable<void> Dispatcher::wait_for_slot(QueueId id) {
  co_await wait_for(&queue_of(id).pacer);
  if (id.kind == QueueKind::kMetadata) co_await wait_for(&metadata_store_.pacer);
}

asio::awaitable<void> Dispatcher::wait_for(Pacer* pacer) {
  const auto now = steady_ms();
  const Duration delay{pacer->next_slot(now) - now};
  if (delay.count() > 0) co_await timers_.sleep_for(delay);
}

void Dispatcher::on_response(const QueueId& id, int status, std::int64_t sent_ms, Duration took, Work work) {
  queue_of(id).pacer.on_response(status, sent_ms, took, work);
  // An error may be the fault of one broker, so it slows only that broker's queue.
  if (id.kind == QueueKind::kMetadata && status == 200) metadata_store_.pacer.on_response(status, sent_ms, took, work);
}

void Dispatcher::on_waiting_for_owner(const QueueId& id, std::int64_t sent_ms) {
  for (auto* queue : {&queue_of(id), &metadata_store_}) queue->owner_requests_ms.insert(sent_ms);
}

void Dispatcher::on_owner_done(const QueueId& id, std::int64_t sent_ms) {
  for (auto* queue : {&queue_of(id), &metadata_store_}) queue->owner_requests_ms.extract(sent_ms);
}

void Dispatcher::retain(const std::function<bool(const std::string&)>& keep) {
  std::erase_if(queues_, [&](const auto& item) { return !keep(item.first.server); });
}

}  // namespace tidemark::collect
