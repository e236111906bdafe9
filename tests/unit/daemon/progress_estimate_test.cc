#include "daemon/cli/progress_estimate.h"

#include <chrono>
#include <string>

#include "support/catch.h"

namespace progress_estimate_test {

using namespace std::chrono_literals;
using tidemark::daemon::ProgressEstimate;

TEST_CASE("the remaining time is that of the slowest parallel queue") {
  ProgressEstimate estimate;
  CHECK_FALSE(estimate.fraction());
  for (int broker = 0; broker < 12; ++broker) {
    estimate.update(std::to_string(broker), /*completed=*/0, /*remaining=*/100, 0s);
    estimate.update(std::to_string(broker), /*completed=*/25, /*remaining=*/75, 5s);
  }
  CHECK(estimate.fraction() == 0.25);
  CHECK(estimate.time_left(5s) == 15s);
  estimate.update("metadata", /*completed=*/0, /*remaining=*/1200, 0s);
  CHECK_FALSE(estimate.time_left(5s));
  estimate.update("metadata", /*completed=*/200, /*remaining=*/1000, 5s);
  CHECK(estimate.time_left(5s) == 25s);
}

TEST_CASE("the estimate of the time left grows when work slows down") {
  ProgressEstimate estimate;
  estimate.update("broker", /*completed=*/0, /*remaining=*/1110, 0s);
  estimate.update("broker", /*completed=*/1000, /*remaining=*/110, 10s);
  estimate.update("broker", /*completed=*/10, /*remaining=*/100, 20s);
  CHECK(estimate.time_left(20s) == 100s);
  CHECK(estimate.time_left(30s) == 200s);
}

TEST_CASE("the estimate of the time left ignores periods in which no work was queued") {
  ProgressEstimate estimate;
  estimate.update("broker", /*completed=*/0, /*remaining=*/0, 0s);
  estimate.update("broker", /*completed=*/0, /*remaining=*/30, 60s);
  estimate.update("broker", /*completed=*/10, /*remaining=*/20, 61s);
  CHECK(estimate.time_left(61s) == 2s);
}

}  // namespace progress_estimate_test
