#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <list>
#include <mutex>

#include "base/result.h"

namespace tidemark::cleanup {

// Lets blocking code overlap its requests. Each task has a thread for its stack, but only one task runs at a time, and
// it runs until it waits in a function of this class. Tasks therefore share state without locks. As in a coroutine,
// that state can change during each wait. The thread that is no task runs all I/O. Call no function from a coroutine.
class Scheduler {
 public:
  // Keeps other tasks out of a section that waits. Tasks enter in the order in which they arrive.
  class Section {
   public:
    // Waits until `is_entered` is false, and sets it for the lifetime of this object.
    Section(Scheduler& scheduler, bool& is_entered);
    Section(const Section&) = delete;
    Section(Section&&) = delete;
    Section& operator=(const Section&) = delete;
    Section& operator=(Section&&) = delete;
    ~Section() { *is_entered_ = false; }

   private:
    bool* is_entered_;
  };

  // `io` must outlive the scheduler.
  explicit Scheduler(boost::asio::io_context& io) : io_(&io) {}

  // Runs the I/O and the other tasks until `condition` holds. It still holds when this returns. `condition` is called
  // often, and must not wait. Throws std::logic_error if nothing is left that could make it true.
  void wait_until(const std::function<bool()>& condition);
  // Waits until `work` has finished, and rethrows its exception.
  void run(boost::asio::awaitable<void> work);

  // Calls `task` with each index below `count`, starting them in order, and at most `width` at once. Returns when all
  // calls have ended. After an exception, it starts no further call, and rethrows. A task may call this too.
  void for_each(std::size_t count, std::size_t width, const std::function<void(std::size_t)>& task);
  // The same, but starts no further call after an error. Returns the error with the lowest index.
  Result<void> try_each(std::size_t count, std::size_t width, const std::function<Result<void>(std::size_t)>& task);

 private:
  struct Task {
    std::condition_variable has_turn;
    const std::function<bool()>* condition = nullptr;  // null until the task has started
  };

  // Lets `task` run, or the I/O thread if it is null.
  void give_turn(Task* task);
  void wait_for_turn(Task* task);

  boost::asio::io_context* io_;
  std::mutex mutex_;  // for `running_`
  Task* running_ = nullptr;
  std::condition_variable io_has_turn_;
  std::list<Task*> waiting_;  // the longest wait first
};

}  // namespace tidemark::cleanup
