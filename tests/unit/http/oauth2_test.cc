#include "http/client/oauth2.h"

#include "base/text/base64.h"
#include "http/server/server.h"
#include "support/catch.h"
#include "unit/http/io_run.h"

namespace oauth2_test {

using namespace tidemark;
using namespace tidemark::http;

// An issuer that numbers its tokens, and a client whose clock the test sets.
struct Flow final : tidemark::Clock {
  Flow() {
    server = Server::listen(io.executor(), "127.0.0.1", /*port=*/0, [this](const auto& request) {
               return respond(request);
             }).value();
    OAuth2Options options;
    options.key = R"({"client_id":"a","client_secret":"b"})";
    options.issuer_url = url();
    client.emplace(options, *this);
  }

  TimeMs now() const override { return seconds * 1000; }
  std::string url() const { return "http://127.0.0.1:" + std::to_string(server->port()); }

  ServerResponse respond(const ServerRequest& request) {
    ServerResponse response;
    auto body = R"({"token_endpoint":")" + url() + R"(/token"})";
    if (request.method == "POST") {
      response.status = status;
      body = R"({"access_token":")" + prefix + std::to_string(++requests) + R"(","expires_in":)" + expires_in + "}";
    }
    response.body = std::make_shared<const std::string>(body);
    return response;
  }

  std::string token_at(TimeMs second) {
    seconds = second;
    const auto token = io.run(client->token());
    return token ? token->substr(prefix.size()) : name_of(token.error().code());
  }

  test::Io io;
  std::unique_ptr<Server> server;
  std::optional<OAuth2Client> client;
  TimeMs seconds = 0;
  int status = 200;
  int requests = 0;
  std::string prefix;
  std::string expires_in = "100";
};

boost::asio::awaitable<void> collect_token(Flow* flow, std::string* tokens) {
  const auto token = co_await flow->client->token();
  *tokens += token ? *token : "-";
}

TEST_CASE("an OAuth2 token is renewed after half of its lifetime") {
  Flow flow;
  SECTION("expires_in is a number") { flow.expires_in = "100"; }
  SECTION("expires_in is a string") { flow.expires_in = "\"100\""; }
  SECTION("only the token has an expiry") {
    flow.expires_in = "null";
    flow.prefix = "header." + formats::encode_base64(R"({"exp":100})") + ".";
  }
  CHECK(flow.token_at(/*second=*/0) == "1");
  CHECK(flow.token_at(/*second=*/49) == "1");
  CHECK(flow.token_at(/*second=*/50) == "2");
}

TEST_CASE("an issuer outage causes errors only after the token expires") {
  Flow flow;
  CHECK(flow.token_at(/*second=*/0) == "1");
  flow.status = 503;
  CHECK(flow.token_at(/*second=*/50) == "1");
  CHECK(flow.token_at(/*second=*/60) == "1");
  CHECK(flow.token_at(/*second=*/99) == "1");
  CHECK(flow.token_at(/*second=*/100) == name_of(Errc::kNetwork));
  CHECK(flow.requests == 3);
  flow.status = 200;
  CHECK(flow.token_at(/*second=*/104) == "4");
}

TEST_CASE("a rejected OAuth2 token is renewed early, but only once it is 30 seconds old") {
  Flow flow;
  CHECK(flow.token_at(/*second=*/0) == "1");
  flow.client->invalidate();
  CHECK(flow.token_at(/*second=*/29) == "1");
  CHECK(flow.token_at(/*second=*/30) == "2");
}

TEST_CASE("concurrent callers share one token request and are cancelled together") {
  for (const bool cancel : {false, true}) {
    Flow flow;
    std::string tokens;
    for (int i = 0; i < 3; ++i) async::spawn(flow.io.executor(), "caller", collect_token(&flow, &tokens));
    REQUIRE(flow.io.until([&] { return flow.server->connections() > 0; }));
    if (cancel) flow.client->close();
    REQUIRE(flow.io.until([&] { return tokens.size() == 3; }));
    CHECK(tokens == (cancel ? "---" : "111"));
  }
}

}  // namespace oauth2_test
