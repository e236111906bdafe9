// These tests resolve only "localhost", so they need no DNS server.

#include "http/client/resolver.h"

#include "http/spawn.h"
#include "support/catch.h"
#include "unit/http/io_run.h"

namespace resolver_test {

using namespace tidemark;
using namespace tidemark::http;
using namespace tidemark::test;

namespace {

std::chrono::steady_clock::time_point in(Duration length) { return std::chrono::steady_clock::now() + length; }

}  // namespace

TEST_CASE("IP addresses need no DNS lookup") {
  Io io;
  Resolver resolver(io.executor());
  CHECK(io.run(resolver.find("10.1.2.3", in(Duration{0}))).value() == Addresses{"10.1.2.3"});
  CHECK(io.run(resolver.find("2001:db8::1", in(Duration{0}))).value() == Addresses{"2001:db8::1"});
}

TEST_CASE("concurrent callers share a lookup but have separate deadlines") {
  Io io;
  Resolver resolver(io.executor());
  int resolved = 0;
  int late = 0;
  const auto wait = [&](Duration limit) -> boost::asio::awaitable<void> {
    const auto got = co_await resolver.find("localhost", in(limit));
    if (got.has_value()) ++resolved;
    if (got.has_error() && got.error().code() == Errc::kTimeout) ++late;
  };
  for (const int limit : {20'000, 0, 20'000, 0}) async::spawn(io.executor(), "wait", wait(Duration{limit}));
  REQUIRE(io.until([&] { return resolved + late == 4; }));
  CHECK(resolved >= 2);  // Callers with a zero timeout may also succeed.
}

TEST_CASE("close cancels pending lookups") {
  Io io;
  Resolver resolver(io.executor());
  Errc code = Errc::kNone;
  const auto wait = [&]() -> boost::asio::awaitable<void> {
    const auto got = co_await resolver.find("localhost", in(Duration{20'000}));
    code = got.has_error() ? got.error().code() : Errc::kIo;
  };
  async::spawn(io.executor(), "wait", wait());
  io.context().run_one();  // Starts the DNS lookup.
  resolver.close();
  REQUIRE(io.until([&] { return code != Errc::kNone; }));
  CHECK(code == Errc::kCancelled);
  CHECK(io.run(resolver.find("localhost", in(Duration{20'000}))).error().code() == Errc::kCancelled);
}

}  // namespace resolver_test
