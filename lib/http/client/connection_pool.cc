#include "http/client/connection_pool.h"

#include <chrono>
#include <functional>
#include <utility>

namespace tidemark::http {
namespace {

using Clock = std::chrono::steady_clock;

// Idle connections kept per server: enough for all concurrent requests of `tidemark scan` to reuse one.
constexpr std::size_t kMaxIdlePerOrigin = 20;
constexpr auto kMaxConnectionIdleTime = std::chrono::seconds(25);
// A connection that was opened while a DNS record was outdated can lead to another server. Without this limit, steady
// requests would keep it open for ever.
constexpr auto kMaxConnectionAge = std::chrono::minutes(1);
constexpr auto kEvictionInterval = std::chrono::seconds(5);

}  // namespace

bool ConnectionPool::IdleConnection::is_expired() const { return Clock::now() - idle_since >= kMaxConnectionIdleTime; }

void ConnectionPool::schedule_eviction() {
  if (eviction_scheduled_ || closed_) return;
  eviction_scheduled_ = true;
  timer_.expires_after(kEvictionInterval);
  timer_.async_wait([weak = weak_from_this()](const boost::system::error_code& ec) {
    const auto self = weak.lock();
    if (!self || ec) return;
    self->eviction_scheduled_ = false;
    for (auto& [origin, list] : self->idle_) std::erase_if(list, std::mem_fn(&IdleConnection::is_expired));
    std::erase_if(self->idle_, [](const auto& entry) { return entry.second.empty(); });
    if (!self->idle_.empty()) self->schedule_eviction();
  });
}

std::shared_ptr<Connection> ConnectionPool::take(const urls::Origin& origin) {
  const auto found = idle_.find(origin);
  if (found == idle_.end()) return nullptr;
  std::erase_if(found->second, std::mem_fn(&IdleConnection::is_expired));
  if (found->second.empty()) return nullptr;
  auto connection = std::move(found->second.back().connection);
  found->second.pop_back();
  return connection;
}

std::shared_ptr<Connection> ConnectionPool::create(const urls::Origin& origin) {
  std::erase_if(all_connections_, [](const auto& weak) { return weak.expired(); });
  auto connection = std::make_shared<Connection>(timer_.get_executor(), origin);
  if (closed_) connection->close();
  all_connections_.push_back(connection);
  return connection;
}

void ConnectionPool::put(std::shared_ptr<Connection> connection, Clock::time_point now) {
  if (closed_ || now - connection->created_at() >= kMaxConnectionAge) return;
  auto& list = idle_[connection->origin()];
  if (list.size() >= kMaxIdlePerOrigin) list.erase(list.begin());
  list.push_back({std::move(connection), now});
  schedule_eviction();
}

void ConnectionPool::close() {
  closed_ = true;
  timer_.cancel();
  for (const auto& weak : all_connections_) {
    if (const auto connection = weak.lock()) connection->close();
  }
  idle_.clear();
}

}  // namespace tidemark::http
