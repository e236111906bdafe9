#include "history/cursor/expiry.h"

#include "support/catch.h"
#include "unit/history/topics.h"

namespace expiry_test {

using namespace tidemark;
using namespace tidemark::testing;
using history::Expiry;

namespace {

constexpr Duration kCheck{5 * kMinute};

struct Sample {
  std::int64_t delayed, backlog, expired, sent;
  std::uint64_t epoch = 0;
};

void show(Expiry& expiry, TimeMs at, const Sample& sample, const char* type = "Shared") {
  OneCursor seen;
  seen.at(at, {101, 9});
  seen.topic.epoch = sample.epoch;
  seen.cursor.type = type;
  seen.cursor.delayed_entries = sample.delayed;
  seen.cursor.backlog_entries = sample.backlog;
  seen.cursor.expired_total = sample.expired;
  seen.cursor.messages_out = sample.sent;
  expiry.observe(seen.topic, seen.cursor, kCheck);
}

}  // namespace

TEST_CASE("delayed messages that expired before delivery are counted") {
  struct Row {
    const char* why;
    Sample before, then;
    std::int64_t lost;
  };
  const std::vector<Row> rows{
      {"all delayed messages expired", {40, 50, 7, 5}, {0, 10, 47, 5}, 40},
      {"some delayed messages expired", {40, 50, 7, 5}, {25, 35, 22, 5}, 15},
      {"delayed messages were sent", {40, 50, 7, 5}, {0, 10, 47, 45}, 0},
      {"delayed messages became due", {40, 50, 7, 5}, {0, 50, 7, 5}, 0},
      {"due messages expired", {40, 50, 7, 5}, {40, 40, 17, 5}, 0},
      {"due messages expired and some became due", {40, 50, 7, 5}, {35, 40, 17, 5}, 0},
      {"topic reloaded", {40, 50, 7, 5}, {0, 10, 47, 5, 1}, 0},
      {"counter reset", {40, 50, 7, 5}, {0, 10, 6, 5}, 0},
      {"only delayed messages in a growing backlog", {40, 40, 7, 5}, {60, 60, 17, 5}, 10},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    Expiry expiry;
    show(expiry, kStart, row.before);
    CHECK_FALSE(expiry.loss());
    show(expiry, kStart + kHour, row.then);
    REQUIRE(expiry.loss().has_value() == (row.lost > 0));
    if (!expiry.loss()) continue;
    CHECK(expiry.loss()->messages == row.lost);
    CHECK(expiry.loss()->at == kStart + kHour);
  }
}

TEST_CASE("the delayed count is ignored without a dispatcher") {
  Expiry expiry;
  show(expiry, kStart, {40, 50, 7, 5});
  show(expiry, kStart + kHour, {0, 10, 47, 5}, "None");
  CHECK_FALSE(expiry.loss());
  show(expiry, kStart + 2 * kHour, {0, 0, 57, 5});
  CHECK_FALSE(expiry.loss());
}

TEST_CASE("losses less than a day apart are added up") {
  Expiry expiry;
  show(expiry, kStart, {40, 40, 0, 0});
  show(expiry, kStart + kHour, {30, 30, 10, 0});
  show(expiry, kStart + 2 * kHour, {25, 25, 15, 0});
  CHECK(expiry.loss()->messages == 15);
  show(expiry, kStart + 3 * kDay, {20, 20, 20, 0});
  CHECK(expiry.loss()->messages == 5);
}

TEST_CASE("the last change of the expired counter is tracked") {
  Expiry expiry;
  show(expiry, kStart, {0, 50, 7, 5});
  CHECK(expiry.unchanged_since_ms() == kStart);
  show(expiry, kStart + kHour, {0, 50, 7, 5});
  CHECK(expiry.unchanged_since_ms() == kStart);
  CHECK(expiry.at_ms() == kStart + kHour);
  show(expiry, kStart + 2 * kHour, {0, 49, 8, 5});
  CHECK(expiry.unchanged_since_ms() == kStart + 2 * kHour);
  show(expiry, kStart + 3 * kHour, {0, 49, 8, 5, 1});
  CHECK(expiry.unchanged_since_ms() == kStart + 3 * kHour);
  show(expiry, kStart + kHour, {0, 49, 9, 5});  // an older response is ignored
  CHECK(expiry.expired() == 8);
}

TEST_CASE("the absence of expiry is remembered across topic reloads") {
  Expiry expiry;
  show(expiry, kStart, {0, 50, 7, 5});
  CHECK(expiry.nothing_expired_ms(kCheck) == 0);
  show(expiry, kStart + kHour, {0, 50, 7, 5});
  CHECK(expiry.nothing_expired_ms(kCheck) == kStart + kHour);
  show(expiry, kStart + 2 * kHour, {0, 50, 0, 0, 1});
  CHECK(expiry.nothing_expired_ms(kCheck) == kStart + kHour);
  show(expiry, kStart + 3 * kHour, {0, 50, 0, 0, 2});
  CHECK(expiry.nothing_expired_ms(kCheck) == kStart + kHour);
  show(expiry, kStart + 3 * kHour + kMinute, {0, 50, 0, 0, 2});
  CHECK(expiry.nothing_expired_ms(kCheck) == kStart + kHour);  // less than one check interval since the reload
  show(expiry, kStart + 4 * kHour, {0, 50, 0, 0, 2});
  CHECK(expiry.nothing_expired_ms(kCheck) == kStart + 4 * kHour);
  show(expiry, kStart + 5 * kHour, {0, 40, 10, 0, 2});
  CHECK(expiry.nothing_expired_ms(kCheck) == 0);
  show(expiry, kStart + 6 * kHour, {0, 40, 1, 0, 3});
  CHECK(expiry.nothing_expired_ms(kCheck) == 0);  // a message expired after the reload
}

}  // namespace expiry_test
