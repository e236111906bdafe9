#pragma once

#include <chrono>
#include <map>
#include <string>

#include "base/url.h"

namespace tidemark::collect {

// Remembers recent failures to reach brokers, so that the requests for their other topics do not repeat the attempt.
// I/O thread only.
class UnreachableBrokers {
 public:
  using Clock = std::chrono::steady_clock;

  // Records that an attempt which began at `started` has just failed. The failure is remembered in proportion to its
  // cost: a refused connection for about a second, and a timeout for minutes.
  void add(const urls::Origin& origin, std::string reason, Clock::time_point started);
  // Returns the reason for a remembered failure, or an empty string.
  std::string reason(const urls::Origin& origin) const;
  std::size_t size() const { return failures_.size(); }

 private:
  struct Failure {
    std::string reason;
    Clock::time_point expires;
  };

  std::map<urls::Origin, Failure> failures_;
};

}  // namespace tidemark::collect
