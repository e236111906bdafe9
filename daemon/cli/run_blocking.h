#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <exception>
#include <functional>
#include <optional>
#include <utility>

namespace tidemark::daemon {

// Runs `io` until `task` completes, and returns its result or rethrows its exception. SIGINT and SIGTERM call
// `on_signal`, which should cancel the task.
template <class T>
T run_blocking(boost::asio::io_context& io, boost::asio::awaitable<T> task, const std::function<void()>& on_signal) {
  std::optional<T> result;
  std::exception_ptr failed;
  boost::asio::signal_set signals(io, SIGINT, SIGTERM);
  signals.async_wait([&](const boost::system::error_code& error, int) {
    if (!error) on_signal();
  });
  boost::asio::co_spawn(io, std::move(task), [&](const std::exception_ptr& error, T value) {
    failed = error;
    if (!error) result.emplace(std::move(value));
    signals.cancel();
    io.stop();
  });
  io.run();
  if (failed) std::rethrow_exception(failed);
  return std::move(*result);
}

}  // namespace tidemark::daemon
