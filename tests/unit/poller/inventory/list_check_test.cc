#include "poller/inventory/topics/list_check.h"

#include "support/catch.h"
#include "unit/poller/inventory/responses.h"

namespace list_check_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::ListFault;
using topics::TopicRecord;

namespace {

const std::string kNs = "acme/shop";

std::string full(const std::string& local) { return "persistent://acme/shop/" + local; }

struct Topic {
  std::string local;
  bool listed = true;
  bool loaded = false;
  bool unknown = false;
};

// Runs one comparison. `counts` maps each partitioned topic to its partition count, or to 0 if that is unknown.
auto faults(const std::vector<Topic>& topics, const std::map<std::string, int>& counts) {
  inventory::ListCheck check;
  check.ingest_topics(kNs, kStart);
  std::vector<std::string> partitioned;
  for (const auto& [local, count] : counts) partitioned.push_back(full(local));
  check.ingest_partitioned_topics(kNs, partitioned, kStart);
  for (const auto& [local, count] : counts) {
    if (count > 0) check.ingest_topic_partition_count(kNs, full(local), count, kStart);
  }
  std::vector<TopicRecord> entries(topics.size());
  std::vector<TopicRecord*> compared;
  for (const auto& topic : topics) {
    auto& entry = entries[compared.size()];
    entry.name = full(topic.local);
    entry.ns = std::string(model::namespace_of(entry.name));
    entry.listed_ms = topic.listed ? kStart : 0;
    entry.broker_stats.at_ms = topic.loaded ? kStart : 0;
    entry.mutable_rare().not_found_since_ms = topic.unknown ? kStart - kHour : 0;
    entry.mutable_rare().not_found_ms = topic.unknown ? kStart : 0;
    compared.push_back(&entry);
  }
  check.compare(kNs, compared, kStart, kStart);
  std::map<std::string, model::NamespaceView> views{{kNs, {}}};
  check.add_results(views);
  auto found = views.at(kNs).latest_list_check->names;
  for (auto& list : found) {
    for (auto& name : list) name = name.substr(full("").size());
  }
  return found;
}

}  // namespace

TEST_CASE("a late partition count triggers another list check only if it differs from the listed partitions") {
  const int count = GENERATE(1, 2);
  inventory::ListCheck check;
  check.ingest_topics(kNs, kStart);
  check.ingest_partitioned_topics(kNs, {full("p")}, kStart);
  std::vector<TopicRecord> partitions(2);
  std::vector<TopicRecord*> listed;
  for (auto& partition : partitions) {
    partition.name = full("p-partition-" + std::to_string(listed.size()));
    partition.ns = kNs;
    partition.listed_ms = kStart;
    listed.push_back(&partition);
  }
  check.compare(kNs, listed, kStart, kStart);
  check.ingest_topic_partition_count(kNs, full("p"), count, kStart + kMinute);
  CHECK(check.take_due_rechecks(kStart + 2 * kMinute).empty() == (count == 2));
}

TEST_CASE("inconsistencies between a namespace's topic lists are detected") {
  using Names = std::vector<std::string>;
  struct Row {
    const char* why;
    std::vector<Topic> topics;
    std::map<std::string, int> partitioned;
    ListFault fault;
    Names names;
  };
  const auto none = ListFault::kNoPartitions;
  const std::vector<Row> rows{
      {"consistent lists", {{"a"}, {"p-partition-0"}, {"p-partition-1"}}, {{"p", 2}}, none, {}},
      {"loaded and listed", {{.local = "a", .listed = true, .loaded = true}}, {}, ListFault::kNotListed, {}},
      {"all partitions are missing", {{"a"}}, {{"p", 2}}, none, {"p"}},
      {"a middle partition is missing",
       {{"p-partition-0"}, {"p-partition-2"}},
       {{"p", 0}},
       ListFault::kMissingPartition,
       {"p-partition-1"}},
      {"the last partition is missing and the count is known",
       {{"p-partition-0"}},
       {{"p", 2}},
       ListFault::kMissingPartition,
       {"p-partition-1"}},
      {"the last partition is missing and the count is unknown",
       {{"p-partition-0"}},
       {{"p", 0}},
       ListFault::kMissingPartition,
       {}},
      {"partitions without their topic",
       {{"p-partition-0"}, {"p-partition-1"}},
       {},
       ListFault::kNoPartitionedTopic,
       {"p-partition-0", "p-partition-1"}},
      {"no stored metadata", {{.local = "a", .listed = true, .unknown = true}}, {}, ListFault::kNoMetadata, {"a"}},
      {"loaded, and not listed", {{.local = "a", .listed = false, .loaded = true}}, {}, ListFault::kNotListed, {"a"}},
      {"known from before, neither loaded nor listed",
       {{.local = "a", .listed = false}},
       {},
       ListFault::kNotListed,
       {}},
      {"a partition that is loaded and not listed is missing, too",
       {{"p-partition-0"}, {.local = "p-partition-1", .listed = false, .loaded = true}},
       {{"p", 2}},
       ListFault::kMissingPartition,
       {"p-partition-1"}},
      {"a system topic's partitions", {{"a"}}, {{"__transaction_buffer_snapshot", 2}}, none, {}},
      {"a gap beyond the count is not missing",
       {{"p-partition-0"}, {"p-partition-2"}},
       {{"p", 1}},
       ListFault::kExcessPartition,
       {"p-partition-2"}},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    auto found = faults(row.topics, row.partitioned);
    CHECK(found.at(static_cast<std::size_t>(row.fault)) == row.names);
    if (!row.names.empty() && row.why != rows[10].why) {
      found.at(static_cast<std::size_t>(row.fault)).clear();
      for (const auto& others : found) CHECK(others.empty());
    }
  }
}

TEST_CASE("the number of reported missing partitions is limited") {
  const auto found = faults({{"p-partition-0"}, {"p-partition-999999"}}, {{"p", 0}});
  CHECK(found.at(static_cast<std::size_t>(ListFault::kMissingPartition)).size() == model::ListCheckResult::kMaxNames);
}

TEST_CASE("a namespace's list check is due once both its topic list and its partitioned topic list are refreshed") {
  inventory::ListCheck check;
  CHECK(check.namespaces_to_compare().empty());
  check.ingest_topics(kNs, kStart);
  CHECK(check.namespaces_to_compare().empty());
  check.ingest_partitioned_topics(kNs, {}, kStart + kMinute);
  CHECK(check.namespaces_to_compare() == std::vector{kNs});
  check.compare(kNs, {}, kStart + kMinute, kStart);
  CHECK(check.namespaces_to_compare().empty());
  check.ingest_topics(kNs, kStart + 2 * kMinute - 1);
  check.ingest_partitioned_topics(kNs, {}, kStart + 2 * kMinute - 1);
  CHECK(check.namespaces_to_compare().empty());  // too early to confirm a mismatch
  check.ingest_topics(kNs, kStart + kHour);
  CHECK(check.namespaces_to_compare().empty());
  check.ingest_partitioned_topics(kNs, {}, kStart + kHour);
  check.compare(kNs, {}, kStart + kHour, kStart);
  std::map<std::string, model::NamespaceView> views{{kNs, {}}, {"other/one", {}}};
  check.add_results(views);
  CHECK(views.at(kNs).latest_list_check->at_ms == kStart + kHour);
  CHECK(views.at(kNs).previous_list_check->at_ms == kStart + kMinute);
  CHECK(views.at("other/one").latest_list_check == nullptr);
  check.retain([](const std::string&) { return false; });
  views.at(kNs) = {};
  check.add_results(views);
  CHECK(views.at(kNs).latest_list_check == nullptr);
}

TEST_CASE("a list check that finds an excess partition is repeated after a minute with a new partition count") {
  inventory::ListCheck check;
  TopicRecord first;
  TopicRecord second;
  first.name = full("p-partition-0");
  second.name = full("p-partition-1");
  first.ns = second.ns = kNs;
  const auto has_excess = [&](TimeMs at, std::optional<int> count) {
    first.listed_ms = second.listed_ms = at;
    check.ingest_topics(kNs, at);
    check.ingest_partitioned_topics(kNs, {full("p")}, at);
    REQUIRE(check.due_partition_counts(at) == std::vector{full("p")});
    check.ingest_topic_partition_count(kNs, full("p"), count, at);
    check.compare(kNs, std::vector{&first, &second}, at, at);
    std::map<std::string, model::NamespaceView> views{{kNs, {}}};
    check.add_results(views);
    return !views.at(kNs).latest_list_check->topics_with(ListFault::kExcessPartition).empty();
  };
  CHECK(has_excess(kStart, /*count=*/1));
  CHECK(check.take_due_rechecks(kStart + kMinute - 1).empty());
  CHECK(check.due_partition_counts(kStart + kMinute - 1).empty());
  CHECK(check.take_due_rechecks(kStart + kMinute) == std::vector{kNs});
  CHECK(check.take_due_rechecks(kStart + kMinute).empty());
  // Without a new partition count, the mismatch is not confirmed.
  CHECK_FALSE(has_excess(kStart + kMinute, std::nullopt));
  CHECK(check.take_due_rechecks(kStart + 2 * kMinute) == std::vector{kNs});
  CHECK(has_excess(kStart + 2 * kMinute, /*count=*/1));
  CHECK_FALSE(has_excess(kStart + 3 * kMinute, /*count=*/2));
  CHECK(check.take_due_rechecks(kStart + kHour).empty());
  CHECK(check.due_partition_counts(kStart + kHour).empty());
}

TEST_CASE("the partition count of a listed topic is requested once a day") {
  inventory::ListCheck check;
  const auto topic = full("p");
  check.ingest_partitioned_topics(kNs, {topic}, kStart);
  CHECK(check.due_partition_counts(kStart) == std::vector{topic});
  check.ingest_topic_partition_count(kNs, topic, /*partitions=*/3, kStart);
  CHECK(check.due_partition_counts(kStart + 23 * kHour).empty());
  check.ingest_partitioned_topics(kNs, {topic}, kStart + 23 * kHour);
  CHECK(check.due_partition_counts(kStart + 23 * kHour).empty());
  CHECK(check.due_partition_counts(kStart + 24 * kHour) == std::vector{topic});
  check.ingest_partitioned_topics(kNs, {}, kStart + 24 * kHour);
  check.ingest_topic_partition_count(kNs, topic, /*partitions=*/3, kStart + 24 * kHour);
  CHECK(check.due_partition_counts(kStart + 24 * kHour).empty());
}

}  // namespace list_check_test
