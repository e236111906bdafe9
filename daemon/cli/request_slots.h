#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <utility>

namespace tidemark::daemon {

// Keeps the requests in flight within a limit that changes. I/O thread only.
class RequestSlots {
 public:
  struct Release {
    void operator()(RequestSlots* slots) const;
  };
  // The request counts as in flight until this is destroyed.
  using Slot = std::unique_ptr<RequestSlots, Release>;

  // `limit` must return at least 1.
  explicit RequestSlots(std::function<std::size_t()> limit) : limit_(std::move(limit)) {}

  // Waits for a free slot. Urgent requests go first, and otherwise the one that has waited longest.
  boost::asio::awaitable<Slot> take(bool is_urgent);

 private:
  void start_waiting_requests();

  std::function<std::size_t()> limit_;
  std::size_t in_flight_ = 0;
  // Cancelling a timer gives its request a slot.
  std::deque<boost::asio::steady_timer*> urgent_;
  std::deque<boost::asio::steady_timer*> others_;
};

}  // namespace tidemark::daemon
