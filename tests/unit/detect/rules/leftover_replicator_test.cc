#include "unit/detect/rules/topic_bench.h"

namespace leftover_replicator_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("leftover_replicator fires for a cluster missing from the replication policy") {
  struct Row {
    const char* why;
    const char* cursor;
    std::vector<std::string> clusters;
    std::optional<bool> connected;
    bool fires;
    TimeMs policies_at = kStart;
  };
  const std::vector<Row> rows{
      {"left over", "pulsar.repl.b", {"a"}, {}, true},
      {"recently disconnected", "pulsar.repl.b", {"a", "c"}, false, false},
      {"the cluster is in the policy", "pulsar.repl.b", {"a", "b"}, false, false},
      {"connected: the topic has a list of its own", "pulsar.repl.b", {"a"}, true, false},
      {"the replication clusters are unknown", "pulsar.repl.b", {}, {}, false},
      {"the list is older than the replicator", "pulsar.repl.b", {"a"}, {}, false, kStart - kMinute},
      {"a shadow topic replicator", "pulsar.repl-persistent://acme/shop/copy", {"a"}, {}, false},
      {"a listed cluster is only a prefix of the name", "pulsar.repl.b2", {"a", "b"}, {}, true},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    TopicBench bench;
    auto& cursor = bench.add(row.cursor, {102, 9});
    cursor.kind = model::CursorKind::kReplicator;
    cursor.connected = row.connected;
    bench.ns.replication_clusters = row.clusters;
    bench.ns.policies_at_ms = row.policies_at;
    const auto found = findings_of(bench.poll(kStart), "leftover_replicator");
    REQUIRE(found.empty() != row.fires);
    if (found.empty()) continue;
    CHECK(found[0].severity == model::Severity::kWarning);
    CHECK(found[0].level == model::Level::kCursor);
    CHECK(found[0].cursor == row.cursor);
  }
}

TEST_CASE("leftover_replicator waits a day after a replicator disconnects") {
  TopicBench bench;
  auto& cursor = bench.add("pulsar.repl.b", {102, 9});
  cursor.kind = model::CursorKind::kReplicator;
  cursor.backlog_entries = 10;
  bench.ns.replication_clusters = {"a"};
  bench.ns.policies_at_ms = kStart + 7 * kDay;
  const auto fires = [&](TimeMs after, bool connected) {
    cursor.connected = connected;
    return !findings_of(bench.poll(kStart + after), "leftover_replicator").empty();
  };
  CHECK_FALSE(fires(0, true));
  CHECK_FALSE(fires(kHour, false));
  CHECK_FALSE(fires(24 * kHour, false));
  CHECK_FALSE(fires(24 * kHour + kMinute, true));
  CHECK_FALSE(fires(26 * kHour, false));
  CHECK_FALSE(fires(49 * kHour, false));
  CHECK(fires(50 * kHour, false));
}

}  // namespace leftover_replicator_test
