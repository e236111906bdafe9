// Tests the HTTP server through raw sockets, which allows malformed requests.

#include "http/server/server.h"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <thread>

#include "base/log.h"
#include "http/client/client.h"
#include "http/spawn.h"
#include "support/catch.h"
#include "unit/http/io_run.h"
#include "unit/http/samples.h"

namespace server_test {

using namespace tidemark;
using namespace tidemark::http;
using namespace tidemark::test;
namespace asio = boost::asio;
using asio::ip::tcp;

namespace {

// A server on loopback that records each request and returns `response`.
struct RecordingServer {
  explicit RecordingServer(ServerLimits limits = {})
      : server(Server::listen(
                   io.executor(), "127.0.0.1", /*port=*/0, [this](const ServerRequest& r) { return handle(r); }, limits)
                   .value()) {}

  ServerResponse handle(const ServerRequest& request) {
    requests.push_back(request);
    if (request.path == "/throw") throw std::runtime_error("a bug");
    if (request.path == "/throw-int") throw 7;
    return response;
  }

  tcp::socket connect() {
    tcp::socket socket(io.context());
    socket.connect({asio::ip::make_address("127.0.0.1"), server->port()});
    return socket;
  }

  // Sends `text` and returns everything until the server closes.
  std::string round_trip(const std::string& text) {
    auto socket = connect();
    asio::write(socket, asio::buffer(text));
    return rest(socket);
  }

  std::string rest(tcp::socket& socket) {
    std::string got;
    io.run(read_all(socket, got));
    return got;
  }

  static asio::awaitable<void> read_all(tcp::socket& socket, std::string& got) {
    boost::system::error_code ec;
    co_await asio::async_read(socket, asio::dynamic_buffer(got), asio::redirect_error(asio::use_awaitable, ec));
  }

  Io io;
  ServerResponse response;
  std::vector<ServerRequest> requests;
  std::unique_ptr<Server> server;
};

std::string status_of(const std::string& reply) { return reply.substr(0, reply.find('\r')); }

std::string body_of(const std::string& reply) { return reply.substr(reply.find("\r\n\r\n") + 4); }

constexpr const char* kClose = "Host: h\r\nConnection: close\r\n\r\n";

}  // namespace

TEST_CASE("a request is parsed wherever the input is split") {
  const std::string body = GENERATE("", "3\r\nabc\r\n1\r\nd\r\n");
  const auto text = std::string(
                        "PUT /a/b%20c?x=1&y HTTP/1.1\r\nOrigin: http://site\r\nAccept-Encoding: br, gzip;q=0.8\r\n"
                        "Authorization: Bearer t\r\nTransfer-Encoding: chunked\r\n") +
                    kClose + body + "0\r\n\r\n";
  RecordingServer local;
  for (std::size_t split = 0; split < text.size(); ++split) {
    auto socket = local.connect();
    socket.set_option(tcp::no_delay(true));
    asio::write(socket, asio::buffer(text.substr(0, split)));
    local.io.poll();
    REQUIRE(local.requests.size() == split);
    asio::write(socket, asio::buffer(text.substr(split)));
    REQUIRE(status_of(local.rest(socket)) == "HTTP/1.1 200 OK");
    const auto& request = local.requests.back();
    CHECK(request.method == "PUT");
    CHECK(request.path == "/a/b%20c");
    CHECK(request.query == "x=1&y");
    CHECK(request.origin == "http://site");
    CHECK(request.authorization == "Bearer t");
    CHECK(request.accepts_gzip);
  }
}

TEST_CASE("Accept-Encoding determines whether gzip is accepted") {
  const auto accepts = [](const std::string& value) {
    RecordingServer local;
    local.round_trip("GET / HTTP/1.1\r\nAccept-Encoding: " + value + "\r\n" + kClose);
    return local.requests.at(0).accepts_gzip;
  };
  for (const auto* value : {"gzip", "deflate, gzip", "*"}) CHECK(accepts(value));
  for (const auto* value : {"gzip;q=0", "gzip; q=0.0", "identity", ""}) CHECK_FALSE(accepts(value));
}

TEST_CASE("an absolute URL is accepted as the request target") {
  RecordingServer local;
  local.round_trip("POST http://h:1/-/reload?x HTTP/1.1\r\nContent-Length: 3\r\n\r\nabcGET /next HTTP/1.0\r\n\r\n");
  CHECK(local.requests.at(0).path == "/-/reload");
  CHECK(local.requests.at(1).path == "/next");
}

TEST_CASE("make_response runs on a worker and its exceptions produce HTTP 500") {
  asio::thread_pool pool(1);
  ServerLimits limits;
  const bool has_workers = GENERATE(true, false);
  if (has_workers) limits.workers = pool.get_executor();
  RecordingServer local(limits);
  std::thread::id maker;
  local.response.make_response = [&] {
    maker = std::this_thread::get_id();
    ServerResponse made;
    made.body = std::make_shared<const std::string>("made");
    return made;
  };
  CHECK(body_of(local.round_trip(std::string("GET / HTTP/1.1\r\n") + kClose)) == "made");
  CHECK((maker != std::this_thread::get_id()) == has_workers);
  local.response.make_response = []() -> ServerResponse { throw std::runtime_error("a bug"); };
  log::set_level(log::Level::kOff);
  CHECK(status_of(local.round_trip(std::string("GET / HTTP/1.1\r\n") + kClose)) ==
        "HTTP/1.1 500 Internal Server Error");
  local.response.make_response = []() -> ServerResponse { throw std::runtime_error(""); };
  CHECK(status_of(local.round_trip(std::string("GET / HTTP/1.1\r\n") + kClose)) ==
        "HTTP/1.1 500 Internal Server Error");
  local.response.make_response = []() -> ServerResponse { throw 7; };
  CHECK(status_of(local.round_trip(std::string("GET / HTTP/1.1\r\n") + kClose)) ==
        "HTTP/1.1 500 Internal Server Error");
  pool.join();  // The worker may still reference the io_context after the response is sent.
}

TEST_CASE("a body suffix is sent after the body and counts toward its length") {
  RecordingServer local;
  local.response.body = shared("shared");
  local.response.body_suffix = "-own";
  const auto reply = local.round_trip(std::string("GET / HTTP/1.1\r\n") + kClose);
  CHECK(reply.find("Content-Length: 10\r\n") != std::string::npos);
  CHECK(body_of(reply) == "shared-own");
}

TEST_CASE("a streamed body is produced on a worker and sent piece by piece") {
  asio::thread_pool pool(1);
  ServerLimits limits;
  limits.workers = pool.get_executor();
  RecordingServer local(limits);
  std::thread::id maker;
  local.response.next_piece = [&maker, count = 0]() mutable {
    maker = std::this_thread::get_id();
    return std::string(++count <= 2 ? "0123456789" : "");
  };
  const std::string chunks = "a\r\n0123456789\r\na\r\n0123456789\r\n0\r\n\r\n";
  SECTION("HTTP/1.1 uses chunks and keeps the connection") {
    const auto replies = local.round_trip(std::string("GET / HTTP/1.1\r\nHost: h\r\n\r\nGET / HTTP/1.1\r\n") + kClose);
    CHECK(replies.find("Transfer-Encoding: chunked\r\n") != std::string::npos);
    CHECK(replies.find("Content-Length") == std::string::npos);
    CHECK(body_of(replies).starts_with(chunks + "HTTP/1.1 200"));
    CHECK(replies.ends_with(chunks));
    CHECK(maker != std::this_thread::get_id());
  }
  SECTION("HTTP/1.0 ends the body by closing the connection") {
    const auto reply = local.round_trip("GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
    CHECK(reply.find("Content-Length") == std::string::npos);
    CHECK(body_of(reply) == "01234567890123456789");
  }
  SECTION("HEAD produces nothing") {
    CHECK(body_of(local.round_trip(std::string("HEAD / HTTP/1.1\r\n") + kClose)).empty());
    CHECK(maker == std::thread::id());
  }
  pool.join();
}

TEST_CASE("a streamed body that fails or takes too long ends without its last chunk") {
  const bool fails = GENERATE(true, false);
  ServerLimits limits;
  if (!fails) limits.streaming = Duration{0};
  RecordingServer local(limits);
  local.response.next_piece = [fails, count = 0]() mutable {
    if (++count == 2 && fails) throw std::runtime_error("a bug");
    return std::string(count <= 2 ? "x" : "");
  };
  log::set_level(log::Level::kOff);
  CHECK(body_of(local.round_trip(std::string("GET / HTTP/1.1\r\n") + kClose)) == "1\r\nx\r\n");
}

TEST_CASE("HEAD has the headers of GET and no body") {
  RecordingServer local;
  local.response.body = shared("hello");
  auto get = local.round_trip(std::string("GET / HTTP/1.1\r\n") + kClose);
  auto head = local.round_trip(std::string("HEAD / HTTP/1.1\r\n") + kClose);
  CHECK(body_of(get) == "hello");
  CHECK(body_of(head).empty());
  CHECK(head.find("Content-Length: 5\r\n") != std::string::npos);
  CHECK(status_of(head) == "HTTP/1.1 200 OK");
  local.response.next_piece = [] { return std::string("piece"); };
  CHECK(body_of(local.round_trip(std::string("HEAD / HTTP/1.1\r\n") + kClose)).empty());
}

TEST_CASE("the handler receives every method") {
  RecordingServer local;
  for (const std::string method : {"POST", "PUT", "DELETE", "QUERY"}) {
    CHECK(status_of(local.round_trip(method + " / HTTP/1.1\r\nContent-Length: 3\r\n" + kClose + "abc")) ==
          "HTTP/1.1 200 OK");
    CHECK(local.requests.back().method == method);
  }
}

TEST_CASE("pipelined requests each get a response") {
  RecordingServer local;
  local.response.body = shared("hello");
  const std::string request = "GET / HTTP/1.1\r\nHost: h\r\n\r\n";
  const auto all = local.round_trip(request + request + request + "GET /last HTTP/1.1\r\n" + kClose);
  CHECK(local.requests.size() == 4);
  std::size_t responses = 0;
  for (auto at = all.find("hello"); at != std::string::npos; at = all.find("hello", at + 1)) ++responses;
  CHECK(responses == 4);
  CHECK(all.find("Connection: close") == all.rfind("Connection: close"));
}

TEST_CASE("an HTTP/1.0 connection is closed after the response") {
  RecordingServer local;
  local.response.body = shared("hello");
  CHECK(body_of(local.round_trip("GET / HTTP/1.0\r\n\r\n")) == "hello");
}

TEST_CASE("malformed requests are rejected") {
  RecordingServer local;
  CHECK(status_of(local.round_trip("garbage\r\n\r\n")) == "HTTP/1.1 400 Bad Request");
  CHECK(status_of(local.round_trip(std::string("\x16\x03\x01\x00\xa5", 5) + "hello, TLS\r\n")) ==
        "HTTP/1.1 400 Bad Request");
  CHECK(status_of(local.round_trip(std::string(200'000, 'x'))).rfind("HTTP/1.1 4", 0) == 0);
  for (const std::string fields : {"no colon", "Content-Length: 3\r\nTransfer-Encoding: chunked"}) {
    CHECK(status_of(local.round_trip("POST / HTTP/1.1\r\n" + fields + "\r\n\r\n")) == "HTTP/1.1 400 Bad Request");
  }
  CHECK(local.requests.empty());
}

TEST_CASE("oversized headers and bodies are rejected") {
  ServerLimits limits;
  limits.head_bytes = 1000;
  limits.body_bytes = 100;
  RecordingServer local(limits);
  const std::string long_header = "X: " + std::string(1000, 'x') + "\r\n";
  CHECK(status_of(local.round_trip("GET / HTTP/1.1\r\n" + long_header + kClose)) ==
        "HTTP/1.1 431 Request Header Fields Too Large");
  CHECK(status_of(local.round_trip("GET /" + std::string(20'000, 'x') + " HTTP/1.1\r\n" + kClose)) ==
        "HTTP/1.1 431 Request Header Fields Too Large");
  const auto post = [](std::size_t size) {
    return "POST / HTTP/1.1\r\nContent-Length: " + std::to_string(size) + "\r\n" + kClose + std::string(size, 'x');
  };
  CHECK(status_of(local.round_trip(post(100))) == "HTTP/1.1 200 OK");
  CHECK(status_of(local.round_trip(post(101))) == "HTTP/1.1 413 Payload Too Large");
  CHECK(status_of(local.round_trip(post(500'000))) == "HTTP/1.1 413 Payload Too Large");
}

TEST_CASE("a handler exception produces HTTP 500") {
  log::set_level(log::Level::kOff);
  RecordingServer local;
  CHECK(status_of(local.round_trip(std::string("GET /throw HTTP/1.1\r\n") + kClose)) ==
        "HTTP/1.1 500 Internal Server Error");
  CHECK(status_of(local.round_trip(std::string("GET /throw-int HTTP/1.1\r\n") + kClose)) ==
        "HTTP/1.1 500 Internal Server Error");
  CHECK(status_of(local.round_trip(std::string("GET / HTTP/1.1\r\n") + kClose)) == "HTTP/1.1 200 OK");
  log::set_level(log::Level::kInfo);
}

TEST_CASE("slow clients are disconnected") {
  ServerLimits limits;
  limits.idle = Duration{60};
  RecordingServer local(limits);
  auto silent = local.connect();
  auto half = local.connect();
  asio::write(half, asio::buffer(std::string("GET / HTTP/1.1\r\nHo")));
  CHECK(local.rest(silent).empty());
  CHECK(local.rest(half).empty());
  CHECK(local.io.until([&] { return local.server->connections() == 0; }));

  // Sending one byte at a time must not extend the request deadline.
  auto drip = local.connect();
  bool closed = false;
  const auto send = [&]() -> asio::awaitable<void> {
    boost::system::error_code ec;
    while (!ec) {
      co_await asio::async_write(drip, asio::buffer("G", 1), asio::redirect_error(asio::use_awaitable, ec));
      co_await async::sleep_for(Duration{10});
    }
    closed = true;
  };
  async::spawn(local.io.executor(), "drip", send());
  CHECK(local.io.until([&] { return closed; }));
}

TEST_CASE("at the connection limit, a new connection replaces the one that has been idle longest") {
  ServerLimits limits;
  limits.connections = 2;
  RecordingServer local(limits);
  auto active = local.connect();
  auto idle = local.connect();
  REQUIRE(local.io.until([&] { return local.server->connections() == 2; }));
  asio::write(active, asio::buffer(std::string("GET / HTTP/1.1\r\nHost: h\r\n\r\n")));
  REQUIRE(local.io.until([&] { return active.available() > 0; }));
  CHECK(status_of(local.round_trip(std::string("GET / HTTP/1.1\r\n") + kClose)) == "HTTP/1.1 200 OK");
  CHECK(local.rest(idle).empty());
  asio::write(active, asio::buffer(std::string("GET /last HTTP/1.1\r\n") + kClose));
  local.rest(active);
  CHECK(local.requests.back().path == "/last");
}

TEST_CASE("requests that find the queue full get HTTP 503") {
  asio::io_context worker;
  ServerLimits limits;
  limits.workers = worker.get_executor();
  limits.queued_requests = 1;
  RecordingServer local(limits);
  local.response.make_response = [] { return ServerResponse{}; };
  const auto request = std::string("GET / HTTP/1.1\r\n") + kClose;
  for (int round = 0; round < 2; ++round) {
    local.requests.clear();
    auto queued = local.connect();
    asio::write(queued, asio::buffer(request));
    REQUIRE(local.io.until([&] { return local.requests.size() == 1; }));
    CHECK(status_of(local.round_trip(request)) == "HTTP/1.1 503 Service Unavailable");
    worker.restart();
    worker.run();
    CHECK(status_of(local.rest(queued)) == "HTTP/1.1 200 OK");
  }
}

// This keeps slow clients from holding many versions of a large response in memory.
TEST_CASE("unfinished responses of the oldest data_version are aborted once a third version is being sent") {
  RecordingServer local;
  local.response.body = shared(std::string(std::size_t{16} << 20, 'x'));
  std::vector<tcp::socket> clients;
  for (const int version : {1, 2, 2, 3}) {
    local.response.data_version = version;
    auto& client = clients.emplace_back(local.connect());
    asio::write(client, asio::buffer(std::string("GET / HTTP/1.1\r\n") + kClose));
    REQUIRE(local.io.until([&] { return client.available() > 0; }));
  }
  for (std::size_t i = 0; i < clients.size(); ++i)
    CHECK((local.rest(clients[i]).size() > local.response.body->size()) == (i > 0));
}

TEST_CASE("listen reports unusable addresses") {
  RecordingServer local;
  const auto handler = [](const ServerRequest&) { return ServerResponse{}; };
  const auto where = "127.0.0.1:" + std::to_string(local.server->port());
  const auto twice = Server::listen(local.io.executor(), "127.0.0.1", local.server->port(), handler);
  REQUIRE(twice.has_error());
  CHECK(twice.error().code() == Errc::kNetwork);
  CHECK(twice.error().text() == "cannot listen on " + where + ": address in use; set 'listen' to a different port");
  const auto no_address = Server::listen(local.io.executor(), "example", /*port=*/80, handler);
  REQUIRE(no_address.has_error());
  CHECK(no_address.error().code() == Errc::kConfig);
  const auto foreign = Server::listen(local.io.executor(), "192.0.2.1", /*port=*/0, handler);
  REQUIRE(foreign.has_error());
  CHECK(foreign.error().code() == Errc::kNetwork);
  CHECK(foreign.error().text().find("192.0.2.1:0") != std::string::npos);
}

TEST_CASE("stop completes active requests and closes idle connections") {
  RecordingServer local;
  local.response.make_response = [&] {
    local.server->stop();
    ServerResponse made;
    made.body = std::make_shared<const std::string>("hello");
    return made;
  };
  auto idle = local.connect();
  auto busy = local.connect();
  REQUIRE(local.io.until([&] { return local.server->connections() == 2; }));
  asio::write(busy, asio::buffer(std::string("GET / HTTP/1.1\r\nHost: h\r\n\r\n")));
  local.io.run(local.server->wait_until_drained(Duration{20'000}));
  CHECK(local.server->connections() == 0);
  CHECK(local.rest(idle).empty());
  const auto reply = local.rest(busy);
  CHECK(body_of(reply) == "hello");
  CHECK(reply.find("Connection: close\r\n") != std::string::npos);
  boost::system::error_code ec;
  tcp::socket late(local.io.context());
  late.connect({asio::ip::make_address("127.0.0.1"), local.server->port()}, ec);
  CHECK(ec == asio::error::connection_refused);
}

TEST_CASE("Server::drained() closes the connections that are still open at its deadline") {
  RecordingServer local;
  local.response.body = shared(std::string(std::size_t{32} << 20, 'x'));
  auto stuck = local.connect();
  asio::write(stuck, asio::buffer(std::string("GET / HTTP/1.1\r\nHost: h\r\n\r\n")));
  REQUIRE(local.io.until([&] { return local.requests.size() == 1; }));
  local.server->stop();
  local.io.run(local.server->wait_until_drained(Duration{30}));
  CHECK(local.server->connections() == 0);
  CHECK(local.rest(stuck).size() < local.response.body->size());
}

TEST_CASE("a client that stops reading is disconnected") {
  ServerLimits limits;
  limits.idle = Duration{60};
  RecordingServer local(limits);
  local.response.body = shared(std::string(std::size_t{32} << 20, 'x'));
  auto lazy = local.connect();
  asio::write(lazy, asio::buffer(std::string("GET / HTTP/1.1\r\nHost: h\r\n\r\n")));
  REQUIRE(local.io.until([&] { return local.requests.size() == 1; }));
  CHECK(local.io.until([&] { return local.server->connections() == 0; }));
}

TEST_CASE("destroying the server closes open connections") {
  RecordingServer local;
  local.response.body = shared(std::string(std::size_t{32} << 20, 'x'));
  auto hanging = local.connect();
  auto idle = local.connect();
  asio::write(hanging, asio::buffer(std::string("GET / HTTP/1.1\r\nHost: h\r\n\r\n")));
  REQUIRE(local.io.until([&] { return local.requests.size() == 1 && local.server->connections() == 2; }));
  local.server.reset();
  CHECK(local.rest(hanging).size() < local.response.body->size());
  CHECK(local.rest(idle).empty());
}

}  // namespace server_test
