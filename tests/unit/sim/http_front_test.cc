// Tests the simulated cluster over HTTP on loopback.

#include "sim/http_front.h"

#include "http/client/client.h"
#include "sim/clock.h"
#include "support/catch.h"
#include "support/faulty_cluster.h"
#include "support/incident_scenarios.h"
#include "support/virtual_clock.h"
#include "unit/http/io_run.h"

namespace front_test {

using namespace tidemark;
using namespace tidemark::sim;

namespace {

constexpr TimeMs kStart = 1'767'225'600'000;

struct DemoOverHttp {
  static ClusterOptions options() {
    ClusterOptions result = incident_cluster_options(kStart, /*seed=*/5);
    result.world.step = std::chrono::minutes{5};
    result.scenarios.add_more = [](World& world) { LeakScenarios(world).build(); };  // no incidents
    return result;
  }
  DemoOverHttp() : cluster(options(), clock) {
    front = ClusterHttpServers::open(io.executor(), cluster).value();
    client = http::Client::create(io.executor(), {}).value();
    clock.advance(std::chrono::hours{48});
  }

  Result<http::Response> get(const std::string& base, const std::string& path, http::GetOptions get_options = {}) {
    const auto origin = urls::parse_url(base).value().origin;
    return io.run(client->get(origin, path, std::move(get_options)));
  }
  std::string body(const std::string& base, const std::string& path) { return get(base, path).value().body; }

  test::Io io;
  test::VirtualClock clock{kStart};
  test::FaultyCluster cluster;
  std::unique_ptr<ClusterHttpServers> front;
  std::unique_ptr<http::Client> client;
};

}  // namespace

TEST_CASE_METHOD(DemoOverHttp, "the whole cluster can be discovered from one URL") {
  CHECK(body(front->url(), "/admin/v2/clusters") == R"(["demo"])");
  const auto brokers = body(front->url(), "/admin/v2/brokers/demo");
  for (const auto& url : front->broker_urls()) CHECK(brokers.find(url.substr(7)) != std::string::npos);
  CHECK(body(front->url(), "/admin/v2/tenants") == R"(["analytics","iot","shop"])");
  CHECK(body(front->url(), "/admin/v2/namespaces/shop").find("shop/orders") != std::string::npos);
  CHECK(body(front->url(), "/admin/v2/persistent/shop/orders").find("orders-events-0") != std::string::npos);
  CHECK(body(front->url(), "/admin/v2/persistent/iot/ingest/partitioned").find("telemetry-0") != std::string::npos);
  std::string broker_stats;
  for (const auto& url : front->broker_urls()) broker_stats += body(url, "/admin/v2/broker-stats/topics");
  CHECK(broker_stats.find("persistent://shop/core/payments-0") != std::string::npos);
  CHECK(front->bookie_urls().size() == 3);
  for (const auto& url : front->bookie_urls()) {
    CHECK(body(url, "/metrics").find("bookie_SERVER_STATUS 1") != std::string::npos);
  }
}

TEST_CASE_METHOD(DemoOverHttp, "a large response arrives completely") {
  const std::string path = "/admin/v2/broker-stats/topics";
  const auto received = body(front->url(), path);
  CHECK(received.size() > 32'768);
  CHECK(received == cluster.get(model::Target::kBroker, path).body);
}

TEST_CASE_METHOD(DemoOverHttp, "a broker redirects to the topic owner") {
  const std::string path = "/admin/v2/persistent/shop/core/payments-0/stats";
  int redirects = 0;
  for (const auto& url : front->broker_urls()) {
    const auto response = get(url, path).value();
    if (response.head.status == 200) continue;
    CHECK(response.head.status == 307);
    CHECK(response.head.location ==
          "http://" + cluster.owner_of("persistent://shop/core/payments-0") + path + "?authoritative=true");
    ++redirects;
  }
  CHECK(redirects == 1);
  CHECK(cluster.world().loads_by_get() == 0);
}

TEST_CASE_METHOD(DemoOverHttp, "responses have no Date header") {
  // A Date header with simulated time would look like years of clock skew.
  CHECK_FALSE(get(front->bookie_urls()[0], "/metrics").value().head.date);
}

TEST_CASE_METHOD(DemoOverHttp, "injected faults reach the HTTP client") {
  test::FaultRule rule;
  SECTION("error status") {
    rule.status = 429;
    cluster.faults().add(rule);
    CHECK(get(front->url(), "/admin/v2/clusters").value().head.status == 429);
  }
  SECTION("lost response") {
    rule.kind = test::FaultKind::kLost;
    cluster.faults().add(rule);
    http::GetOptions short_timeout;
    short_timeout.total = Duration{200};
    CHECK(get(front->url(), "/admin/v2/clusters", short_timeout).error().code() == Errc::kTimeout);
  }
}

TEST_CASE_METHOD(DemoOverHttp, "a stopped broker refuses connections until it restarts") {
  cluster.advance_to(clock.now());
  const auto urls = front->broker_urls();
  CHECK(get(urls[0], "/admin/v2/clusters").value().head.status == 200);
  cluster.world().stop_broker(/*broker=*/0);
  CHECK(body(urls[1], "/admin/v2/brokers") == "[\"" + urls[1].substr(7) + "\"]");
  CHECK(get(urls[0], "/admin/v2/clusters").error().code() == Errc::kNetwork);
  cluster.world().start_broker(0);
  CHECK(get(urls[1], "/admin/v2/clusters").value().head.status == 200);
  CHECK(body(urls[0], "/admin/v2/broker-stats/topics") == "{}");
}

TEST_CASE_METHOD(DemoOverHttp, "a request fails if its broker has just stopped") {
  cluster.advance_to(clock.now());
  cluster.world().stop_broker(/*broker=*/0);
  CHECK(get(front->url(), "/admin/v2/clusters").has_error());
}

TEST_CASE("the demo's accelerated clock is paused while overdue simulation steps run") {
  test::Io io;
  ScaledClock clock(kStart + 60'000, /*factor=*/1000);  // One simulation step is already due.
  ClusterOptions empty;
  empty.world.start_ms = kStart;
  empty.scenarios = Scenarios::none();
  SimulatedCluster cluster(empty, clock);
  bool paused = false;
  cluster.world().add_client([&](World&) {
    const auto before = clock.now();
    const auto until = std::chrono::steady_clock::now() + Duration{1};
    while (std::chrono::steady_clock::now() < until) continue;
    paused = clock.now() == before;
    return kNever;
  });
  ClusterHttpOptions options;
  options.clock_to_pause = &clock;
  const auto front = ClusterHttpServers::open(io.executor(), cluster, options).value();
  const auto client = http::Client::create(io.executor(), {}).value();
  const urls::Origin origin(/*tls_in=*/false, "127.0.0.1",
                            static_cast<std::uint16_t>(std::stoi(front->url().substr(17))));
  REQUIRE(io.run(client->get(origin, "/admin/v2/clusters", {})).has_value());
  CHECK(paused);
}

}  // namespace front_test
