#include "unit/builders/cluster_builder.h"

namespace stale_topic_metadata_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::ListCheckResult;
using model::ListFault;

namespace {

std::shared_ptr<const ListCheckResult> comparison(TimeMs at, ListFault fault, std::vector<std::string> names) {
  auto result = std::make_shared<ListCheckResult>();
  result->at_ms = at;
  result->topics_with(fault) = std::move(names);
  return result;
}

std::vector<model::Finding> evaluate(std::shared_ptr<const ListCheckResult> before,
                                     std::shared_ptr<const ListCheckResult> now, bool deleted = false) {
  ClusterBuilder cluster;
  cluster.ns.latest_list_check = std::move(now);
  cluster.ns.previous_list_check = std::move(before);
  cluster.ns.deleted = deleted;
  return findings_of(cluster.poll(kStart), "stale_topic_metadata");
}

}  // namespace

TEST_CASE("stale_topic_metadata reports the topics that are inconsistent in two successive list checks") {
  struct Row {
    ListFault fault;
    const char* cause;
    const char* summary;
  };
  const std::vector<Row> rows{
      {ListFault::kNoPartitions, "no_partitions", "2 partitioned topics have no partitions (never used, or lost)."},
      {ListFault::kMissingPartition, "missing_partition", "2 partitions are missing from the topic list."},
      {ListFault::kNoPartitionedTopic, "no_partitioned_topic",
       "2 partitions have no partitioned topic metadata and cannot be discovered by clients."},
      {ListFault::kExcessPartition, "excess_partition",
       "2 partitions are beyond the partition count and cannot be discovered by clients."},
      {ListFault::kNoMetadata, "no_metadata", "2 listed topics have no stored metadata."},
      {ListFault::kNotListed, "not_listed",
       "2 loaded topics are missing from the topic list and will not be found after an unload."},
  };
  for (const auto& row : rows) {
    INFO(row.cause);
    const auto found = evaluate(comparison(kStart - 10 * kMinute, row.fault, {"a", "b", "c"}),
                                comparison(kStart, row.fault, {"b", "c", "d"}));
    REQUIRE(found.size() == 1);
    CHECK(found[0].level == model::Level::kNamespace);
    CHECK(found[0].severity == model::Severity::kInfo);
    CHECK(found[0].subject == "acme/shop");
    CHECK(found[0].since_ms == kStart - 10 * kMinute);
    CHECK(found[0].summary == row.summary);
    CHECK(detail_of<std::string_view>(found[0], "cause") == row.cause);
    CHECK(detail_of<std::int64_t>(found[0], "topics") == 2);
    CHECK(detail_of<std::string>(found[0], "names") == "b, c");
  }
}

TEST_CASE("stale_topic_metadata fires only if two list checks find the same fault for the same topic") {
  const auto fault = ListFault::kMissingPartition;
  const auto now = comparison(kStart, fault, {"a"});
  CHECK(evaluate(nullptr, now).empty());
  CHECK(evaluate(now, nullptr).empty());
  CHECK(evaluate(comparison(kStart - kHour, fault, {"b"}), now).empty());
  CHECK(evaluate(comparison(kStart - kHour, ListFault::kNoPartitions, {"a"}), now).empty());
  CHECK(evaluate(comparison(kStart - kHour, fault, {"a"}), now, /*deleted=*/true)
            .empty());  // the namespace is being deleted
  CHECK(evaluate(comparison(kStart - kHour, fault, {"a"}), now).size() == 1);
}

TEST_CASE("stale_topic_metadata lists at most ten topic names") {
  std::vector<std::string> names;
  for (int i = 10; i < 40; ++i) names.push_back("t" + std::to_string(i));
  const auto fault = ListFault::kNotListed;
  const auto many = evaluate(comparison(kStart - kHour, fault, names), comparison(kStart, fault, names));
  REQUIRE(many.size() == 1);
  CHECK(detail_of<std::int64_t>(many[0], "topics") == 30);
  CHECK(detail_of<std::string>(many[0], "names") == "t10, t11, t12, t13, t14, t15, t16, t17, t18, t19");
  const auto item = evaluate(comparison(kStart - kHour, fault, {"x"}), comparison(kStart, fault, {"x"}));
  REQUIRE(item.size() == 1);
  CHECK(item[0].summary == "1 loaded topic is missing from the topic list and will not be found after an unload.");
}

}  // namespace stale_topic_metadata_test
