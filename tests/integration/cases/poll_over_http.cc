// Runs the daemon against HTTP servers that serve the recording. A virtual clock jumps from one recorded poll to the
// next.
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/log.h"
#include "daemon/server/service.h"
#include "http/client/client.h"
#include "http/server/server.h"
#include "http/spawn.h"
#include "polling.h"
#include "support/faulty_server.h"
#include "support/virtual_clock.h"

namespace tidemark::cases {
namespace {

constexpr const char* kLoopback = "127.0.0.1";
constexpr Duration kForever = std::chrono::hours{24};

// One HTTP server per recorded broker and bookie. Use it on the I/O thread only; `cluster` must outlive it.
class FakeServers {
 public:
  static Result<std::unique_ptr<FakeServers>> open(boost::asio::any_io_executor io, RecordedCluster& cluster,
                                                   std::size_t chunk_bytes) {
    auto servers = std::make_unique<FakeServers>();
    for (const auto target : {model::Target::kBroker, model::Target::kBookie}) {
      auto names = target == model::Target::kBroker ? cluster.brokers() : cluster.bookies();
      if (target == model::Target::kBroker) names.insert(names.begin(), kService);
      for (const auto& name : names) {
        // Addresses sort in the same order as the names, so the order of findings is preserved.
        const auto host = "127.0.1." + std::to_string(100 + servers->nodes_.size());
        auto server = sim::HttpServer::listen(
            io, host, 0, [&cluster, target, name, chunk_bytes](const auto& request, auto* socket) {
              return respond(socket, cluster.respond(target, name, std::string(request.target())), chunk_bytes);
            });
        if (!server) return server.error();
        const auto address = host + ':' + std::to_string((*server)->port());
        if (target == model::Target::kBroker) cluster.publish(name, address);
        servers->nodes_.push_back({target, name, address, std::move(*server)});
      }
    }
    return servers;
  }

  std::vector<std::string> addresses(model::Target target) const {
    std::vector<std::string> found;
    for (const auto& node : nodes_) {
      if (node.target == target) found.push_back(node.address);
    }
    return found;
  }

  // Replaces the servers' addresses in `text` with the recorded names.
  std::string with_names(std::string text) const {
    for (const auto& node : nodes_) {
      for (auto at = text.find(node.address); at != std::string::npos; at = text.find(node.address, at)) {
        text.replace(at, node.address.size(), node.name);
        at += node.name.size();
      }
    }
    return text;
  }

  void stop() {
    for (auto& node : nodes_) node.server.reset();
  }

 private:
  struct Node {
    model::Target target;
    std::string name;
    std::string address;
    std::unique_ptr<sim::HttpServer> server;
  };

  static boost::asio::awaitable<bool> respond(sim::HttpServer::Socket* socket, const model::Exchange& exchange,
                                              std::size_t chunk_bytes) {
    http::ServerResponse response;
    response.status = exchange.status;
    response.content_type = "application/json";
    response.body = std::make_shared<const std::string>(exchange.body);
    test::HttpFaults faults;
    faults.chunk_bytes = chunk_bytes;
    if (exchange.status == 0) {
      response.status = 200;
      faults.cut_after = 0;
    }
    return test::send_with_faults(socket, response, faults);
  }

  std::vector<Node> nodes_;
};

// Advances the clock after each poll, and fetches the findings after the last one.
class PollDriver {
 public:
  PollDriver(boost::asio::io_context& io, RecordedCluster& cluster, test::VirtualClock& clock)
      : io_(io), cluster_(cluster), clock_(clock) {}

  void listening(std::uint16_t port) { port_ = port; }

  void poll_ended(daemon::Service& service) {
    ++ended_;
    if (ended_ < cluster_.polls().size()) {
      clock_.set(cluster_.polls()[ended_]);
      cluster_.select_poll(clock_.now());
    } else if (ended_ == cluster_.polls().size()) {
      async::spawn(io_.get_executor(), "read findings", read(service));
    }
  }

  Duration pause() const { return ended_ < cluster_.polls().size() ? Duration{0} : kForever; }

  const std::optional<Result<std::string>>& findings() const { return findings_; }

 private:
  boost::asio::awaitable<void> read(daemon::Service& service) {
    auto client = http::Client::create(io_.get_executor(), {});
    if (!client) {
      findings_ = client.error();
    } else {
      urls::Origin origin;
      origin.host = kLoopback;
      origin.port = port_;
      http::GetOptions options;
      auto response = co_await (*client)->get(origin, "/api/v1/findings?include=healthy", options);
      if (!response) {
        findings_ = response.error();
      } else if (response->head.status != 200) {
        findings_ = Error{Errc::kHttpStatus, "/api/v1/findings: " + response->head.reason};
      } else {
        findings_ = std::move(response->body);
      }
    }
    service.stop();
  }

  boost::asio::io_context& io_;
  RecordedCluster& cluster_;
  test::VirtualClock& clock_;
  std::size_t ended_ = 0;
  std::uint16_t port_ = 0;
  std::optional<Result<std::string>> findings_;
};

// Raises the rate limits so that every due request is sent within the same poll.
void raise_rate_limits(PollOptions& polling) {
  auto& sets = polling.common.sets;
  // Inserted first, so that a case can override them. The ratio keeps the default of 6 sampled topics per poll.
  sets.insert(sets.begin(),
              {"poll.topic_requests_per_second=10000", "poll.metadata_requests_per_second=10000",
               polling.sample_healthy ? "poll.healthy_sample_ratio=0.00001" : "poll.healthy_sample_ratio=0",
               "poll.topology_interval=100ms"});
}

}  // namespace

Result<std::string> poll_over_http(RecordedCluster& cluster, PollOptions polling) {
  boost::asio::io_context io(1);
  auto servers = FakeServers::open(io.get_executor(), cluster, polling.chunk_bytes);
  if (!servers) return servers.error();
  polling.common.url = "http://" + (*servers)->addresses(model::Target::kBroker).front();  // kService
  raise_rate_limits(polling);
  auto& sets = polling.common.sets;
  sets.insert(sets.begin(), {"listen=127.0.0.1:0", "log.level=error"});
  if (!cluster.cluster().empty()) sets.insert(sets.begin(), "clusters.0.name=" + cluster.cluster());
  const auto bookies = (*servers)->addresses(model::Target::kBookie);
  for (std::size_t i = 0; i < bookies.size(); ++i) {
    sets.push_back("clusters.0.bookies.urls." + std::to_string(i) + "=http://" + bookies[i]);
  }
  auto settings = daemon::load_settings(polling.common);
  if (!settings) return settings.error();
  log::set_level(settings->log.level);

  test::VirtualClock clock(cluster.polls().front());
  PollDriver driver(io, cluster, clock);
  std::unique_ptr<daemon::Service> service;
  daemon::ServiceOptions options;
  options.on_listening = [&](std::uint16_t port) { driver.listening(port); };
  options.on_poll = [&](const std::string&, const monitor::PollResult&) { driver.poll_ended(*service); };
  options.pause = [&](Duration) { return driver.pause(); };
  service = std::make_unique<daemon::Service>(io, clock, std::move(*settings), std::move(options));
  if (auto started = service->start(); !started) return started.error();
  io.run();
  (*servers)->stop();
  if (!driver.findings()) return Error{Errc::kCancelled, "the daemon stopped before the last poll"};
  if (!driver.findings()->has_value()) return driver.findings()->error();
  return (*servers)->with_names(**driver.findings());
}

}  // namespace tidemark::cases
