#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <utility>

namespace tidemark::async {

// Runs `work` on `worker`, and resumes the caller on its own executor when it is done. Exceptions propagate to the
// caller. If `worker` is empty, `work` runs on the calling thread.
boost::asio::awaitable<void> offload(const boost::asio::any_io_executor& worker, std::function<void()> work);

}  // namespace tidemark::async
