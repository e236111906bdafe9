#include "history/series/time_series_store.h"

#include "history/history.h"
#include "support/catch.h"
#include "unit/history/topics.h"

namespace time_series_store_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("time series are stored by name and expire") {
  history::HistoryOptions tuning;
  tuning.max_series = 100;
  history::History history(tuning);
  auto& figures = history.series();
  const Duration window{kDay};
  CHECK(figures.find("a") == nullptr);
  REQUIRE(figures.add("a", kStart, 1, window));
  REQUIRE(figures.add("a", kStart + kHour, 1, window));
  REQUIRE(figures.add("b", kStart + kDay, 5, window));
  REQUIRE(figures.find("a") != nullptr);
  CHECK(figures.find("a")->points().size() == 1);
  const auto before = figures.bytes();
  CHECK(before > 0);
  history.evict_expired(kStart + kHour + 30 * kDay + 1);
  CHECK(figures.find("a") == nullptr);
  CHECK(figures.find("b") != nullptr);
  CHECK(figures.bytes() < before);
}

TEST_CASE("a full store rejects low-priority series first and evicts stale ones") {
  const Duration window{kDay};
  history::TimeSeriesStore figures(100);
  const auto add = [&](const std::string& name, TimeMs at) { return figures.add(name, at, 1, window); };
  const auto add_topic = [&](std::size_t i, TimeMs at) {
    return figures.add("topic " + std::to_string(i), at, 1, window, history::TimeSeriesStore::Priority::kLow);
  };
  for (std::size_t i = 0; i < 90; ++i) REQUIRE(add_topic(i, kStart + static_cast<TimeMs>(i)));
  CHECK_FALSE(add_topic(90, kStart));
  for (std::size_t i = 0; i < 10; ++i) REQUIRE(add("disk " + std::to_string(i), kStart + kDay));
  CHECK_FALSE(add("one more", kStart + kDay));
  CHECK(figures.release_rejected_count() == 2);
  CHECK(figures.release_rejected_count() == 0);
  CHECK(add("disk 3", kStart + 2 * kDay));

  // One stale series is evicted for each rejected series.
  figures.evict_expired(kStart + 2 * kDay, 30 * window);
  CHECK(figures.size() == 100);
  for (std::size_t i = 0; i < 3; ++i) CHECK_FALSE(add("new " + std::to_string(i), kStart + 2 * kDay));
  figures.evict_expired(kStart + 2 * kDay, 30 * window);
  CHECK(figures.size() == 97);
  CHECK(figures.find("topic 2") == nullptr);
  CHECK(figures.find("topic 3") != nullptr);
  for (std::size_t i = 0; i < 3; ++i) CHECK(add("new " + std::to_string(i), kStart + 2 * kDay));
}

TEST_CASE("a time series store survives a packing round trip") {
  history::TimeSeriesStore figures(10);
  for (int i = 0; i < 500; ++i) {
    figures.add("disk", kStart + i * kMinute, i, Duration{kDay});
    figures.add("count", kStart + i * kMinute, 3, Duration{kDay});
  }
  history::TimeSeriesStore read(10);
  figures.each([&](std::string_view name, const history::Series& series) {
    std::string bytes;
    series.pack(bytes);
    history::Series back;
    REQUIRE(back.unpack(bytes));
    read.put(name, back);
  });
  CHECK(read == figures);
}

}  // namespace time_series_store_test
