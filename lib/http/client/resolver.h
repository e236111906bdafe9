#pragma once
// A DNS resolver. It keeps no results, because a restarted pod can get the old IP address of another one. Concurrent
// callers share one lookup per host. getaddrinfo cannot be cancelled, so a lookup continues after its callers time out.
// Not thread-safe.

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"

namespace tidemark::http {

using Addresses = std::vector<std::string>;  // IPv4 and IPv6 addresses in the order returned by DNS.

class Resolver {
 public:
  explicit Resolver(boost::asio::any_io_executor executor);
  ~Resolver();

  // Resolves `host`. Returns kNetwork if the lookup fails, kTimeout at the deadline, or kCancelled after close(). The
  // Resolver must outlive the call.
  boost::asio::awaitable<Result<Addresses>> find(std::string host, std::chrono::steady_clock::time_point deadline);

  void close();

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace tidemark::http
