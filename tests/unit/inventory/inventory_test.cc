#include "inventory/inventory.h"

#include <algorithm>
#include <set>

#include "model/policies.h"
#include "unit/inventory/questions.h"

namespace inventory_test {

using namespace tidemark;
using namespace tidemark::testing;

TEST_CASE("the cluster is found from one URL, each question once a round") {
  inventory::Inventory inventory(options());
  inventory.begin_poll(kStart);
  answer_topology(inventory, kStart, "[\"" + kOrders + "\"]");
  CHECK(inventory.known().cluster() == "c1");
  CHECK(inventory.known().version() == "4.0.7");
  CHECK(inventory.sweeps().size() == 1);
  inventory.begin_poll(kStart + kMinute);
  CHECK(inventory.topology().empty());
  inventory.begin_poll(kStart + 10 * kMinute);
  CHECK_FALSE(inventory.topology().empty());
}

TEST_CASE("brokers are asked for by the name that Pulsar knows, not by the label") {
  auto labelled = options();
  labelled.cluster = "blue";
  const auto asked_for = [&](bool told) {
    inventory::Inventory inventory(labelled);
    inventory.begin_poll(kStart);
    std::vector<std::string> paths;
    for (auto asks = inventory.topology(); !asks.empty(); asks = inventory.topology()) {
      for (const auto& ask : asks) {
        if (ask.endpoint == pulsar::Endpoint::kBrokers) paths.push_back(ask.path);
        const bool tells = told && ask.endpoint == pulsar::Endpoint::kRuntimeConfiguration;
        (void)inventory.take(
            from_broker(kStart, ask.path, tells ? R"({"clusterName":"c1"})" : "no", tells ? 200 : 403));
      }
    }
    CHECK(inventory.known().cluster() == "blue");
    return paths;
  };
  CHECK(asked_for(true) == std::vector{pulsar::brokers_path("c1")});
  CHECK(asked_for(false) == std::vector{pulsar::brokers_path("blue")});
}

TEST_CASE("no question ever goes to an endpoint with side effects") {
  inventory::Inventory inventory(options());
  inventory.begin_poll(kStart);
  for (auto asks = inventory.topology(); !asks.empty(); asks = inventory.topology()) {
    for (const auto& ask : asks) {
      CHECK(pulsar::parse_path(ask.path).endpoint == ask.endpoint);
      for (const auto* bad : {"/brokers/health", "backlog-quota-check", "partitioned-stats",
                              "partitioned-internalStats", "/subscriptions"}) {
        CHECK(ask.path.find(bad) == std::string::npos);
      }
      // Names of every kind, a broken one among them.
      (void)inventory.take(from_broker(
          kStart, ask.path, ask.endpoint == pulsar::Endpoint::kTenants ? R"(["acme"])" : R"(["acme/shop","acme"])"));
    }
  }
}

TEST_CASE("suspects are asked of the broker that listed them, healthy topics only in turn") {
  inventory::Inventory inventory(options());
  inventory.begin_poll(kStart);
  answer_topology(inventory, kStart);
  sweep(inventory, kStart, sweep_of({{kOrders, {{"gone", 40, 0}}}, {kOther, {{"live", 0, 1}}}}));
  inventory.end_sweeps();
  CHECK(inventory.inspection_queue_length() >= 1);
  CHECK(inventory.next_suspect("broker-9:8080").empty());
  CHECK(asked_topics(inventory).contains(kOrders));
}

TEST_CASE("no share for audits, no audits") {
  auto chosen = options();
  chosen.healthy_sample_ratio = 0;
  inventory::Inventory inventory(chosen);
  inventory.begin_poll(kStart);
  answer_topology(inventory, kStart);
  sweep(inventory, kStart, sweep_of({{kOrders, {{"gone", 40, 0}}}, {kOther, {{"live", 50, 1}}}}));
  inventory.end_sweeps();
  CHECK(asked_topics(inventory) == std::set<std::string>{kOrders});
}

TEST_CASE("a topic that is not in this poll's sweep is never asked for what would load it") {
  inventory::Inventory inventory(options());
  inventory.begin_poll(kStart);
  answer_topology(inventory, kStart, "[\"" + kOrders + "\",\"" + kOther + "\"]");
  sweep(inventory, kStart, sweep_of({{kOther, {{"live", 0, 1}}}}));
  inventory.end_sweeps();
  CHECK_FALSE(asked_topics(inventory).contains(kOrders));
  const auto info = inventory.next_info();
  REQUIRE(info);
  CHECK(info->path == pulsar::internal_info_path(kOrders));
}

// It was read once: who came later had no creation time for as long as the daemon ran, and was of no burst.
TEST_CASE("metadata is read again for a subscription that it lacks, once an hour at most") {
  inventory::Inventory inventory(options());
  const auto reads = [&](TimeMs at, const std::string& name) {
    inventory.begin_poll(at);
    sweep(inventory, at, sweep_of({{kOrders, {{name, 40, 0}}}}));
    inventory.end_sweeps();
    if (const auto asks = inventory.next_suspect(kBroker); !asks.empty()) {
      CHECK(inventory.take(from_broker(at, asks[0].path, internal_of("7:19"))).has_value());
      CHECK(inventory.take(from_broker(at, asks[1].path, stats_of({name, 40, 0}))).has_value());
    }
    const auto info = inventory.next_info();
    if (info) CHECK(inventory.take(from_broker(at, info->path, info_of(9, name))).has_value());
    inventory.end_poll();
    return info.has_value();
  };
  std::vector<int> minutes;
  for (int minute = 0; minute < 600; ++minute) {
    if (reads(kStart + minute * kMinute, minute < 10 ? "first" : "later")) minutes.push_back(minute);
  }
  CHECK(minutes == std::vector{0, 60});
}

TEST_CASE("a topic that the list and the sweep lost is dropped") {
  inventory::Inventory inventory(options());
  inventory.begin_poll(kStart);
  answer_topology(inventory, kStart, "[\"" + kOrders + "\",\"" + kOther + "\"]");
  sweep(inventory, kStart, sweep_of({{kOrders, {{"gone", 40, 0}}}, {kOther, {{"live", 0, 1}}}}));
  CHECK(inventory.end_poll()->topics.size() == 2);
  const auto later = kStart + 10 * kMinute;
  inventory.begin_poll(later);
  answer_topology(inventory, later, "[\"" + kOther + "\"]");
  sweep(inventory, later, sweep_of({{kOther, {{"live", 0, 1}}}}));
  CHECK(inventory.end_poll()->topics.size() == 1);
}

TEST_CASE("a load within our own poll is counted, one from before is not") {
  inventory::Inventory inventory(options());
  inventory.begin_poll(kStart);
  sweep(inventory, kStart, sweep_of({{kOrders, {{"sub", 40, 0}}}}));
  inventory.end_sweeps();
  SECTION("from before") {
    REQUIRE(inventory
                .take(from_broker(kStart, pulsar::internal_stats_path(kOrders),
                                  internal_of("7:19", "2025-01-01T00:00:00Z")))
                .has_value());
    CHECK(inventory.end_poll()->topics_loaded_by_us == 0);
  }
  // Clocks are trusted to agree within two seconds: topics that were made just before the first poll were counted as
  // ours.
  SECTION("a moment before the poll") {
    inventory.asks({pulsar::Endpoint::kStats, model::Target::kBroker, "broker-0:8080", pulsar::stats_path(kOrders)},
                   kStart + 1000);
    REQUIRE(inventory
                .take(from_broker(kStart, pulsar::internal_stats_path(kOrders),
                                  internal_of("7:19", "2025-01-01T23:59:59.500Z")))
                .has_value());
    CHECK(inventory.end_poll()->topics_loaded_by_us == 0);
  }
  // On the demo's clock a poll is half a day, and what loaded in it by itself was counted as ours.
  SECTION("within the poll, and before it was asked for") {
    const inventory::Request ask{pulsar::Endpoint::kStats, model::Target::kBroker, "broker-0:8080",
                                 pulsar::stats_path(kOrders)};
    const bool ours = GENERATE(false, true);
    inventory.asks(ask, kStart + (ours ? 20'000 : 40'000));
    inventory.asks(ask, kStart + 50'000);  // the second of the two questions
    REQUIRE(inventory
                .take(from_broker(kStart, pulsar::internal_stats_path(kOrders),
                                  internal_of("7:19", "2025-01-02T00:00:30Z")))
                .has_value());
    CHECK(inventory.end_poll()->topics_loaded_by_us == (ours ? 1 : 0));
  }
  // Polls closer than clocks are trusted to agree counted one load twice.
  SECTION("once, however close the polls") {
    const inventory::Request ask{pulsar::Endpoint::kStats, model::Target::kBroker, "broker-0:8080",
                                 pulsar::stats_path(kOrders)};
    for (const TimeMs now : {kStart, kStart + 1000}) {
      if (now > kStart) inventory.begin_poll(now);
      sweep(inventory, now, sweep_of({{kOrders, {{"sub", 40, 0}}}}));
      inventory.end_sweeps();
      inventory.asks(ask, now);
      REQUIRE(inventory
                  .take(from_broker(now, pulsar::internal_stats_path(kOrders),
                                    internal_of("7:19", "2025-01-02T00:00:00.500Z")))
                  .has_value());
      CHECK(inventory.end_poll()->topics_loaded_by_us == 1);
    }
  }
  SECTION("within") {
    REQUIRE(inventory
                .take(from_broker(kStart, pulsar::internal_stats_path(kOrders),
                                  internal_of("7:19", "2025-01-02T00:00:01Z")))
                .has_value());
    CHECK(inventory.end_poll()->topics_loaded_by_us == 1);
  }
}

TEST_CASE("a document that is no good is asked for once more at the next poll, then rarely") {
  inventory::Inventory inventory(options());
  const auto asked_at = [&](TimeMs now) {
    inventory.begin_poll(now);
    sweep(inventory, now, sweep_of({{kOrders, {{"gone", 40, 0}}}}));
    inventory.end_sweeps();
    return asked_topics(inventory).contains(kOrders);
  };
  const auto answer_at = [&](TimeMs now) {
    // Half an answer of a real 2.8.2: entries, and no ledger that holds them.
    const auto* half =
        R"({"numberOfEntries":70,"totalSize":17000,"ledgers":[],"cursors":{"gone":{"markDeletePosition":"3:9"}}})";
    CHECK(inventory.take(from_broker(now, pulsar::internal_stats_path(kOrders), half)).has_error());
    CHECK(inventory.take(from_broker(now, pulsar::stats_path(kOrders), stats_of({"gone", 40, 0}))).has_value());
    CHECK_FALSE(inventory.end_poll()->topics.at(0)->cursors.at(0).mark_delete);
  };
  CHECK(asked_at(kStart));
  answer_at(kStart);
  CHECK(asked_at(kStart + kMinute));
  answer_at(kStart + kMinute);
  CHECK_FALSE(asked_at(kStart + 2 * kMinute));
  CHECK(asked_at(kStart + 11 * kMinute));
}

TEST_CASE("in a replay a document is good for as long as it was when it was recorded") {
  const auto reask = [](bool replay) {
    auto made = options();
    made.replay = replay;
    inventory::Inventory inventory(made);
    inventory.begin_poll(kStart);
    sweep(inventory, kStart, sweep_of({{kOrders, {{"gone", 40, 0}}}}));
    inventory.end_sweeps();
    CHECK(inventory.take(from_broker(kStart, pulsar::internal_stats_path(kOrders), internal_of("7:19"))).has_value());
    CHECK(inventory.take(from_broker(kStart, pulsar::stats_path(kOrders), stats_of({"gone", 40, 0}))).has_value());
    return find(*inventory.end_poll(), kOrders)->refresh_interval;
  };
  CHECK(reask(true) == reask(false));
  CHECK(reask(true) == kHour * Duration{1});
}

TEST_CASE("after a rewind the topic is watched closely until it moves on") {
  inventory::Inventory inventory(options());
  const auto poll = [&](TimeMs now, std::int64_t backlog, const std::string& mark_delete) {
    inventory.begin_poll(now);
    sweep(inventory, now, sweep_of({{kOrders, {{"sub", backlog, 1}}}}));
    inventory.end_sweeps();
    const bool asked = asked_topics(inventory).contains(kOrders);
    if (asked) {
      (void)inventory.take(from_broker(now, pulsar::internal_stats_path(kOrders), internal_of(mark_delete)));
      (void)inventory.take(from_broker(now, pulsar::stats_path(kOrders), stats_of({"sub", backlog, 1})));
    }
    inventory.end_poll();
    return asked;
  };
  CHECK(poll(kStart, 50, "7:99"));                // the audit
  CHECK(poll(kStart + kMinute, 140, "7:9"));      // more waits than was published: a seek
  CHECK(poll(kStart + 2 * kMinute, 90, "7:59"));  // the same consumer acknowledges again
  CHECK(inventory.end_poll()->topics.at(0)->cursors.at(0).mark_delete == model::Position{7, 59});
}

TEST_CASE("a filter lets through what it names and its partitions") {
  const inventory::Filter topic{"", "", kOrders};
  CHECK(topic.lets_topic(kOrders));
  CHECK(topic.lets_topic(kOrders + "-partition-3"));
  CHECK_FALSE(topic.lets_topic(kOther));
  CHECK(topic.lets_tenant("acme"));
  CHECK_FALSE(topic.lets_namespace("acme/else"));
  const inventory::Filter ns{"", "acme/shop", ""};
  CHECK(ns.lets_topic(kOrders));
  CHECK(ns.lets_tenant("acme"));
  CHECK_FALSE(ns.lets_tenant("ac"));
  CHECK(inventory::Filter{}.lets_topic(kOrders));
}

TEST_CASE("ten thousand namespaces are asked about over several polls, not before the first sweep") {
  inventory::Inventory inventory(options());
  std::string namespaces = "[";
  for (int i = 0; i < 10000; ++i) namespaces += fmt::format(R"({}"acme/ns-{}")", i > 0 ? "," : "", i);
  namespaces += "]";
  std::set<std::string> asked;
  int polls = 0;
  while (asked.size() < 20000 && polls < 40) {
    inventory.begin_poll(kStart + polls++ * kMinute);
    std::size_t in_this_poll = 0;
    for (auto asks = inventory.topology(); !asks.empty(); asks = inventory.topology()) {
      for (const auto& ask : asks) {
        ++in_this_poll;
        const bool of_namespace =
            ask.endpoint == pulsar::Endpoint::kPolicies || ask.endpoint == pulsar::Endpoint::kTopics;
        if (of_namespace) CHECK(asked.insert(ask.path).second);
        const auto* body = ask.endpoint == pulsar::Endpoint::kTenants ? R"(["acme"])" : "[]";
        (void)inventory.take(
            from_broker(kStart, ask.path, ask.endpoint == pulsar::Endpoint::kNamespaces ? namespaces : body));
      }
    }
    CHECK(in_this_poll <= 1200);
  }
  CHECK(asked.size() == 20000);
  CHECK(polls < 20);
}

TEST_CASE("the configuration may come after the sweep, and what was assembled before it is assembled anew") {
  inventory::Inventory inventory(options());
  inventory.begin_poll(kStart);
  sweep(inventory, kStart, sweep_of({{kOrders, {{"auditor", 40, 0}}}}));
  CHECK(find(*inventory.end_poll(), kOrders)->cursors.at(0).kind == model::CursorKind::kSubscription);
  inventory.begin_poll(kStart + kMinute);
  REQUIRE(inventory
              .take(from_broker(kStart + kMinute, pulsar::runtime_configuration_path(),
                                R"({"additionalSystemCursorNames":"[auditor]"})"))
              .has_value());
  CHECK(find(*inventory.end_poll(), kOrders)->cursors.at(0).kind == model::CursorKind::kSystem);
}

TEST_CASE("a topic that two brokers list belongs to the one that began later") {
  inventory::Inventory inventory(options());
  const std::string old_broker = "broker-0:8080";
  const std::string new_broker = "broker-1:8080";
  TimeMs now = kStart;
  // The old one remembers a consumer and high counters, the new one has loaded the topic since.
  const auto list = [&](const std::string& broker) {
    const bool is_old = broker == old_broker;
    const auto body =
        sweep_of({{kOrders, {{"sub", 40, is_old ? 1 : 0}}}}, is_old ? 5000 : 10 + (now - kStart) / kMinute);
    REQUIRE(inventory.take(from_broker(now, pulsar::broker_stats_path(), body, 200, broker)).has_value());
  };
  const auto poll = [&](const std::vector<std::string>& brokers) {
    inventory.begin_poll(now);
    const auto* brokers_list = R"(["broker-0:8080","broker-1:8080"])";
    REQUIRE(inventory.take(from_broker(now, pulsar::brokers_path("c1"), brokers_list)).has_value());
    for (const auto& broker : brokers) list(broker);
    now += kMinute;
    return *find(*inventory.end_poll(), kOrders);
  };
  CHECK(poll({old_broker}).owner == old_broker);
  const auto both = GENERATE(std::vector<std::string>{"broker-0:8080", "broker-1:8080"},
                             std::vector<std::string>{"broker-1:8080", "broker-0:8080"});
  for (int i = 0; i < 3; ++i) {
    const auto moved = poll(both);
    CHECK(moved.owner == new_broker);
    CHECK(moved.cursors.at(0).consumers == 0);
    CHECK(moved.epoch == 1);  // one load, however often the old counters come by
  }
  CHECK(poll({new_broker}).owner == new_broker);
  // It came back to whom it had before: as soon as the other no longer lists it.
  CHECK(poll({old_broker}).owner == old_broker);
}

TEST_CASE("the oldest message that waits is asked for once a day where a TTL applies") {
  struct Row {
    const char* why;
    const char* version;
    const char* policies;
    const char* configuration;
    bool asks;
  };
  const Row kRows[] = {
      {"a TTL of the namespace", "2.10.5", R"({"message_ttl_in_seconds":60})", "{}", true},
      {"a TTL of the broker", "4.0.7", "{}", R"({"ttlDurationDefaultInSeconds":"60"})", true},
      {"none", "4.0.7", "{}", R"({"ttlDurationDefaultInSeconds":"0"})", false},
      {"none in this namespace", "4.0.7", R"({"message_ttl_in_seconds":0})", R"({"ttlDurationDefaultInSeconds":"60"})",
       false},
      {"a broker that cannot tell", "2.9.3", R"({"message_ttl_in_seconds":60})", "{}", false},
  };
  for (const auto& row : kRows) {
    INFO(row.why);
    inventory::Inventory inventory(options());
    const auto asked = [&](TimeMs at) {
      inventory.begin_poll(at);
      answer_topology(inventory, at, "[\"" + kOrders + "\"]");
      for (const auto& [path, body] :
           {std::pair(pulsar::version_path(), row.version), std::pair(pulsar::policies_path("acme/shop"), row.policies),
            std::pair(pulsar::runtime_configuration_path(), row.configuration)}) {
        REQUIRE(inventory.take(from_broker(at, path, body)).has_value());
      }
      sweep(inventory, at, sweep_of({{kOrders, {{.name = "sub", .backlog = 5}}}}));
      inventory.end_sweeps();
      const auto asks = inventory.next_suspect(kBroker);
      REQUIRE(asks.size() == 2);
      REQUIRE(inventory.take(from_broker(at, asks[0].path, internal_of("7:19"))).has_value());
      REQUIRE(inventory.take(from_broker(at, asks[1].path, stats_of({.name = "sub", .backlog = 5}))).has_value());
      (void)inventory.end_poll();
      return pulsar::requests_earliest_time(asks[1].path);
    };
    CHECK(asked(kStart) == row.asks);
    CHECK_FALSE(asked(kStart + 7 * kHour));
    CHECK(asked(kStart + 25 * kHour) == row.asks);
  }
}

TEST_CASE("a namespace that was deleted is forgotten with its topics, unless a sweep still lists one") {
  const std::string gone = "persistent://acme/ci/job";
  inventory::Inventory inventory(options());
  const auto poll = [&](TimeMs at, bool deleted, bool swept) {
    inventory.begin_poll(at);
    for (auto asks = inventory.topology(); !asks.empty(); asks = inventory.topology()) {
      for (const auto& ask : asks) {
        std::string body = "[]";
        if (ask.endpoint == pulsar::Endpoint::kRuntimeConfiguration) body = R"({"clusterName":"c1"})";
        if (ask.endpoint == pulsar::Endpoint::kVersion) body = "4.0.7";
        if (ask.endpoint == pulsar::Endpoint::kTenants) body = R"(["acme"])";
        if (ask.endpoint == pulsar::Endpoint::kNamespaces)
          body = deleted ? R"(["acme/shop"])" : R"(["acme/ci","acme/shop"])";
        if (ask.endpoint == pulsar::Endpoint::kPolicies) body = "{}";
        if (ask.endpoint == pulsar::Endpoint::kBookies) body = R"({"bookies":[]})";
        if (ask.endpoint == pulsar::Endpoint::kTopics && ask.path == pulsar::topics_path("acme/ci"))
          body = "[\"" + gone + "\"]";
        (void)inventory.take(from_broker(at, ask.path, body));
      }
    }
    sweep(inventory, at,
          swept ? R"({"acme/ci":{"0x0_0xf":{"persistent":{")" + gone + R"(":{"subscriptions":{}}}}}})" : "{}");
    return inventory.end_poll();
  };
  auto snapshot = poll(kStart, false, true);
  CHECK(find(*snapshot, gone) != nullptr);
  CHECK(snapshot->namespaces.contains("acme/ci"));
  CHECK(snapshot->namespaces.contains("acme/shop"));
  snapshot = poll(kStart + 10 * kMinute, true, true);
  CHECK(find(*snapshot, gone) != nullptr);
  snapshot = poll(kStart + 20 * kMinute, true, false);
  CHECK(find(*snapshot, gone) == nullptr);
  CHECK_FALSE(snapshot->namespaces.contains("acme/ci"));
  CHECK(snapshot->namespaces.contains("acme/shop"));
  CHECK_FALSE(inventory.known().lists("acme/ci"));
}

TEST_CASE("a topic's own backlog quota is told by its statistics, unless its namespace got another one since") {
  inventory::Inventory inventory(options());
  const auto quota_at = [&](TimeMs at, int of_namespace, int of_topic) {
    inventory.begin_poll(at);
    const auto policies =
        fmt::format(R"({{"backlog_quota_map":{{"destination_storage":{{"limitSize":{}}}}}}})", of_namespace);
    REQUIRE(inventory.take(from_broker(at, pulsar::policies_path("acme/shop"), policies)).has_value());
    sweep(inventory, at, sweep_of({{kOrders, {{"sub", 5, 0}}}}));
    if (of_topic != 0) {
      const auto stats = fmt::format(R"({{"backlogQuotaLimitSize":{},"subscriptions":{{}}}})", of_topic);
      REQUIRE(inventory.take(from_broker(at, pulsar::stats_path(kOrders), stats)).has_value());
    }
    const auto snapshot = inventory.end_poll();
    return model::quota_of(*snapshot, *find(*snapshot, kOrders)).limits.bytes;
  };
  CHECK(quota_at(kStart, 100, 0) == 100);
  CHECK(quota_at(kStart + kMinute, 100, 5000) == 5000);
  CHECK(quota_at(kStart + 2 * kMinute, 100, 0) == 5000);
  CHECK(quota_at(kStart + 3 * kMinute, 200, 0) == 200);
  CHECK(quota_at(kStart + 4 * kMinute, 200, 0) == 200);
  CHECK(quota_at(kStart + 5 * kMinute, 200, 5000) == 5000);
}

}  // namespace inventory_test
