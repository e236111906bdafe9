#pragma once
// Keeps idle connections for reuse and tracks active ones, so that close() can close them all. Not thread-safe.

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <map>
#include <memory>
#include <vector>

#include "http/client/connection.h"

namespace tidemark::http {

// The HTTP client's open connections. Create it with std::make_shared, because its timer holds a weak_ptr to it.
class ConnectionPool : public std::enable_shared_from_this<ConnectionPool> {
 public:
  explicit ConnectionPool(const boost::asio::any_io_executor& executor) : timer_(executor) {}

  // Removes and returns the most recently used idle connection to `origin`, or null. The server may have closed it.
  std::shared_ptr<Connection> take(const urls::Origin& origin);

  // Creates a connection that is not yet connected.
  std::shared_ptr<Connection> create(const urls::Origin& origin);

  // Keeps the connection for reuse: up to 20 per server, for 25 s. Pulsar closes idle connections after 30 s.
  // Drops a connection that is a minute old at `now`.
  void put(std::shared_ptr<Connection> connection, std::chrono::steady_clock::time_point now);

  void close();

 private:
  struct IdleConnection {
    std::shared_ptr<Connection> connection;
    std::chrono::steady_clock::time_point idle_since;

    bool is_expired() const;
  };

  void schedule_eviction();

  boost::asio::steady_timer timer_;
  bool eviction_scheduled_ = false;
  bool closed_ = false;
  std::map<urls::Origin, std::vector<IdleConnection>> idle_;  // Idle connections per server, oldest first.
  std::vector<std::weak_ptr<Connection>> all_connections_;
};

}  // namespace tidemark::http
