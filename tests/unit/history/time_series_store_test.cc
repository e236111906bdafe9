#include "history/series/time_series_store.h"

#include "history/history.h"
#include "support/catch.h"
#include "unit/builders/times.h"

namespace time_series_store_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("time series are stored by name and expire") {
  history::HistoryOptions options;
  options.max_series = 100;
  history::History history(options);
  auto& store = history.series();
  const Duration window{kDay};
  CHECK(store.find("a") == nullptr);
  REQUIRE(store.add("a", kStart, /*value=*/1, window));
  REQUIRE(store.add("a", kStart + kHour, /*value=*/1, window));
  REQUIRE(store.add("b", kStart + kDay, /*value=*/5, window));
  REQUIRE(store.find("a") != nullptr);
  CHECK(store.find("a")->points().size() == 1);
  const auto before = store.bytes();
  CHECK(before > 0);
  history.evict_expired(kStart + kHour + 30 * kDay + 1);
  CHECK(store.find("a") == nullptr);
  CHECK(store.find("b") != nullptr);
  CHECK(store.bytes() < before);
}

TEST_CASE("a full store rejects low-priority series first and evicts stale ones") {
  const Duration window{kDay};
  history::TimeSeriesStore store(/*capacity=*/100);
  const auto add = [&](const std::string& name, TimeMs at) { return store.add(name, at, /*value=*/1, window); };
  const auto add_topic = [&](std::size_t i, TimeMs at) {
    return store.add("topic " + std::to_string(i), at, /*value=*/1, window, history::TimeSeriesStore::Priority::kLow);
  };
  for (std::size_t i = 0; i < 90; ++i) REQUIRE(add_topic(i, kStart + static_cast<TimeMs>(i)));
  CHECK_FALSE(add_topic(90, kStart));
  for (std::size_t i = 0; i < 10; ++i) REQUIRE(add("disk " + std::to_string(i), kStart + kDay));
  CHECK_FALSE(add("one more", kStart + kDay));
  CHECK(store.take_rejected_count() == 2);
  CHECK(store.take_rejected_count() == 0);
  CHECK(add("disk 3", kStart + 2 * kDay));

  // One stale series is evicted for each rejected series.
  store.evict_expired(kStart + 2 * kDay, 30 * window);
  CHECK(store.size() == 100);
  for (std::size_t i = 0; i < 3; ++i) CHECK_FALSE(add("new " + std::to_string(i), kStart + 2 * kDay));
  store.evict_expired(kStart + 2 * kDay, 30 * window);
  CHECK(store.size() == 97);
  CHECK(store.find("topic 2") == nullptr);
  CHECK(store.find("topic 3") != nullptr);
  for (std::size_t i = 0; i < 3; ++i) CHECK(add("new " + std::to_string(i), kStart + 2 * kDay));
}

}  // namespace time_series_store_test
