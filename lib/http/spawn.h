#pragma once
// Starts and tracks coroutines. Use this instead of co_spawn with `detached`, which discards exceptions. Call from the
// I/O thread unless noted otherwise. See docs/development/coroutines.md.

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "base/time.h"

namespace tidemark::async {

// Starts `task`. If it throws, the exception is logged with `name`, so the name must not contain secrets.
void spawn(boost::asio::any_io_executor executor, std::string name, boost::asio::awaitable<void> task);

// Returns the message of an exception of any type. `thrown` must not be null. Thread-safe.
std::string exception_message(const std::exception_ptr& thrown);

// Suspends the calling coroutine. The sleep cannot be cancelled; use Timers if shutdown must interrupt it.
boost::asio::awaitable<void> sleep_for(Duration length);

// A group of coroutines that can be awaited together. Destroying the group does not cancel them.
class Tasks {
 public:
  explicit Tasks(boost::asio::any_io_executor executor);
  ~Tasks();

  void spawn(std::string name, boost::asio::awaitable<void> task);
  // Returns the number of tasks that have not finished.
  std::size_t running() const;

  // Waits until all tasks have finished. Returns false on timeout. Do not await this from a task in the group.
  boost::asio::awaitable<bool> wait_for_all(Duration deadline);
  // Like wait_for_all() without a timeout, but then rethrows the first exception that ended a task.
  boost::asio::awaitable<void> join();
  // Waits until the next task ends, or at most for `timeout`.
  boost::asio::awaitable<void> wait_for_any_task(Duration timeout);

 private:
  struct State;
  std::shared_ptr<State> state_;
};

// Provides sleeps that can all be cancelled at shutdown.
class Timers {
 public:
  explicit Timers(boost::asio::any_io_executor executor);
  ~Timers();  // Cancels all pending sleeps.

  // Sleeps for `length`. Returns false if close() is called during or before the sleep.
  boost::asio::awaitable<bool> sleep_for(Duration length);

  // Cancels all current and future sleeps.
  void close();

 private:
  struct State;
  std::shared_ptr<State> state_;
};

// Makes coroutines wait while another one does something for all of them, such as a health check. It starts open.
class Gate {
 public:
  // The gate opens when this is destroyed, and therefore also after an exception.
  using Closure = std::shared_ptr<boost::asio::steady_timer>;

  // The gate must be open.
  [[nodiscard]] Closure close(const boost::asio::any_io_executor& executor);
  bool is_closed() const { return !closure_.expired(); }
  // The gate must outlive the wait. If a woken coroutine closes the gate again, the others continue to wait.
  boost::asio::awaitable<void> wait_until_open() const;

 private:
  Closure::weak_type closure_;
};

// Runs `work` on `worker`, and resumes the caller on its own executor when it is done. Exceptions propagate to the
// caller. If `worker` is empty, `work` runs on the calling thread.
boost::asio::awaitable<void> offload(const boost::asio::any_io_executor& worker, std::function<void()> work);

}  // namespace tidemark::async
