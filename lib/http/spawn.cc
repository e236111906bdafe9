// Tasks and Timers share their state with their coroutines, because a coroutine can outlive the object that started it.

#include "http/spawn.h"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cassert>
#include <exception>
#include <set>
#include <utility>

#include "base/log.h"

namespace tidemark::async {
namespace {

namespace asio = boost::asio;

void log_exception(const std::string& name, const std::exception_ptr& thrown) {
  if (!thrown) return;
  log::error("async",
             "Task failed with an exception task=\"" + name + "\" error=\"" + exception_message(thrown) + "\"");
}

// A timer that is registered in a list for its whole lifetime, so that the list's owner can cancel it.
class RegisteredTimer {
 public:
  using List = std::set<asio::steady_timer*>;

  RegisteredTimer(const asio::any_io_executor& executor, List& list) : timer_(executor), list_(list) {
    list_.insert(&timer_);
  }
  ~RegisteredTimer() { list_.erase(&timer_); }
  RegisteredTimer(const RegisteredTimer&) = delete;
  RegisteredTimer& operator=(const RegisteredTimer&) = delete;

  // Waits until `at`. Returns false if the timer was cancelled first.
  asio::awaitable<bool> wait_until(asio::steady_timer::time_point at) {
    boost::system::error_code ec;
    timer_.expires_at(at);
    co_await timer_.async_wait(asio::redirect_error(asio::use_awaitable, ec));
    co_return !ec;
  }

 private:
  asio::steady_timer timer_;
  List& list_;
};

asio::awaitable<void> run_work(std::function<void()> work) {
  work();
  co_return;
}

}  // namespace

// NOLINTNEXTLINE(performance-unnecessary-value-param): Asio passes executors by value
void spawn(asio::any_io_executor executor, std::string name, asio::awaitable<void> task) {
  asio::co_spawn(executor, std::move(task),
                 [name = std::move(name)](const std::exception_ptr& thrown) { log_exception(name, thrown); });
}

std::string exception_message(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const std::exception& e) {
    return e.what();
  } catch (...) {
    return "unknown exception";
  }
}

asio::awaitable<void> sleep_for(Duration length) {
  boost::system::error_code ec;
  asio::steady_timer timer(co_await asio::this_coro::executor, length);
  co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, ec));
}

struct Tasks::State {
  explicit State(asio::any_io_executor executor_in) : executor(std::move(executor_in)) {}

  asio::any_io_executor executor;
  std::size_t running = 0;
  std::exception_ptr first_exception;
  // The timers on which wait_for_all() and wait_for_any_task() are waiting. They are cancelled whenever a task ends.
  RegisteredTimer::List waiters;

  void on_task_ended(const std::exception_ptr& thrown) {
    if (!first_exception) first_exception = thrown;
    --running;
    for (auto* waiter : waiters) waiter->cancel();
  }
};

Tasks::Tasks(asio::any_io_executor executor) : state_(std::make_shared<State>(std::move(executor))) {}
Tasks::~Tasks() = default;

void Tasks::spawn(std::string name, asio::awaitable<void> task) {
  ++state_->running;
  asio::co_spawn(state_->executor, std::move(task),
                 [name = std::move(name), state = state_](const std::exception_ptr& thrown) {
                   log_exception(name, thrown);
                   state->on_task_ended(thrown);
                 });
}

std::size_t Tasks::running() const { return state_->running; }

asio::awaitable<bool> Tasks::wait_for_all(Duration deadline) {
  const auto state = state_;
  const auto until = asio::steady_timer::clock_type::now() + deadline;
  RegisteredTimer timer(state->executor, state->waiters);
  bool late = false;
  while (state->running > 0 && !late) {
    late = co_await timer.wait_until(until);
  }
  co_return state->running == 0;
}

asio::awaitable<void> Tasks::join() {
  const auto state = state_;
  while (state->running > 0) co_await wait_for_all(std::chrono::hours{1});
  if (state->first_exception) std::rethrow_exception(state->first_exception);
}

asio::awaitable<void> Tasks::wait_for_any_task(Duration timeout) {
  const auto state = state_;
  RegisteredTimer timer(state->executor, state->waiters);
  co_await timer.wait_until(asio::steady_timer::clock_type::now() + timeout);
}

struct Timers::State {
  explicit State(asio::any_io_executor executor_in) : executor(std::move(executor_in)) {}

  asio::any_io_executor executor;
  bool closed = false;
  RegisteredTimer::List sleeping;
};

Timers::Timers(asio::any_io_executor executor) : state_(std::make_shared<State>(std::move(executor))) {}
Timers::~Timers() { close(); }

asio::awaitable<bool> Timers::sleep_for(Duration length) {
  const auto state = state_;
  if (state->closed) co_return false;
  RegisteredTimer timer(state->executor, state->sleeping);
  const bool full = co_await timer.wait_until(asio::steady_timer::clock_type::now() + length);
  co_return full && !state->closed;
}

void Timers::close() {
  state_->closed = true;
  for (auto* timer : state_->sleeping) timer->cancel();
}

Gate::Closure Gate::close(const asio::any_io_executor& executor) {
  assert(!is_closed());
  auto closure = std::make_shared<asio::steady_timer>(executor, asio::steady_timer::time_point::max());
  closure_ = closure;
  return closure;
}

asio::awaitable<void> Gate::wait_until_open() const {
  boost::system::error_code cancelled;
  while (is_closed()) {
    // Destroying the timer ends the wait, so no shared_ptr may keep the timer alive across the co_await.
    asio::steady_timer* timer = closure_.lock().get();
    co_await timer->async_wait(asio::redirect_error(asio::use_awaitable, cancelled));
  }
}

asio::awaitable<void> offload(const asio::any_io_executor& worker, std::function<void()> work) {
  if (!worker) return run_work(std::move(work));
  return asio::co_spawn(worker, run_work(std::move(work)), asio::use_awaitable);
}

}  // namespace tidemark::async
