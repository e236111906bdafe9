#include "pulsar/retention/pins.h"
#include "pulsar/retention/reclaim.h"
#include "support/catch.h"
#include "unit/pulsar/retention/reclaimable.h"

namespace documented_example_test {

using namespace tidemark;

TEST_CASE("pinned and reclaimable bytes match the example in docs/detection.md") {
  constexpr std::int64_t kMiB = 1 << 20;
  const model::Ledgers ledgers{{{.id = 101, .entries = 100, .bytes = 100 * kMiB},
                                {.id = 102, .entries = 100, .bytes = 100 * kMiB},
                                {.id = 103, .entries = 100, .bytes = 100 * kMiB},
                                {.id = 104, .entries = 50, .bytes = 50 * kMiB}}};
  retention::Topic topic;
  topic.ledgers = &ledgers;
  topic.durable = {{101, 19}, {102, 49}, {104, 9}};
  topic.retention = model::Retention{.minutes = 0, .megabytes = 0};

  CHECK(retention::measure_pinned(ledgers, topic.durable[0]).bytes == 330 * kMiB);
  CHECK(retention::measure_pinned(ledgers, topic.durable[1]).bytes == 200 * kMiB);
  CHECK(retention::measure_pinned(ledgers, topic.durable[2]).bytes == 40 * kMiB);
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{0}) == 100 * kMiB);
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{1}) == 0);
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{2}) == 0);
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{0, 1}) == 300 * kMiB);

  topic.retention = model::Retention{.minutes = -1, .megabytes = 200};
  CHECK(testing::bytes_freed_by_removing(topic, /*removed=*/{0, 1}) == 100 * kMiB);
}

}  // namespace documented_example_test
