#include "sim/http_front.h"

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/http/write.hpp>
#include <utility>

#include "base/log.h"

namespace tidemark::sim {
namespace {

constexpr std::size_t kMaxUnchunkedBytes = 32768;  // Jetty uses chunked transfer encoding for larger bodies.

// Writes `reply` to the socket, and returns false if the connection must be closed. Sends no Date header, because
// simulated time differs from the system clock.
boost::asio::awaitable<bool> send_reply(Reply reply, HttpServer::Socket* socket) {
  namespace beast = boost::beast;
  if (reply.status == 0) co_return false;  // The broker stopped during this request.
  if (reply.lost) co_return true;
  beast::http::response<beast::http::string_body> response;
  response.result(static_cast<unsigned>(reply.status));
  response.set(beast::http::field::content_type, reply.content_type);
  if (!reply.location.empty()) response.set(beast::http::field::location, reply.location);
  response.body() = std::move(reply.body);
  if (response.body().size() > kMaxUnchunkedBytes) {
    response.chunked(true);
  } else {
    response.content_length(response.body().size());
  }
  boost::system::error_code ec;
  co_await beast::http::async_write(*socket, response, boost::asio::redirect_error(boost::asio::use_awaitable, ec));
  co_return !ec;
}

}  // namespace

Result<std::unique_ptr<ClusterHttpServers>> ClusterHttpServers::open(boost::asio::any_io_executor executor,
                                                                     SimulatedCluster& cluster,
                                                                     ClusterHttpOptions options) {
  std::unique_ptr<ClusterHttpServers> front(new ClusterHttpServers(std::move(executor), cluster, options));
  auto& brokers = cluster.world().brokers();
  auto& bookies = cluster.world().bookies().list();
  front->brokers_.resize(brokers.size());
  front->bookies_.resize(bookies.size());
  for (std::size_t i = 0; i < brokers.size(); ++i) {
    auto open = front->listen(front->brokers_[i], model::Target::kBroker, i);
    if (!open) return open.error();
    brokers[i].set_address(format_node_address(front->brokers_[i]));
  }
  for (std::size_t i = 0; i < bookies.size(); ++i) {
    front->bookies_[i].host = "127.0.1." + std::to_string(i + 1);
    front->bookies_[i].port = front->bookie_port();  // 0 for the first bookie, which picks a free port
    auto open = front->listen(front->bookies_[i], model::Target::kBookie, i);
    if (!open) return open.error();
    bookies[i].set_address(format_node_address(front->bookies_[i]));
  }
  return front;
}

ClusterHttpServers::ClusterHttpServers(boost::asio::any_io_executor executor, SimulatedCluster& cluster,
                                       ClusterHttpOptions options)
    : executor_(std::move(executor)), cluster_(cluster), options_(options) {}

std::string ClusterHttpServers::format_node_address(const Node& node) {
  return node.host + ':' + std::to_string(node.port);
}

Result<void> ClusterHttpServers::listen(Node& node, model::Target target, std::size_t index) {
  auto server = HttpServer::listen(executor_, node.host, node.port, [=, this](const auto& request, auto* socket) {
    return send_reply(handle(target, index, request), socket);
  });
  if (!server) return server.error();
  node.server = std::move(*server);
  node.port = node.server->port();
  return {};
}

Reply ClusterHttpServers::handle(model::Target target, std::size_t index, const HttpServer::Request& request) {
  ++requests_;
  if (options_.clock_to_pause != nullptr) options_.clock_to_pause->pause();
  cluster_.advance_to(cluster_.clock().now());
  if (options_.clock_to_pause != nullptr) options_.clock_to_pause->resume();
  sync_broker_ports(target == model::Target::kBroker ? index : brokers_.size());
  const bool broker = target == model::Target::kBroker;
  const auto name = broker ? format_node_address(brokers_[index]) : cluster_.world().bookies().list()[index].address();
  return cluster_.reply(target, name, {request.target(), request.method_string(), request.body()});
}

// Closes the ports of stopped brokers and reopens those of restarted brokers. Skips broker `except`, which is handling
// the current request.
void ClusterHttpServers::sync_broker_ports(std::size_t except) {
  const auto& brokers = cluster_.world().brokers();
  for (std::size_t i = 0; i < brokers_.size(); ++i) {
    if (i == except) continue;
    if (!brokers[i].up()) {
      brokers_[i].server.reset();
    } else if (brokers_[i].server == nullptr) {
      const auto open = listen(brokers_[i], model::Target::kBroker, i);
      if (!open) log::warning("sim", open.error().text());
    }
  }
}

std::vector<std::string> ClusterHttpServers::format_node_urls(const std::vector<Node>& nodes) {
  std::vector<std::string> urls;
  for (const auto& node : nodes) urls.push_back("http://" + format_node_address(node));
  return urls;
}

void ClusterHttpServers::stop() {
  for (auto* nodes : {&brokers_, &bookies_}) {
    for (auto& node : *nodes) node.server.reset();
  }
}

}  // namespace tidemark::sim
