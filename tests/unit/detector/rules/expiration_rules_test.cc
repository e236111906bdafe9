#include "unit/builders/cluster_builder.h"

namespace expiration_rules_test {

using namespace tidemark;
using namespace tidemark::testing;
using model::State;

namespace {

struct Policies {
  const char* why;
  const char* version;
  std::optional<std::int64_t> namespace_minutes, broker_minutes;
  const char* unset_by;  // expected policy source; null if no finding is expected
  bool legacy;
};

const std::vector<Policies> kPolicies{
    {.why = "off everywhere",
     .version = "4.0.7",
     .namespace_minutes = {},
     .broker_minutes = 0,
     .unset_by = "broker",
     .legacy = false},
    {.why = "the broker's configuration cannot be read",
     .version = "4.0.7",
     .namespace_minutes = {},
     .broker_minutes = {},
     .unset_by = nullptr,
     .legacy = false},
    {.why = "the broker expires",
     .version = "4.0.7",
     .namespace_minutes = {},
     .broker_minutes = 1440,
     .unset_by = nullptr,
     .legacy = false},
    {.why = "the namespace expires",
     .version = "4.0.7",
     .namespace_minutes = 1440,
     .broker_minutes = 0,
     .unset_by = nullptr,
     .legacy = false},
    {.why = "a 0 that turns it off",
     .version = "2.10.5",
     .namespace_minutes = 0,
     .broker_minutes = 1440,
     .unset_by = "namespace",
     .legacy = true},
    {.why = "a 0, since 2.8.1",
     .version = "2.8.1",
     .namespace_minutes = 0,
     .broker_minutes = 1440,
     .unset_by = "namespace",
     .legacy = true},
    {.why = "0 selects the broker default",
     .version = "2.8.0",
     .namespace_minutes = 0,
     .broker_minutes = 1440,
     .unset_by = nullptr,
     .legacy = false},
    {.why = "0 selects the broker default, which is off",
     .version = "2.8.0",
     .namespace_minutes = 0,
     .broker_minutes = 0,
     .unset_by = "broker",
     .legacy = false},
    {.why = "an unknown version is treated as recent",
     .version = "",
     .namespace_minutes = 0,
     .broker_minutes = {},
     .unset_by = "namespace",
     .legacy = true},
};

}  // namespace

TEST_CASE("expiration_unset and expiration_legacy_zero depend on policies and version") {
  for (const auto& row : kPolicies) {
    INFO(row.why);
    ClusterBuilder cluster;
    cluster.snapshot.interval = Duration{kDay};
    cluster.snapshot.version = row.version;
    cluster.snapshot.defaults.expiration_minutes = row.broker_minutes;
    cluster.ns.expiration_minutes = row.namespace_minutes;
    cluster.add_cursor({.name = "sub", .mark_delete = {102, 9}});
    const auto early = cluster.poll(kStart);
    CHECK(findings_of(early, "expiration_unset").empty());
    CHECK(findings_of(early, "expiration_legacy_zero").empty() != row.legacy);
    testing::Evaluated late;
    for (int day = 1; day <= 9; ++day) late = cluster.poll(kStart + day * kDay);
    REQUIRE(late.cursors.at(0).state == State::kAbandoned);
    const auto found = findings_of(late, "expiration_unset");
    REQUIRE(found.empty() == (row.unset_by == nullptr));
    if (found.empty()) continue;
    CHECK(found[0].subject == "acme/shop");
    CHECK(detail_of<std::int64_t>(found[0], "abandoned") == 1);
    CHECK(detail_of<std::string>(found[0], "source") == row.unset_by);
  }
}

TEST_CASE("expiration_unset ignores silenced subscriptions") {
  ClusterBuilder cluster;
  cluster.snapshot.interval = Duration{kDay};
  cluster.snapshot.defaults.expiration_minutes = 0;
  cluster.add_cursor({.name = "sub", .mark_delete = {102, 9}}).properties["tidemark.keep"] = "read once a year";
  testing::Evaluated late;
  for (int day = 0; day <= 9; ++day) late = cluster.poll(kStart + day * kDay);
  REQUIRE(late.cursors.at(0).state == State::kAbandoned);
  CHECK(findings_of(late, "expiration_unset").empty());
}

TEST_CASE("expiration_unset counts a subscription on a partitioned topic once") {
  ClusterBuilder cluster;
  cluster.snapshot.interval = Duration{kDay};
  cluster.snapshot.defaults.expiration_minutes = 0;
  cluster.add_cursor({.name = "sub", .mark_delete = {102, 9}});
  Evaluated late;
  for (int day = 0; day <= 9; ++day) late = cluster.poll_partitions(kStart + day * kDay, 3);
  REQUIRE(late.totals().cursors[State::kAbandoned] == 3);
  const auto found = findings_of(late, "expiration_unset");
  REQUIRE(found.size() == 1);
  CHECK(detail_of<std::int64_t>(found[0], "abandoned") == 1);
}

}  // namespace expiration_rules_test
