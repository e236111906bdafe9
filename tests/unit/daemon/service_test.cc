#include "daemon/server/service.h"

#include <chrono>
#include <optional>
#include <stdexcept>

#include "support/catch.h"

namespace service_test {

using namespace tidemark;

TEST_CASE("an exception in a poll loop stops the service and marks it as failed") {
  const bool throws = GENERATE(true, false);
  boost::asio::io_context io(1);
  const SystemClock clock;
  config::Settings settings;
  settings.listen = "127.0.0.1:0";
  settings.clusters.emplace_back().url = "http://127.0.0.1:1";
  std::optional<tidemark::daemon::Service> service;
  tidemark::daemon::ServiceOptions options;
  options.on_poll = [&](const auto&, const auto&) {
    if (throws) throw std::runtime_error("injected failure");
    service->stop();
  };
  REQUIRE(service.emplace(io, clock, settings, options).start().has_value());

  io.run_for(std::chrono::seconds{60});

  CHECK(io.stopped());
  CHECK(service->failed() == throws);
}

}  // namespace service_test
