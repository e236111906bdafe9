#include "sim/http_server.h"

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/read.hpp>

#include "http/spawn.h"

namespace tidemark::sim {

namespace asio = boost::asio;

Result<std::unique_ptr<HttpServer>> HttpServer::listen(const asio::any_io_executor& executor,
                                                       const std::string& address, std::uint16_t port,
                                                       Handler handler) {
  try {
    const asio::ip::tcp::endpoint endpoint(asio::ip::make_address(address), port);
    const auto state = std::make_shared<State>(State{{executor, endpoint}, std::move(handler)});
    async::spawn(executor, "simulator accept", accept_loop(state));
    return std::unique_ptr<HttpServer>(new HttpServer(state));
  } catch (const boost::system::system_error& error) {
    return Error{Errc::kNetwork, "the simulated cluster cannot listen on " + address + ": " + error.code().message()};
  }
}

HttpServer::~HttpServer() {
  boost::system::error_code ec;
  state_->acceptor.close(ec);
  for (const auto& socket : state_->sockets) socket->close(ec);
}

asio::awaitable<void> HttpServer::accept_loop(std::shared_ptr<State> state) {
  for (boost::system::error_code ec;;) {
    auto accepted = co_await state->acceptor.async_accept(asio::redirect_error(asio::use_awaitable, ec));
    if (!state->acceptor.is_open()) break;
    if (ec) continue;
    accepted.set_option(asio::ip::tcp::no_delay(true), ec);
    const auto socket = *state->sockets.insert(std::make_shared<Socket>(std::move(accepted))).first;
    async::spawn(socket->get_executor(), "simulator session", serve(state, socket));
  }
}

asio::awaitable<void> HttpServer::serve(std::shared_ptr<State> state, std::shared_ptr<Socket> socket) {
  boost::beast::flat_buffer buffer;
  for (boost::system::error_code ec;;) {
    Request request;
    co_await boost::beast::http::async_read(*socket, buffer, request, asio::redirect_error(asio::use_awaitable, ec));
    if (ec || !socket->is_open()) break;
    auto response = state->handler(request, socket.get());
    const bool usable = co_await std::move(response);
    if (!usable || !request.keep_alive()) break;
  }
  state->sockets.erase(socket);
}

}  // namespace tidemark::sim
