#include "detect/rules/policy/expiration.h"

#include "support/catch.h"

namespace expiration_test {

using namespace tidemark;
using detect::Absence;
using detect::Expiry;

namespace {

constexpr Duration kDay{86'400'000};

}  // namespace

TEST_CASE("under_expiration compares the current and longest absence with the limit") {
  struct Row {
    Absence absence;
    Expiry expiry;
  };
  const std::vector<Row> rows{
      {{std::nullopt, std::nullopt}, Expiry{}},        {{7 * kDay, std::nullopt}, Expiry{}},
      {{8 * kDay, std::nullopt}, Expiry{false, true}}, {{std::nullopt, 7 * kDay}, Expiry{}},
      {{std::nullopt, 8 * kDay}, Expiry{true, false}}, {{8 * kDay, 8 * kDay}, Expiry{true, true}},
      {{8 * kDay, 2 * kDay}, Expiry{false, true}},
  };
  for (const auto& row : rows) {
    CHECK(detect::under_expiration(row.absence, 7 * kDay) == row.expiry);
  }
}

TEST_CASE("may_expire_before_return allows 1.5 times the longest pause") {
  CHECK(detect::may_expire_before_return({2 * kDay, 8 * kDay}, 7 * kDay));
  CHECK(detect::may_expire_before_return({2 * kDay, 5 * kDay}, 7 * kDay));
  CHECK_FALSE(detect::may_expire_before_return({2 * kDay, 4 * kDay}, 7 * kDay));
  CHECK_FALSE(detect::may_expire_before_return({9 * kDay, 5 * kDay}, 7 * kDay));  // already overdue
  CHECK_FALSE(detect::may_expire_before_return({std::nullopt, 8 * kDay}, 7 * kDay));
  CHECK_FALSE(detect::may_expire_before_return({2 * kDay, std::nullopt}, 7 * kDay));
}

}  // namespace expiration_test
