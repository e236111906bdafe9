#include "daemon/cli/request_slots.h"

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace tidemark::daemon {

void RequestSlots::Release::operator()(RequestSlots* slots) const {
  --slots->in_flight_;
  slots->start_waiting_requests();
}

boost::asio::awaitable<RequestSlots::Slot> RequestSlots::take(bool is_urgent) {
  start_waiting_requests();
  if (in_flight_ < limit_()) {
    ++in_flight_;
  } else {
    const auto executor = co_await boost::asio::this_coro::executor;
    boost::asio::steady_timer turn(executor, boost::asio::steady_timer::time_point::max());
    (is_urgent ? urgent_ : others_).push_back(&turn);
    boost::system::error_code cancelled;
    co_await turn.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, cancelled));
  }
  co_return Slot(this);
}

void RequestSlots::start_waiting_requests() {
  while ((!urgent_.empty() || !others_.empty()) && in_flight_ < limit_()) {
    std::deque<boost::asio::steady_timer*>& waiting = urgent_.empty() ? others_ : urgent_;
    ++in_flight_;
    waiting.front()->cancel();
    waiting.pop_front();
  }
}

}  // namespace tidemark::daemon
