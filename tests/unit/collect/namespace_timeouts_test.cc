#include "collect/namespace_timeouts.h"

#include "support/catch.h"

namespace namespace_timeouts_test {

using namespace tidemark;

TEST_CASE("lasting HTTP 503 ends the requests about one namespace only") {
  collect::NamespaceTimeouts timeouts(/*mixes_brokers=*/true);
  const auto respond = [&](int times, int status) {
    const auto route = pulsar::topic_route(pulsar::Endpoint::kInternalInfo, "persistent://acme/shop/orders");
    const model::Exchange exchange{0, model::Target::kBroker, "proxy:8080", "", status, {}};
    for (int i = 0; i < times; ++i) timeouts.on_result(route, exchange, Duration{30000}, 0);
  };
  respond(30, 503);
  respond(1, 200);
  respond(30, 503);
  CHECK_FALSE(timeouts.has_given_up("acme/shop"));
  respond(10, 503);
  CHECK(timeouts.has_given_up("acme/shop"));
  CHECK_FALSE(timeouts.has_given_up("acme/other"));
}

}  // namespace namespace_timeouts_test
