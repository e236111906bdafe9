#pragma once
// Keeps idle connections for reuse and tracks active ones, so that close() can close them all. Not thread-safe.

#include <boost/asio/any_io_executor.hpp>
#include <memory>

#include "http/client/connection.h"

namespace tidemark::http {

class ConnectionPool {
 public:
  explicit ConnectionPool(boost::asio::any_io_executor executor);
  ~ConnectionPool();  // Closes all idle and active connections.

  // Removes and returns the most recently used idle connection to `origin`, or null. The server may have closed it.
  std::shared_ptr<Connection> take(const urls::Origin& origin);

  // Creates a connection that is not yet connected.
  std::shared_ptr<Connection> create(const urls::Origin& origin);

  // Returns a connection to the pool, which keeps up to 4 per server for 25 s. Pulsar closes idle connections after 30
  // s.
  void put(std::shared_ptr<Connection> connection);

  void close();

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace tidemark::http
