#include "http/client/connection_pool.h"

#include <chrono>
#include <memory>

#include "support/catch.h"
#include "unit/http/io_run.h"

namespace connection_pool_test {

using namespace std::chrono_literals;
using namespace tidemark;

TEST_CASE("a connection in constant use is replaced after a minute, so that its host name is resolved again") {
  test::Io io;
  const auto pool = std::make_shared<http::ConnectionPool>(io.executor());
  const urls::Origin origin(/*tls_in=*/false, "broker-0", 8080);
  const std::shared_ptr<http::Connection> connection = pool->create(origin);

  pool->put(connection, connection->created_at() + 59s);
  CHECK(pool->take(origin) == connection);

  pool->put(connection, connection->created_at() + 60s);
  CHECK(pool->take(origin) == nullptr);
}

}  // namespace connection_pool_test
