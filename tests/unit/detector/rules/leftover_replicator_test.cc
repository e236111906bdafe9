#include "unit/builders/cluster_builder.h"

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
      {.why = "left over", .cursor = "pulsar.repl.b", .clusters = {"a"}, .connected = {}, .fires = true},
      {.why = "recently disconnected",
       .cursor = "pulsar.repl.b",
       .clusters = {"a", "c"},
       .connected = false,
       .fires = false},
      {.why = "the cluster is in the policy",
       .cursor = "pulsar.repl.b",
       .clusters = {"a", "b"},
       .connected = false,
       .fires = false},
      {.why = "connected: the topic has a list of its own",
       .cursor = "pulsar.repl.b",
       .clusters = {"a"},
       .connected = true,
       .fires = false},
      {.why = "the replication clusters are unknown",
       .cursor = "pulsar.repl.b",
       .clusters = {},
       .connected = {},
       .fires = false},
      {.why = "the list is older than the replicator",
       .cursor = "pulsar.repl.b",
       .clusters = {"a"},
       .connected = {},
       .fires = false,
       .policies_at = kStart - kMinute},
      {.why = "a shadow topic replicator",
       .cursor = "pulsar.repl-persistent://acme/shop/copy",
       .clusters = {"a"},
       .connected = {},
       .fires = false},
      {.why = "a listed cluster is only a prefix of the name",
       .cursor = "pulsar.repl.b2",
       .clusters = {"a", "b"},
       .connected = {},
       .fires = true},
  };
  for (const auto& row : rows) {
    INFO(row.why);
    ClusterBuilder cluster;
    auto& cursor = cluster.add_cursor({.name = row.cursor, .mark_delete = {102, 9}});
    cursor.kind = model::CursorKind::kReplicator;
    cursor.connected = row.connected;
    cluster.ns.replication_clusters = row.clusters;
    cluster.ns.policies_at_ms = row.policies_at;
    const auto found = findings_of(cluster.poll(kStart), "leftover_replicator");
    REQUIRE(found.empty() != row.fires);
    if (found.empty()) continue;
    CHECK(found[0].severity == model::Severity::kWarning);
    CHECK(found[0].level == model::Level::kCursor);
    CHECK(found[0].cursor == row.cursor);
  }
}

TEST_CASE("leftover_replicator waits a day after a replicator disconnects") {
  ClusterBuilder cluster;
  auto& cursor = cluster.add_cursor({.name = "pulsar.repl.b", .mark_delete = {102, 9}});
  cursor.kind = model::CursorKind::kReplicator;
  cursor.backlog_entries = 10;
  cluster.ns.replication_clusters = {"a"};
  cluster.ns.policies_at_ms = kStart + 7 * kDay;
  const auto fires = [&](TimeMs after, bool connected) {
    cursor.connected = connected;
    return !findings_of(cluster.poll(kStart + after), "leftover_replicator").empty();
  };
  CHECK_FALSE(fires(/*after=*/0, /*connected=*/true));
  CHECK_FALSE(fires(kHour, /*connected=*/false));
  CHECK_FALSE(fires(24 * kHour, /*connected=*/false));
  CHECK_FALSE(fires(24 * kHour + kMinute, /*connected=*/true));
  CHECK_FALSE(fires(26 * kHour, /*connected=*/false));
  CHECK_FALSE(fires(49 * kHour, /*connected=*/false));
  CHECK(fires(50 * kHour, /*connected=*/false));
}

}  // namespace leftover_replicator_test
