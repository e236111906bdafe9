#pragma once
// Serves a simulated cluster over HTTP, on loopback addresses. Use ClusterHttpServers and the cluster only from the
// executor's thread.

#include <boost/asio/any_io_executor.hpp>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "sim/clock.h"
#include "sim/cluster.h"
#include "sim/http_server.h"

namespace tidemark::sim {

struct ClusterHttpOptions {
  // If set, this clock is paused while the simulation catches up to the time of a request. Not owned.
  ScaledClock* clock_to_pause = nullptr;
};

class ClusterHttpServers {
 public:
  // Listens on one port per simulated broker and bookie, and updates their addresses to match. Fails if a port cannot
  // be opened. `cluster` must outlive the result.
  static Result<std::unique_ptr<ClusterHttpServers>> open(boost::asio::any_io_executor executor,
                                                          SimulatedCluster& cluster, ClusterHttpOptions options = {});
  ClusterHttpServers(const ClusterHttpServers&) = delete;
  ClusterHttpServers& operator=(const ClusterHttpServers&) = delete;

  std::string url() const { return broker_urls().front(); }  // Admin URL of the first broker.
  std::vector<std::string> broker_urls() const { return format_node_urls(brokers_); }
  std::vector<std::string> bookie_urls() const { return format_node_urls(bookies_); }
  // Returns the HTTP port that all simulated bookies share. Each bookie has its own loopback address, because
  // Tidemark's bookie discovery assumes the same port on every host.
  std::uint16_t bookie_port() const { return bookies_.front().port; }

  // Returns the number of requests that all brokers and bookies have received.
  std::uint64_t requests() const { return requests_; }

  void stop();

 private:
  // The HTTP endpoint of one simulated broker or bookie.
  struct Node {
    std::string host = "127.0.0.1";
    std::uint16_t port = 0;
    // Null while the simulated broker is down, so that its port refuses connections.
    std::unique_ptr<HttpServer> server;
  };

  ClusterHttpServers(boost::asio::any_io_executor executor, SimulatedCluster& cluster, ClusterHttpOptions options);
  Result<void> listen(Node& node, model::Target target, std::size_t index);
  Reply handle(model::Target target, std::size_t index, const HttpServer::Request& request);
  void sync_broker_ports(std::size_t except);
  static std::string format_node_address(const Node& node);
  static std::vector<std::string> format_node_urls(const std::vector<Node>& nodes);

  boost::asio::any_io_executor executor_;
  SimulatedCluster& cluster_;
  ClusterHttpOptions options_;
  std::vector<Node> brokers_;
  std::vector<Node> bookies_;
  std::uint64_t requests_ = 0;
};

}  // namespace tidemark::sim
