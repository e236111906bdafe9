#include "cleanup/scheduler.h"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <stdexcept>
#include <string>
#include <vector>

#include "http/spawn.h"
#include "support/catch.h"

namespace scheduler_test {

using tidemark::Duration;
using tidemark::Errc;
using tidemark::Error;
using tidemark::Result;
using tidemark::cleanup::Scheduler;

namespace {

struct Loop {
  void wait_for_io() { scheduler.run(tidemark::async::sleep_for(Duration{0})); }

  boost::asio::io_context io;
  Scheduler scheduler{io};
};

}  // namespace

TEST_CASE("nested tasks overlap up to their widths") {
  constexpr std::size_t kAtOnce = std::size_t{3} * 2;
  Loop loop;
  std::size_t started = 0;
  std::size_t running = 0;
  std::size_t most = 0;
  loop.scheduler.for_each(/*count=*/5, /*width=*/3, [&](std::size_t /*outer*/) {
    loop.scheduler.for_each(/*count=*/4, /*width=*/2, [&](std::size_t /*inner*/) {
      ++started;
      most = std::max(most, ++running);
      loop.scheduler.wait_until([&] { return started >= kAtOnce; });
      loop.wait_for_io();
      --running;
    });
  });
  CHECK(started == 20);
  CHECK(most == kAtOnce);
}

TEST_CASE("a section admits one task at a time") {
  Loop loop;
  bool is_entered = false;
  std::string events;
  loop.scheduler.for_each(/*count=*/3, /*width=*/3, [&](std::size_t /*index*/) {
    const Scheduler::Section section(loop.scheduler, is_entered);
    events += '(';
    loop.wait_for_io();
    events += ')';
  });
  CHECK(events == "()()()");
}

TEST_CASE("after a failure, no task starts, and the running ones end") {
  Loop loop;
  bool has_failed = false;
  std::vector<std::size_t> ended;
  const auto fail_second_first = [&](std::size_t index) {
    if (index == 0) loop.scheduler.wait_until([&] { return has_failed; });
    has_failed = true;
    ended.push_back(index);
  };
  SECTION("the error of the first task is returned") {
    const Result<void> result =
        loop.scheduler.try_each(/*count=*/4, /*width=*/2, [&](std::size_t index) -> Result<void> {
          fail_second_first(index);
          return Error{Errc::kIo, std::to_string(index)};
        });
    CHECK(result.error().text() == "0");
  }
  SECTION("an exception reaches the caller") {
    const auto task = [&](std::size_t index) {
      fail_second_first(index);
      if (index == 1) throw std::runtime_error("failed");
    };
    CHECK_THROWS_AS(loop.scheduler.for_each(/*count=*/4, /*width=*/2, task), std::runtime_error);
  }
  CHECK(ended == std::vector<std::size_t>{1, 0});
}

}  // namespace scheduler_test
