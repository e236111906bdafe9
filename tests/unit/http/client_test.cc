// Tests the HTTP client against a loopback server.

#include "http/client/client.h"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "http/server/server.h"
#include "support/catch.h"
#include "support/faulty_server.h"
#include "unit/http/io_run.h"
#include "unit/http/samples.h"
#include "unit/http/scripted_server.h"

namespace client_test {

using namespace tidemark;
using namespace tidemark::http;
using namespace tidemark::test;

namespace {

using Sizes = std::initializer_list<std::size_t>;

// A client and a server that returns `response` for every path.
struct Pair {
  Pair()
      : server(sim::HttpServer::listen(io.executor(), "127.0.0.1", /*port=*/0,
                                       [this](const auto& request, auto* socket) {
                                         requests.push_back(request);
                                         return send_with_faults(socket, response, faults);
                                       })
                   .value()),
        client(Client::create(io.executor(), TlsOptions{}).value()) {}

  urls::Origin origin() const { return {/*tls_in=*/false, "127.0.0.1", server->port()}; }
  Result<Response> get(const std::string& path = "/", const GetOptions& options = {}) {
    return io.run(client->get(origin(), path, options));
  }

  Io io;
  ServerResponse response;
  HttpFaults faults;
  std::vector<sim::HttpServer::Request> requests;
  std::unique_ptr<sim::HttpServer> server;
  std::unique_ptr<Client> client;
};

}  // namespace

TEST_CASE("other handlers run between the large reads of concurrent responses") {
  constexpr int kRequests = 8;
  constexpr std::size_t kLargeBytes = 32 << 10;
  Pair pair;
  pair.response.body = shared(std::string(4 << 20, 'x'));
  int finished = 0;
  int large_reads = 0;  // since the ticker last ran
  int most_large_reads = 0;
  const BodySink sink = [&](std::string_view chunk) -> Result<void> {
    if (chunk.size() >= kLargeBytes) most_large_reads = std::max(most_large_reads, ++large_reads);
    return {};
  };
  for (int i = 0; i < kRequests; ++i) {
    boost::asio::co_spawn(pair.io.context(), pair.client->stream(pair.origin(), "/", {}, sink),
                          [&](const std::exception_ptr&, const Result<Head>& head) { finished += head.has_value(); });
  }
  const std::function<void()> ticker = [&] {
    large_reads = 0;
    if (finished < kRequests) boost::asio::post(pair.io.context(), ticker);
  };
  ticker();
  REQUIRE(pair.io.until([&] { return finished == kRequests; }));
  pair.io.poll();
  CHECK(most_large_reads == 1);
}

TEST_CASE("get returns the status, headers and body") {
  Pair pair;
  pair.response.headers.emplace_back("Date", "Thu, 01 Jan 2026 00:00:00 GMT");
  pair.response.body = shared("{}");
  pair.response.headers.emplace_back("Location", "/elsewhere");
  GetOptions options;
  options.authorization = "Bearer secret";
  const auto got = pair.get("/admin/v2/clusters?a=b", options);
  REQUIRE(got.has_value());
  CHECK(got->head.status == 200);
  CHECK(got->head.location == "/elsewhere");
  CHECK(got->head.body_bytes == 2);
  CHECK(got->head.date.has_value());
  CHECK(got->body == "{}");
  REQUIRE(pair.requests.size() == 1);
  CHECK(pair.requests[0].method_string() == "GET");
  CHECK(pair.requests[0].target() == "/admin/v2/clusters?a=b");
  CHECK(pair.requests[0]["Authorization"] == "Bearer secret");
  CHECK(pair.requests[0]["Accept-Encoding"] == "identity");
}

TEST_CASE("a non-2xx response succeeds and keeps the start of its body") {
  Pair pair;
  pair.response.body = shared("{\"reason\":\"Namespace not found\"}");
  for (const int status : {301, 307, 401, 403, 404, 412, 429, 500, 503}) {
    pair.response.status = status;
    const auto got = pair.get();
    REQUIRE(got.has_value());
    CHECK(got->head.status == status);
    CHECK(got->head.reason == "{\"reason\":\"Namespace not found\"}");
    CHECK(got->body.empty());
  }
  CHECK(pair.server->connections() == 1);
}

TEST_CASE("stream handles chunks of any size") {
  Pair pair;
  for (const auto chunk : Sizes{1, 2, 15, 16, 17, 255, 4096, 65535, 65536, 65537, 1000000}) {
    INFO("chunks of " << chunk);
    const auto body = sample_text(chunk < 16 ? 20'000 : 300'000);
    pair.response.body = shared(body);
    pair.faults.chunk_bytes = chunk;
    std::string got;
    BodySink sink = [&got](std::string_view bytes) -> Result<void> {
      got += bytes;
      return {};
    };
    const auto head = pair.io.run(pair.client->stream(pair.origin(), "/", GetOptions{}, std::move(sink)));
    REQUIRE(head.has_value());
    CHECK(head->body_bytes == body.size());
    CHECK((got == body));  // The extra parentheses stop Catch2 from printing the bodies.
  }
  CHECK(pair.server->connections() == 1);
}

TEST_CASE("mask_credentials hides echoed credentials instead of rejecting the response") {
  Pair pair;
  pair.response.body = shared("token:hunter22,hunter22");
  pair.faults.chunk_bytes = 3;
  GetOptions options;
  options.authorization = "Bearer hunter22";
  CHECK(pair.get("/", options).error().code() == Errc::kMalformed);
  options.mask_credentials = true;
  CHECK(pair.get("/", options).value().body == "token:********,********");
}

TEST_CASE("a response body of 3 MiB arrives intact") {
  Pair pair;
  const auto body = sample_text(std::size_t{3} << 20);
  pair.response.body = shared(body);
  const auto got = pair.get();
  REQUIRE(got.has_value());
  CHECK((got->body == body));
}

TEST_CASE("gzip responses are decompressed") {
  Pair pair;
  const auto body = sample_text(500'000);
  pair.response.body = shared(gzip(body));
  pair.response.gzip_body = true;
  GetOptions options;
  options.accept_gzip = true;
  for (const auto chunk : Sizes{0, 1000}) {
    pair.faults.chunk_bytes = chunk;
    const auto got = pair.get("/", options);
    REQUIRE(got.has_value());
    CHECK((got->body == body));
    CHECK(got->head.body_bytes == body.size());
    CHECK(pair.requests.back()["Accept-Encoding"] == "gzip");
  }
}

TEST_CASE("connections are reused but not shared by concurrent requests") {
  Pair pair;
  for (int i = 0; i < 5; ++i) REQUIRE(pair.get().has_value());
  CHECK(pair.server->connections() == 1);

  int ended = 0;
  const auto send_request = [&]() -> boost::asio::awaitable<void> {
    auto path = std::string("/");
    const auto got = co_await pair.client->get(pair.origin(), std::move(path), GetOptions{});
    if (got) ++ended;
  };
  pair.faults.delay = Duration{20};
  for (int i = 0; i < 25; ++i) async::spawn(pair.io.executor(), "one", send_request());
  REQUIRE(pair.io.until([&] { return ended == 25; }));
  CHECK(pair.io.until([&] { return pair.server->connections() == 20; }));  // The pool keeps 20 idle connections.
}

TEST_CASE("a request is retried once if its pooled connection was closed") {
  const std::string ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
  Io io;
  ScriptedServer server(io, {{ok}, {ok, ok}, {ok}});
  auto client = Client::create(io.executor(), TlsOptions{}).value();
  const auto get = [&] { return io.run(client->get(server.origin(), "/", GetOptions{})); };
  REQUIRE(get().has_value());
  REQUIRE(io.until([&] { return server.open_connections() == 0; }));
  REQUIRE(get().has_value());  // The server has closed the pooled connection.
  CHECK(server.connections() == 2);
  REQUIRE(get().has_value());
  CHECK(server.connections() == 2);

  // If the retry's connection also closes, the client must not try a third time.
  REQUIRE(get().has_value());
  CHECK(server.connections() == 3);
  REQUIRE(io.until([&] { return server.open_connections() == 0; }));
  const auto got = get();
  REQUIRE(got.has_error());
  CHECK(got.error().code() == Errc::kNetwork);
  CHECK(server.connections() == 4);
}

TEST_CASE("a connection with extra bytes after the response is not reused") {
  const std::string extra =
      "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nokHTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nevil";
  const std::string ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
  Io io;
  ScriptedServer server(io, {{extra, ok}, {ok}});
  auto client = Client::create(io.executor(), TlsOptions{}).value();
  CHECK(io.run(client->get(server.origin(), "/", GetOptions{})).value().body == "ok");
  CHECK(io.run(client->get(server.origin(), "/", GetOptions{})).value().body == "ok");
  CHECK(server.connections() == 2);
}

TEST_CASE("the request line and headers are serialized") {
  Io io;
  ScriptedServer server(io, {{"HTTP/1.1 204 No Content\r\n\r\n"}});
  auto client = Client::create(io.executor(), TlsOptions{}).value();
  REQUIRE(io.run(client->get(server.origin(), "/a?b", GetOptions{})).has_value());
  CHECK(server.last_request() == "GET /a?b HTTP/1.1\r\nHost: " + server.origin().authority() +
                                     "\r\nUser-Agent: tidemark\r\nAccept: */*\r\nAccept-Encoding: identity\r\n\r\n");
}

TEST_CASE("credentials that do not fit in a header are a configuration error") {
  Io io;
  ScriptedServer server(io, {{"HTTP/1.1 204 No Content\r\n\r\n"}});
  auto client = Client::create(io.executor(), TlsOptions{}).value();
  GetOptions options;
  options.authorization = "Bearer " + std::string(70'000, 'x');
  const auto got = io.run(client->get(server.origin(), "/", options));
  REQUIRE_FALSE(got.has_value());
  CHECK(got.error().code() == Errc::kConfig);
  CHECK(server.connections() == 0);
}

TEST_CASE("host names are resolved") {
  Pair pair;
  const auto got =
      pair.io.run(pair.client->get({/*tls_in=*/false, "localhost", pair.server->port()}, "/", GetOptions{}));
  CHECK(got.has_value());
}

}  // namespace client_test
