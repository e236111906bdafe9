// Conditions of RowReuse that the simulated cluster does not produce.
#include "detect/row_reuse.h"

#include "support/catch.h"

namespace row_reuse_test {

using namespace tidemark;

TEST_CASE("traffic is updated without evaluation only if the broker stats determine the totals") {
  model::Snapshot snapshot;
  snapshot.at_ms = 1'790'000'040'000;
  const auto view = std::make_shared<model::TopicView>();
  auto& topic = *view;
  results::Topic result;
  result.view = view;
  topic.total_bytes = 1000;
  topic.backlog_bytes = 0;
  auto& cursor = topic.cursors.emplace_back();
  cursor.load.rate_out = 5;
  cursor.backlog_at_ms = snapshot.at_ms;
  auto& acknowledged = result.totals.topics.stored[results::StorageCause::kOpenLedger];
  acknowledged = 1000;
  const detect::RowReuse reuse(snapshot, {}, {});
  REQUIRE(reuse.broker_stats_determine_totals(result));

  SECTION("some ledgers are offloaded") { acknowledged = 400; }
  SECTION("the topic is a shadow topic") { acknowledged = 0; }
  SECTION("the topic is empty") { topic.total_bytes = acknowledged = 0; }
  SECTION("the backlog size is unknown") { topic.backlog_bytes.reset(); }
  SECTION("a cursor has a rate from older topic stats") { cursor.backlog_at_ms -= 60'000; }
  CHECK_FALSE(reuse.broker_stats_determine_totals(result));
}

}  // namespace row_reuse_test
