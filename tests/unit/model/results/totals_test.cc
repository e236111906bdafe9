#include <fmt/format.h>

#include <cstdint>

#include "model/results/builder.h"
#include "model/snapshot.h"
#include "support/catch.h"

namespace totals_test {

using namespace tidemark;

TEST_CASE("the cluster totals are the exact sums of many similar topics") {
  constexpr std::int64_t kTopics = 75;  // Most of them are too small for the list of the largest topics.
  results::Evaluation evaluation;
  results::Builder builder(evaluation, kTopics);
  std::int64_t all_bytes = 0;
  for (std::int64_t i = 0; i < kTopics; ++i) {
    const auto name = fmt::format("persistent://t/n/topic{:02}", i);
    const auto bytes = 1000 - i;
    results::Topic topic;
    topic.name = name;
    topic.owners.acknowledged = topic.owners.backlog = "team";
    auto& totals = topic.totals.topics;
    totals.topics = 1;
    totals.consumers = i % 3;  // 1 on average
    totals.published_bytes_per_second = 10;
    totals.stored[model::Cause::kRetention] = bytes;
    totals.extra_copies_bytes = 2 * bytes;
    builder.add(topic, model::TopicView{});
    all_bytes += bytes;
  }
  std::move(builder).finish(model::Snapshot{});

  const auto& sum = evaluation.totals().topics;
  CHECK(sum.topics == kTopics);
  CHECK(sum.consumers == kTopics);
  CHECK(sum.published_bytes_per_second == 10.0 * kTopics);
  CHECK(sum.stored[model::Cause::kRetention] == all_bytes);
  CHECK(sum.disk_bytes() == 3 * all_bytes);
  CHECK(evaluation.storage.owners.at(0).stored.total() == all_bytes);
}

}  // namespace totals_test
