#include "collect/unreachable_brokers.h"

#include <utility>

namespace tidemark::collect {

void UnreachableBrokers::add(const urls::Origin& origin, std::string reason, Clock::time_point started) {
  constexpr int kPausePerAttemptTime = 30;
  const auto now = Clock::now();
  std::erase_if(failures_, [&](const auto& item) { return item.second.expires <= now; });
  failures_[origin] = {std::move(reason), now + std::chrono::seconds{1} + kPausePerAttemptTime * (now - started)};
}

std::string UnreachableBrokers::reason(const urls::Origin& origin) const {
  const auto found = failures_.find(origin);
  return found != failures_.end() && found->second.expires > Clock::now() ? found->second.reason : std::string{};
}

}  // namespace tidemark::collect
