// Tests which step comes first if several causes hold much of a filling disk.
#include "advice/advice.h"
#include "unit/detector/forecast/test_cluster.h"

namespace forecast_test {

// Two topics grow, so that no single step ends the risk.
TEST_CASE("retention that causes growth comes before a larger one that has reached its limit") {
  TestCluster cluster;
  cluster.usage = 0.92;
  cluster.topics = {{.name = "steady", .gb_per_day = 5, .stored_days = 14, .set_policies = retention({.days = 14})},
                    {.name = "fast", .gb_per_day = 1, .stored_days = 10, .set_policies = unlimited_retention()},
                    {.name = "slow", .gb_per_day = 0.7, .stored_days = 10, .set_policies = unlimited_retention()}};
  for (TestTopic& topic : cluster.topics) topic.backlog_days.reset();
  const Evaluated evaluation = cluster.scan();
  const advice::Advice result = advice::advise({cluster.snapshot, evaluation});
  REQUIRE(result.actions.size() >= 2);
  CHECK(result.actions[0].object == "acme/fast");
  CHECK(result.actions[1].object == "acme/slow");
}

}  // namespace forecast_test
