#include "http/server/access_policy.h"

#include <algorithm>
#include <utility>

#include "http/server/server_tls.h"
#include "http/spawn.h"

namespace tidemark::http {
namespace {

// Maximum number of queued bcrypt password checks, so that password guessing cannot occupy all connections. The limit
// is doubled for an IP address that has no check in the queue, so that one attacker cannot lock out everyone else.
constexpr std::size_t kMaxPendingChecks = 64;

}  // namespace

Result<std::shared_ptr<AccessPolicy>> AccessPolicy::create(WebConfig config,
                                                           boost::asio::any_io_executor password_worker) {
  auto policy = std::make_shared<AccessPolicy>();
  if (config.tls) {
    auto context = make_server_context(*config.tls);
    if (!context) return context.error();
    policy->tls_ = std::move(*context);
  }
  if (!config.users.empty()) policy->passwords_ = std::make_shared<PasswordChecker>(config.users);
  policy->config_ = std::move(config);
  policy->password_worker_ = std::move(password_worker);
  return policy;
}

bool AccessPolicy::take_rate_limit_token() {
  const auto now_ms = SystemClock().steady();
  const auto full_ms = std::max(bucket_full_ms_, now_ms) + config_.rate_interval.count();
  if (full_ms - now_ms > config_.rate_interval.count() * config_.rate_burst) return false;
  bucket_full_ms_ = full_ms;
  return true;
}

boost::asio::awaitable<int> AccessPolicy::check_access(std::string authorization, boost::asio::ip::address client) {
  if (!take_rate_limit_token()) co_return 429;
  if (!passwords_ || passwords_->is_cached(authorization)) co_return 200;
  if (authorization.empty()) co_return 401;
  const auto limit = pending_checks_.contains(client) ? kMaxPendingChecks : 2 * kMaxPendingChecks;
  if (pending_checks_.size() >= limit) co_return 429;
  const auto pending = pending_checks_.insert(client);
  bool valid = false;
  const std::function<void()> verify = [&] { valid = passwords_->verify(authorization); };
  co_await async::offload(password_worker_, verify);
  pending_checks_.erase(pending);
  co_return valid ? 200 : 401;
}

}  // namespace tidemark::http
