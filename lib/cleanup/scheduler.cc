#include "cleanup/scheduler.h"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <csignal>
#include <exception>
#include <map>
#include <stdexcept>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

namespace tidemark::cleanup {
namespace {

// The I/O thread writes the requests, so it must be the one that learns of a suspension before it continues.
void leave_continue_signal_to_io_thread() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGCONT);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

}  // namespace

Scheduler::Section::Section(Scheduler& scheduler, bool& is_entered) : is_entered_(&is_entered) {
  scheduler.wait_until([&] { return !is_entered; });
  is_entered = true;
}

void Scheduler::give_turn(Task* task) {
  {
    const std::scoped_lock lock(mutex_);
    running_ = task;
  }
  (task != nullptr ? task->has_turn : io_has_turn_).notify_one();
}

void Scheduler::wait_for_turn(Task* task) {
  std::unique_lock lock(mutex_);
  (task != nullptr ? task->has_turn : io_has_turn_).wait(lock, [&] { return running_ == task; });
}

void Scheduler::wait_until(const std::function<bool()>& condition) {
  if (condition()) return;
  if (Task* const self = running_) {
    self->condition = &condition;
    waiting_.push_back(self);
    give_turn(nullptr);
    wait_for_turn(self);
    return;
  }
  const auto is_ready = [](const Task* task) { return task->condition == nullptr || (*task->condition)(); };
  while (true) {
    // I/O goes first, so that a DELETE leaves before another task can delay it.
    io_->restart();
    io_->poll();
    if (condition()) return;
    if (const auto ready = std::ranges::find_if(waiting_, is_ready); ready != waiting_.end()) {
      Task* const task = *ready;
      waiting_.erase(ready);
      give_turn(task);
      wait_for_turn(nullptr);
      continue;
    }
    io_->restart();
    if (io_->run_one() == 0) throw std::logic_error("all tasks of the cleanup wait for each other");
  }
}

void Scheduler::run(boost::asio::awaitable<void> work) {
  bool is_done = false;
  std::exception_ptr thrown;
  boost::asio::co_spawn(*io_, std::move(work), [&](const std::exception_ptr& exception) {
    thrown = exception;
    is_done = true;
  });
  wait_until([&] { return is_done; });
  if (thrown) std::rethrow_exception(thrown);
}

void Scheduler::for_each(std::size_t count, std::size_t width, const std::function<void(std::size_t)>& task) {
  std::size_t next = 0;
  std::exception_ptr thrown;
  const auto work = [&] {
    try {
      while (next < count && !thrown) task(next++);
    } catch (...) {
      if (!thrown) thrown = std::current_exception();
    }
  };
  std::vector<Task> tasks(std::max<std::size_t>(1, std::min(count, width)) - 1);  // The caller works too.
  std::vector<std::thread> threads;
  std::size_t ended = 0;
  for (Task& one : tasks) {
    try {
      threads.emplace_back([&, self = &one] {
        leave_continue_signal_to_io_thread();
        wait_for_turn(self);
        work();
        ++ended;
        give_turn(nullptr);
      });
    } catch (const std::system_error&) {
      break;  // A limit on the number of threads only makes the work slower.
    }
    waiting_.push_back(&one);
  }
  work();
  wait_until([&] { return ended == threads.size(); });
  for (std::thread& thread : threads) thread.join();
  if (thrown) std::rethrow_exception(thrown);
}

Result<void> Scheduler::try_each(std::size_t count, std::size_t width,
                                 const std::function<Result<void>(std::size_t)>& task) {
  std::map<std::size_t, Error> errors;
  for_each(count, width, [&](std::size_t index) {
    if (!errors.empty()) return;
    if (const Result<void> result = task(index); !result) errors.emplace(index, result.error());
  });
  if (!errors.empty()) return errors.begin()->second;
  return {};
}

}  // namespace tidemark::cleanup
