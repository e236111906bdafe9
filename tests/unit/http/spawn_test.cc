#include "http/spawn.h"

#include <stdexcept>

#include "base/log.h"
#include "support/catch.h"
#include "unit/http/io_run.h"

namespace spawn_test {

using namespace tidemark;
using namespace tidemark::async;
using namespace tidemark::test;
namespace asio = boost::asio;

namespace {

asio::awaitable<void> throws() {
  throw std::runtime_error("a bug");
  co_return;
}

asio::awaitable<void> sleep_then_count(Duration length, int& ended) {
  co_await sleep_for(length);
  ++ended;
}

}  // namespace

TEST_CASE("join rethrows a task's exception after all tasks have ended") {
  log::set_level(log::Level::kOff);
  Io io;
  int ended = 0;
  spawn(io.executor(), "throws", throws());
  Tasks tasks(io.executor());
  tasks.spawn("throws", throws());
  tasks.spawn("sleeps", sleep_then_count(Duration{10}, ended));
  CHECK_THROWS_WITH(io.run(tasks.join()), "a bug");
  CHECK(ended == 1);
  log::set_level(log::Level::kInfo);
}

TEST_CASE("Tasks::wait_for_all() waits until all spawned tasks have ended") {
  Io io;
  Tasks tasks(io.executor());
  CHECK(io.run(tasks.wait_for_all(Duration{0})));
  int ended = 0;
  for (int i = 0; i < 3; ++i) tasks.spawn("naps", sleep_then_count(Duration{5 * i}, ended));
  CHECK(tasks.running() == 3);
  CHECK(io.run(tasks.wait_for_all(Duration{20'000})));
  CHECK(ended == 3);
  CHECK(tasks.running() == 0);
}

TEST_CASE("Tasks::wait_for_all() returns false if a task is still running at the deadline") {
  Io io;
  Tasks tasks(io.executor());
  int ended = 0;
  tasks.spawn("naps", sleep_then_count(Duration{60'000}, ended));
  CHECK_FALSE(io.run(tasks.wait_for_all(Duration{20})));
  CHECK(tasks.running() == 1);
}

TEST_CASE("a spawned task runs to completion after its Tasks object is destroyed") {
  Io io;
  int ended = 0;
  {
    Tasks tasks(io.executor());
    tasks.spawn("naps", sleep_then_count(Duration{5}, ended));
  }
  CHECK(io.until([&] { return ended == 1; }));
}

TEST_CASE("sleeps end when the timers are closed") {
  Io io;
  auto timers = std::make_unique<Timers>(io.executor());
  CHECK(io.run(timers->sleep_for(Duration{1})));
  int woken = 0;
  const auto sleeper = [&]() -> asio::awaitable<void> {
    const bool full = co_await timers->sleep_for(Duration{60'000});
    if (!full) ++woken;
  };
  for (int i = 0; i < 3; ++i) spawn(io.executor(), "sleeper", sleeper());
  io.poll();
  CHECK(woken == 0);
  SECTION("closed") {
    timers->close();
    CHECK_FALSE(io.run(timers->sleep_for(Duration{60'000})));
  }
  SECTION("destroyed") { timers.reset(); }
  CHECK(io.until([&] { return woken == 3; }));
}

TEST_CASE("coroutines pass a gate in their order, and wait again if one of them closes it") {
  Io io;
  Gate gate;
  Gate::Closure closure = gate.close(io.executor());
  std::string passed;
  const auto pass_and_close = [&](char name) -> asio::awaitable<void> {
    co_await gate.wait_until_open();
    passed += name;
    closure = gate.close(io.executor());
  };
  for (const char name : {'a', 'b'}) spawn(io.executor(), "waiter", pass_and_close(name));
  io.poll();
  CHECK(passed.empty());
  for (const char* expected : {"a", "ab"}) {
    closure.reset();
    CHECK_FALSE(gate.is_closed());
    io.poll();
    CHECK(passed == expected);
  }
}

TEST_CASE("suspended coroutines are destroyed safely with the io_context") {
  auto io = std::make_unique<Io>();
  Tasks tasks(io->executor());
  Timers timers(io->executor());
  const auto sleeper = [&]() -> asio::awaitable<void> { co_await timers.sleep_for(Duration{60'000}); };
  const auto waiter = [&]() -> asio::awaitable<void> { co_await tasks.wait_for_all(Duration{60'000}); };
  tasks.spawn("sleeper", sleeper());
  spawn(io->executor(), "waiter", waiter());
  io->poll();
  io.reset();
}

}  // namespace spawn_test
