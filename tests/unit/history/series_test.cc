#include "history/series/series.h"

#include <random>

#include "history/state/converter.h"
#include "history/state/state.pb.h"
#include "support/catch.h"
#include "unit/builders/times.h"

namespace series_test {

using namespace tidemark;
using namespace tidemark::testing;
using history::Series;

namespace {

constexpr Duration kWindow{Series::kSlots * kHour};  // each slot is one hour
constexpr TimeMs kFullHour = kStart / kHour * kHour;

}  // namespace

// 45 minutes at 10 and 15 minutes at 50 have a mean of 20.
TEST_CASE("Series merges the samples of one time slot into their time-weighted mean") {
  Series series;
  series.add(kFullHour, /*value=*/10, kWindow);
  series.add(kFullHour + 45 * kMinute, /*value=*/50, kWindow);
  for (int i = 1; i < 15; ++i) series.add(kFullHour + (45 + i) * kMinute, /*value=*/50, kWindow);
  series.add(kFullHour + kHour, /*value=*/70, kWindow);
  const auto points = series.points();
  REQUIRE(points.size() == 1);
  CHECK(points[0] == history::Point{.at = kFullHour + 30 * kMinute, .value = 20});
}

TEST_CASE("slots without samples produce no points") {
  Series series;
  series.add(kFullHour, /*value=*/10, kWindow);
  series.add(kFullHour + 10 * kHour, /*value=*/30, kWindow);
  series.add(kFullHour + 11 * kHour, /*value=*/30, kWindow);
  const auto points = series.points();
  REQUIRE(points.size() == 2);
  CHECK(points[0] == history::Point{.at = kFullHour + 30 * kMinute, .value = 10});
  CHECK(points[1] == history::Point{.at = kFullHour + 10 * kHour + 30 * kMinute, .value = 30});
}

TEST_CASE("out-of-order samples are ignored") {
  Series series;
  series.add(kFullHour + kHour, /*value=*/10, kWindow);
  auto same = series;
  same.add(kFullHour + kHour, /*value=*/99, kWindow);
  same.add(kFullHour, /*value=*/99, kWindow);
  CHECK(same == series);
}

TEST_CASE("a series has bounded size and compresses constant values") {
  Series flat;
  Series moving;
  for (TimeMs at = kFullHour; at <= kFullHour + 10 * kWindow.count(); at += kMinute) {
    flat.add(at, /*value=*/7, kWindow);
    moving.add(at, (at - kFullHour) / kMinute, kWindow);
  }
  CHECK(flat.bytes() <= 64);
  CHECK(moving.bytes() <= 256 * 24);
  const auto now = kFullHour + 10 * kWindow.count();
  for (const auto* series : {&flat, &moving}) {
    const auto points = series->points();
    CHECK(points.size() == Series::kSlots);
    CHECK(points.front().at >= now - kWindow.count());
    CHECK(points.back().at > now - kHour);
    for (std::size_t i = 1; i < points.size(); ++i) CHECK(points[i].at - points[i - 1].at == kHour);
  }
  CHECK(flat.points().front().value == 7);
  CHECK(moving.points().back().value - moving.points().front().value == (Series::kSlots - 1) * 60);
}

TEST_CASE("a series survives a packing round trip") {
  std::mt19937_64 rng(3);
  Series series;
  TimeMs at = kFullHour;
  for (int i = 0; i < 4000; ++i) {
    at += static_cast<TimeMs>(rng() % (rng() % 50 == 0 ? 9 * kHour : 3 * kMinute));
    const auto value = static_cast<std::int64_t>(rng() % (rng() % 2 == 0 ? 3 : 100000)) - 10;
    series.add(at, value, kWindow);
    if (i % 40 != 0) continue;
    state::Series message;
    history::to_message(series, message);
    CHECK(message.ByteSizeLong() < 4000);
    const std::optional<Series> read = history::from_message(message);
    REQUIRE(read == series);
    series = *read;
  }
}

TEST_CASE("corrupt bytes decode to an empty or bounded series") {
  std::mt19937_64 rng(5);
  Series series;
  for (int i = 0; i < 300; ++i) series.add(kFullHour + i * 20 * kMinute, i % 7, kWindow);
  state::Series message;
  history::to_message(series, message);
  const std::string whole = message.SerializeAsString();
  for (int i = 0; i < 3000; ++i) {
    auto bytes = whole;
    if (i % 2 == 0) bytes.resize(rng() % bytes.size());
    for (std::size_t n = rng() % 4; n > 0 && !bytes.empty(); --n) {
      bytes[rng() % bytes.size()] = static_cast<char>(rng());
    }
    if (!message.ParseFromString(bytes)) continue;
    Series read = history::from_message(message).value_or(Series{});
    CHECK(read.points().size() < 2000);
    read.add(kFullHour + 400 * kHour, /*value=*/1, kWindow);
  }
}

TEST_CASE("prepend adds older samples within the window and keeps the recorded ones") {
  constexpr std::int64_t kStep = 1000;
  constexpr Duration kLength{kStep * history::Series::kSlots};
  history::Series series;
  for (std::int64_t step = 500; step <= 510; ++step) series.add(step * kStep, /*value=*/7, kLength);
  const auto recorded = series.points();
  std::vector<history::Point> older;
  for (std::int64_t step = 1; step <= 520; ++step) older.push_back({.at = step * kStep, .value = step});

  series.prepend(older, kLength);
  const auto points = series.points();
  REQUIRE(points.size() == 192);
  CHECK(points.front() == history::Point{.at = 318500, .value = 318});
  CHECK(std::vector(points.end() - 10, points.end()) == recorded);
  CHECK(series.last_value() == 7);

  series.prepend(older, kLength);
  CHECK(series.points() == points);
}

}  // namespace series_test
