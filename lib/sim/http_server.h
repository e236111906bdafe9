#pragma once
// A minimal HTTP server for simulated brokers and bookies. Unlike http::Server, it lets the
// handler write to the socket. Use it only from the executor's thread.

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/http/string_body.hpp>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "base/result.h"

namespace tidemark::sim {

class HttpServer {
 public:
  using Socket = boost::asio::ip::tcp::socket;
  using Request = boost::beast::http::request<boost::beast::http::string_body>;
  // Handles one request. The returned coroutine writes the response, and returns false to close the connection. That
  // coroutine may outlive the server.
  using Handler = std::function<boost::asio::awaitable<bool>(const Request&, Socket*)>;

  // Listens on the IP address `address`. Port 0 selects a free port. Returns kNetwork if the socket cannot be bound.
  static Result<std::unique_ptr<HttpServer>> listen(const boost::asio::any_io_executor& executor,
                                                    const std::string& address, std::uint16_t port, Handler handler);
  ~HttpServer();  // Closes all sockets. The handler is not called afterwards.

  std::uint16_t port() const { return state_->acceptor.local_endpoint().port(); }
  std::size_t connections() const { return state_->sockets.size(); }

 private:
  struct State {
    boost::asio::ip::tcp::acceptor acceptor;
    Handler handler;
    std::set<std::shared_ptr<Socket>> sockets = {};
  };

  static boost::asio::awaitable<void> accept_loop(std::shared_ptr<State> state);
  static boost::asio::awaitable<void> serve(std::shared_ptr<State> state, std::shared_ptr<Socket> socket);

  explicit HttpServer(std::shared_ptr<State> state) : state_(std::move(state)) {}
  std::shared_ptr<State> state_;
};

}  // namespace tidemark::sim
