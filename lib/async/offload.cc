#include "async/offload.h"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace tidemark::async {
namespace {

boost::asio::awaitable<void> run_work(std::function<void()> work) {
  work();
  co_return;
}

}  // namespace

boost::asio::awaitable<void> offload(const boost::asio::any_io_executor& worker, std::function<void()> work) {
  if (!worker) return run_work(std::move(work));
  return boost::asio::co_spawn(worker, run_work(std::move(work)), boost::asio::use_awaitable);
}

}  // namespace tidemark::async
