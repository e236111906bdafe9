#include "http/server/access_policy.h"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "http/server/server_tls.h"

namespace tidemark::http {
namespace {

// Keeps clients that guess passwords from filling all connections while they wait for bcrypt.
constexpr int kMaxPendingChecks = 64;

boost::asio::awaitable<bool> verify_password(std::shared_ptr<PasswordChecker> passwords, std::string authorization) {
  co_return passwords->verify(authorization);
}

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

bool AccessPolicy::within_rate_limit() {
  const auto now_ms = SystemClock().steady();
  const auto full_ms = std::max(bucket_full_ms_, now_ms) + config_.rate_interval.count();
  if (full_ms - now_ms > config_.rate_interval.count() * config_.rate_burst) return false;
  bucket_full_ms_ = full_ms;
  return true;
}

boost::asio::awaitable<int> AccessPolicy::admit(std::string authorization) {
  if (!within_rate_limit()) co_return 429;
  if (!passwords_ || passwords_->is_cached(authorization)) co_return 200;
  if (authorization.empty()) co_return 401;
  if (pending_checks_ >= kMaxPendingChecks) co_return 429;
  ++pending_checks_;
  auto job = verify_password(passwords_, std::move(authorization));
  const bool valid = co_await boost::asio::co_spawn(password_worker_, std::move(job), boost::asio::use_awaitable);
  --pending_checks_;
  co_return valid ? 200 : 401;
}

}  // namespace tidemark::http
