#include "poller/inventory/inventory.h"

#include <algorithm>
#include <map>
#include <set>

#include "model/policies.h"
#include "unit/poller/inventory/polling.h"

namespace inventory_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// With these options, only a topic's own schedule causes internal-info requests.
inventory::Options options_without_probes() {
  inventory::Options chosen = options();
  chosen.healthy_sample_ratio = 0;
  return chosen;
}

}  // namespace

TEST_CASE("the topology is discovered from one URL and refreshed once per topology interval") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart, "[\"" + kOrders + "\"]");
  CHECK(inventory.state().topology.cluster() == "c1");
  CHECK(inventory.state().topology.version() == "4.0.7");
  CHECK(inventory.scheduler().broker_stats_requests().size() == 1);
  inventory.begin_poll(kStart + kMinute);
  const std::vector<inventory::Request> between_rounds = inventory.scheduler().topology_requests();
  REQUIRE(between_rounds.size() == 2);
  CHECK(between_rounds.front().endpoint == pulsar::Endpoint::kBrokers);
  CHECK(between_rounds.back().endpoint == pulsar::Endpoint::kBookies);
  CHECK(inventory.scheduler().topology_requests().empty());
  inventory.begin_poll(kStart + 10 * kMinute);
  CHECK(inventory.scheduler().topology_requests().size() > 1);
}

TEST_CASE("a new broker is read in the next poll, and a missing one until the next topology refresh") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart);
  const auto brokers_read_at = [&](TimeMs now, const std::string& list) {
    inventory.begin_poll(now);
    for (const inventory::Request& request : inventory.scheduler().topology_requests()) {
      if (request.endpoint == pulsar::Endpoint::kBrokers)
        REQUIRE(inventory.ingest(from_broker(now, request.path, list)).has_value());
    }
    feed_topology(inventory, now);
    return inventory.scheduler().broker_stats_requests().size();
  };
  CHECK(brokers_read_at(kStart + kMinute, R"(["broker-0:8080","broker-1:8080"])") == 2);
  CHECK(brokers_read_at(kStart + 2 * kMinute, R"(["broker-1:8080"])") == 2);
  CHECK(brokers_read_at(kStart + 10 * kMinute, R"(["broker-1:8080"])") == 1);
}

TEST_CASE("the broker list is requested with Pulsar's cluster name instead of the configured label") {
  auto labelled = options();
  labelled.cluster = "blue";
  const auto requested_paths = [&](bool name_readable) {
    testing::Inventory inventory(labelled);
    inventory.begin_poll(kStart);
    std::vector<std::string> paths;
    for (auto requests = inventory.scheduler().topology_requests(); !requests.empty();
         requests = inventory.scheduler().topology_requests()) {
      for (const auto& request : requests) {
        if (request.endpoint == pulsar::Endpoint::kBrokers) paths.push_back(request.path);
        const bool has_name = name_readable && request.endpoint == pulsar::Endpoint::kRuntimeConfiguration;
        (void)inventory.ingest(
            from_broker(kStart, request.path, has_name ? R"({"clusterName":"c1"})" : "no", has_name ? 200 : 403));
      }
    }
    CHECK(inventory.state().topology.cluster() == "blue");
    return paths;
  };
  CHECK(requested_paths(/*name_readable=*/true) == std::vector{pulsar::brokers_path("c1")});
  CHECK(requested_paths(/*name_readable=*/false) == std::vector{pulsar::brokers_path("blue")});
}

TEST_CASE("topology discovery uses no endpoint with side effects") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  for (auto requests = inventory.scheduler().topology_requests(); !requests.empty();
       requests = inventory.scheduler().topology_requests()) {
    for (const auto& request : requests) {
      CHECK(pulsar::parse_path(request.path).endpoint == request.endpoint);
      for (const auto* bad : {"/brokers/health", "backlog-quota-check", "partitioned-stats",
                              "partitioned-internalStats", "/subscriptions"}) {
        CHECK(request.path.find(bad) == std::string::npos);
      }
      // The name lists include an invalid namespace name.
      (void)inventory.ingest(
          from_broker(kStart, request.path,
                      request.endpoint == pulsar::Endpoint::kTenants ? R"(["acme"])" : R"(["acme/shop","acme"])"));
    }
  }
}

TEST_CASE("an inspection is queued for the broker that owns the topic") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart);
  feed_broker_stats(inventory, kStart,
                    broker_stats_of({{kOrders, {{.name = "gone", .backlog = 40, .consumers = 0}}},
                                     {kOther, {{.name = "live", .backlog = 0, .consumers = 1}}}}));
  inventory.reconcile();
  CHECK(inventory.scheduler().inspection_queue_length() >= 1);
  CHECK(inventory.scheduler().next_inspection("broker-9:8080").empty());
  CHECK(inspected_topics(inventory).contains(kOrders));
}

TEST_CASE("a topic is inspected again ten minutes after its stats request fails, unless access was denied") {
  const int status = GENERATE(403, 429, 500);
  auto chosen = options();
  chosen.healthy_sample_ratio = 0;
  testing::Inventory inventory(chosen);
  const auto poll_inspects_orders = [&](TimeMs at) {
    inventory.begin_poll(at);
    feed_topology(inventory, at);
    feed_broker_stats(inventory, at, broker_stats_of({{kOrders, {{.name = "sub", .backlog = 40, .consumers = 0}}}}));
    inventory.reconcile();
    return inspected_topics(inventory).contains(kOrders);
  };
  REQUIRE(poll_inspects_orders(kStart));
  const auto path = [](pulsar::Endpoint endpoint) { return pulsar::topic_path(kOrders, endpoint); };
  (void)inventory.ingest(from_broker(kStart, path(pulsar::Endpoint::kInternalStats), internal_stats_json("7:19")));
  (void)inventory.ingest(from_broker(kStart, path(pulsar::Endpoint::kStats), "", status));
  inventory.end_poll();
  CHECK(poll_inspects_orders(kStart + 10 * kMinute) == (status != 403));
}

TEST_CASE("a healthy_sample_ratio of 0 disables inspections of healthy topics") {
  auto chosen = options();
  chosen.healthy_sample_ratio = 0;
  testing::Inventory inventory(chosen);
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart);
  feed_broker_stats(inventory, kStart,
                    broker_stats_of({{kOrders, {{.name = "gone", .backlog = 40, .consumers = 0}}},
                                     {kOther, {{.name = "live", .backlog = 50, .consumers = 1}}}}));
  inventory.reconcile();
  CHECK(inspected_topics(inventory) == std::set<std::string>{kOrders});
}

TEST_CASE("an unloaded topic gets only an internal-info request") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart, "[\"" + kOrders + "\",\"" + kOther + "\"]");
  feed_broker_stats(inventory, kStart, broker_stats_of({{kOther, {{.name = "live", .backlog = 0, .consumers = 1}}}}));
  inventory.reconcile();
  CHECK_FALSE(inspected_topics(inventory).contains(kOrders));
  // The loaded topic reports a backlog size, so it comes first.
  CHECK(testing::next_metadata_request(inventory).value().path == pulsar::internal_info_path(kOther));
  const auto info = testing::next_metadata_request(inventory);
  REQUIRE(info);
  CHECK(info->path == pulsar::internal_info_path(kOrders));
}

TEST_CASE("metadata requests alternate between loaded topics with an unconsumed backlog and unloaded topics") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart, "[\"" + kOrders + "\"]");
  feed_broker_stats(inventory, kStart,
                    broker_stats_of({{kOther, {{.name = "gone", .backlog = 9, .consumers = 0}}},
                                     {kOther + "2", {{.name = "gone", .backlog = 9, .consumers = 0}}}}));
  inventory.reconcile();
  for (const auto& topic : {kOther, kOrders, kOther + "2"})
    CHECK(testing::next_metadata_request(inventory).value().topic == topic);
}

// Polls run every 15 minutes, which is the longest pause that the history does not count as a gap. The topic is loaded
// only in hour 30, and the poll of hour 35 is skipped.
TEST_CASE("an unloaded topic is read daily, and again after a load or a gap in monitoring") {
  testing::Inventory inventory(options_without_probes());
  std::vector<double> hours;
  for (int minute = 0; minute < 40 * 60; minute += 15) {
    const double hour = minute / 60.0;
    if (hour == 35) continue;
    const TimeMs at = kStart + minute * kMinute;
    inventory.begin_poll(at);
    disable_topic_policies(inventory, at);
    feed_topology(inventory, at, "[\"" + kOrders + "\"]");
    feed_broker_stats(
        inventory, at,
        broker_stats_of({{hour == 30 ? kOrders : kOther, {{.name = "live", .backlog = 0, .consumers = 1}}}}));
    inventory.reconcile();
    while (const auto info = testing::next_metadata_request(inventory)) {
      CHECK(inventory.ingest(from_broker(at, info->path, internal_info_json(/*cursor_ledger=*/9))).has_value());
      if (info->topic == kOrders) hours.push_back(hour);
    }
    inventory.end_poll();
  }
  CHECK(hours == std::vector<double>{0, 24, 30.25, 35.25});
}

TEST_CASE("the default memory limit holds 600,000 topics, of which half are unloaded and 30% have a leak") {
  using inventory::MemoryBudget;
  const auto bytes_of = [](topics::TopicSize size) { return MemoryBudget::estimate_topic_bytes(kOrders, size); };
  std::size_t total = 210'000 * bytes_of({.objects = 4}) + 210'000 * bytes_of({.objects = 1});
  total += 90'000 * bytes_of({.objects = 4, .possible_findings = 1, .packed_bytes = 6200});
  total += 90'000 * bytes_of({.objects = 2, .possible_findings = 1, .packed_bytes = 4600});
  const MemoryBudget budget(static_cast<std::size_t>(config::Memory{}.max_bytes), /*clusters=*/1);
  CHECK(total < budget.max_bytes_for_new_topics());
  CHECK(total > 3'200'000'000);  // the measured memory use of such a cluster
}

// Without a second internal-info request, a new subscription would never get a creation time.
TEST_CASE("internal-info is refreshed for a new subscription at most once an hour") {
  testing::Inventory inventory(options_without_probes());
  const auto reads = [&](TimeMs at, const std::string& name) {
    inventory.begin_poll(at);
    disable_topic_policies(inventory, at);
    feed_broker_stats(inventory, at, broker_stats_of({{kOrders, {{.name = name, .backlog = 40, .consumers = 0}}}}));
    inventory.reconcile();
    if (const auto requests = inventory.scheduler().next_inspection(kBroker); !requests.empty()) {
      CHECK(inventory.ingest(from_broker(at, requests[0].path, internal_stats_json("7:19"))).has_value());
      CHECK(inventory.ingest(from_broker(at, requests[1].path, stats_of({.name = name, .backlog = 40, .consumers = 0})))
                .has_value());
    }
    const auto info = testing::next_metadata_request(inventory);
    if (info)
      CHECK(inventory.ingest(from_broker(at, info->path, internal_info_json(/*cursor_ledger=*/9, name))).has_value());
    inventory.end_poll();
    return info.has_value();
  };
  std::vector<int> minutes;
  for (int minute = 0; minute < 600; ++minute) {
    if (reads(kStart + minute * kMinute, minute < 10 ? "first" : "later")) minutes.push_back(minute);
  }
  CHECK(minutes == std::vector{0, 60});
}

TEST_CASE("internal-info is read at once for a subscription that may have been created again") {
  auto recreated_ms = kStart + 9 * kMinute;
  bool unloads_other_topics = false;
  std::optional<int> failing_minute;
  std::vector expected_minutes{0, 11};
  SECTION("on a stable broker") {}
  SECTION("the broker's clock puts the new creation just before the first read") { recreated_ms = kStart - kMinute; }
  SECTION("inspections of the broker are paused from the next poll") { unloads_other_topics = true; }
  SECTION("a failed read is repeated after ten minutes") {
    failing_minute = 11;
    expected_minutes.push_back(21);
  }

  testing::Inventory inventory(options_without_probes());
  std::vector<int> minutes;
  for (int minute = 0; minute < 60; ++minute) {
    const auto at = kStart + minute * kMinute;
    const bool recreated = minute >= 10;
    const SubscriptionSpec sub{.backlog = 40, .type = recreated ? "None" : "Shared"};
    std::vector<std::pair<std::string, std::vector<SubscriptionSpec>>> topics{{kOrders, {sub}}};
    const int other_topics = unloads_other_topics && minute >= 11 ? 3 : 5;
    for (int i = 0; i < other_topics; ++i)
      topics.push_back({kOther + std::to_string(i), {{.backlog = 1, .consumers = 1}}});
    inventory.begin_poll(at);
    disable_topic_policies(inventory, at);
    feed_broker_stats(inventory, at, broker_stats_of(topics));
    inventory.reconcile();
    if (inspected_topics(inventory).contains(kOrders)) {
      const auto opened = format_iso8601(recreated ? recreated_ms : kStart - kHour);
      CHECK(inventory.ingest(from_broker(at, pulsar::internal_stats_path(kOrders), internal_stats_json("7:19", opened)))
                .has_value());
      CHECK(inventory.ingest(from_broker(at, pulsar::stats_path(kOrders), stats_of(sub))).has_value());
    }
    while (const auto info = testing::next_metadata_request(inventory)) {
      const int status = minute == failing_minute ? 500 : 200;
      CHECK(inventory.ingest(from_broker(at, info->path, internal_info_json(/*cursor_ledger=*/9), status)).has_value());
      if (info->topic == kOrders) minutes.push_back(minute);
    }
    testing::end_poll(inventory);
  }
  CHECK(minutes == expected_minutes);
}

TEST_CASE("a topic missing from both the topic list and the broker stats is evicted") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  feed_topology(inventory, kStart, "[\"" + kOrders + "\",\"" + kOther + "\"]");
  feed_broker_stats(inventory, kStart,
                    broker_stats_of({{kOrders, {{.name = "gone", .backlog = 40, .consumers = 0}}},
                                     {kOther, {{.name = "live", .backlog = 0, .consumers = 1}}}}));
  CHECK(testing::end_poll(inventory)->topics.size() == 2);
  const auto later = kStart + 10 * kMinute;
  inventory.begin_poll(later);
  feed_topology(inventory, later, "[\"" + kOther + "\"]");
  feed_broker_stats(inventory, later, broker_stats_of({{kOther, {{.name = "live", .backlog = 0, .consumers = 1}}}}));
  CHECK(testing::end_poll(inventory)->topics.size() == 1);
}

TEST_CASE("only topic loads caused by Tidemark's requests are counted") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  feed_broker_stats(inventory, kStart, broker_stats_of({{kOrders, {{.name = "sub", .backlog = 40, .consumers = 0}}}}));
  inventory.reconcile();
  SECTION("the topic was loaded long before the poll") {
    REQUIRE(inventory
                .ingest(from_broker(kStart, pulsar::internal_stats_path(kOrders),
                                    internal_stats_json("7:19", "2025-01-01T00:00:00Z")))
                .has_value());
    CHECK(testing::end_poll(inventory)->triggered_topic_loads == 0);
  }
  // The two-second clock tolerance must not include loads from before the poll.
  SECTION("the topic was loaded just before the poll") {
    inventory.on_request_sent(inventory::topic_request(pulsar::Endpoint::kStats, kBroker, kOrders), kStart + 1000);
    REQUIRE(inventory
                .ingest(from_broker(kStart, pulsar::internal_stats_path(kOrders),
                                    internal_stats_json("7:19", "2025-01-01T23:59:59.500Z")))
                .has_value());
    CHECK(testing::end_poll(inventory)->triggered_topic_loads == 0);
  }
  // In a long poll, a client can load the topic before Tidemark's request is sent.
  SECTION("the load counts only if it follows the request") {
    const auto request = inventory::topic_request(pulsar::Endpoint::kStats, kBroker, kOrders);
    const bool caused_by_request = GENERATE(false, true);
    inventory.on_request_sent(request, kStart + (caused_by_request ? 20'000 : 40'000));
    inventory.on_request_sent(request, kStart + 50'000);  // the second request of the inspection
    REQUIRE(inventory
                .ingest(from_broker(kStart, pulsar::internal_stats_path(kOrders),
                                    internal_stats_json("7:19", "2025-01-02T00:00:30Z")))
                .has_value());
    CHECK(testing::end_poll(inventory)->triggered_topic_loads == (caused_by_request ? 1 : 0));
  }
  SECTION("a load counts once even if polls are one second apart") {
    const auto request = inventory::topic_request(pulsar::Endpoint::kStats, kBroker, kOrders);
    for (const TimeMs now : {kStart, kStart + 1000}) {
      if (now > kStart) inventory.begin_poll(now);
      feed_broker_stats(inventory, now, broker_stats_of({{kOrders, {{.name = "sub", .backlog = 40, .consumers = 0}}}}));
      inventory.reconcile();
      inventory.on_request_sent(request, now);
      REQUIRE(inventory
                  .ingest(from_broker(now, pulsar::internal_stats_path(kOrders),
                                      internal_stats_json("7:19", "2025-01-02T00:00:00.500Z")))
                  .has_value());
      CHECK(testing::end_poll(inventory)->triggered_topic_loads == 1);
    }
  }
  SECTION("the topic was loaded during the poll") {
    REQUIRE(inventory
                .ingest(from_broker(kStart, pulsar::internal_stats_path(kOrders),
                                    internal_stats_json("7:19", "2025-01-02T00:00:01Z")))
                .has_value());
    CHECK(testing::end_poll(inventory)->triggered_topic_loads == 1);
  }
}

TEST_CASE("an invalid response is retried in the next poll and then every ten minutes") {
  testing::Inventory inventory(options());
  const auto inspected_at = [&](TimeMs now) {
    inventory.begin_poll(now);
    feed_broker_stats(inventory, now, broker_stats_of({{kOrders, {{.name = "gone", .backlog = 40, .consumers = 0}}}}));
    inventory.reconcile();
    return inspected_topics(inventory).contains(kOrders);
  };
  const auto respond_at = [&](TimeMs now) {
    // Pulsar 2.8.2 can return internalStats with entries but an empty ledger list.
    const auto* half =
        R"({"numberOfEntries":70,"totalSize":17000,"ledgers":[],"cursors":{"gone":{"markDeletePosition":"3:9"}}})";
    CHECK(inventory.ingest(from_broker(now, pulsar::internal_stats_path(kOrders), half)).has_error());
    CHECK(inventory
              .ingest(from_broker(now, pulsar::stats_path(kOrders),
                                  stats_of({.name = "gone", .backlog = 40, .consumers = 0})))
              .has_value());
    CHECK_FALSE(testing::end_poll(inventory)->topics.at(0)->cursors.at(0).mark_delete);
  };
  CHECK(inspected_at(kStart));
  respond_at(kStart);
  CHECK(inspected_at(kStart + kMinute));
  respond_at(kStart + kMinute);
  CHECK_FALSE(inspected_at(kStart + 2 * kMinute));
  CHECK(inspected_at(kStart + 11 * kMinute));
}

TEST_CASE("replay uses the same refresh interval as live polling") {
  const auto interval = [](bool replay) {
    auto result = options();
    result.replay = replay;
    testing::Inventory inventory(result);
    inventory.begin_poll(kStart);
    feed_broker_stats(inventory, kStart,
                      broker_stats_of({{kOrders, {{.name = "gone", .backlog = 40, .consumers = 0}}}}));
    inventory.reconcile();
    CHECK(inventory.ingest(from_broker(kStart, pulsar::internal_stats_path(kOrders), internal_stats_json("7:19")))
              .has_value());
    CHECK(inventory
              .ingest(from_broker(kStart, pulsar::stats_path(kOrders),
                                  stats_of({.name = "gone", .backlog = 40, .consumers = 0})))
              .has_value());
    return find(*testing::end_poll(inventory), kOrders)->refresh_interval;
  };
  CHECK(interval(/*replay=*/true) == interval(/*replay=*/false));
  CHECK(interval(/*replay=*/true) == kHour * Duration{1});
}

TEST_CASE("after a rewind the topic is inspected until the cursor advances") {
  testing::Inventory inventory(options());
  const auto poll = [&](TimeMs now, std::int64_t backlog, const std::string& mark_delete) {
    inventory.begin_poll(now);
    feed_broker_stats(inventory, now,
                      broker_stats_of({{kOrders, {{.name = "sub", .backlog = backlog, .consumers = 1}}}}));
    inventory.reconcile();
    const bool requested = inspected_topics(inventory).contains(kOrders);
    if (requested) {
      (void)inventory.ingest(from_broker(now, pulsar::internal_stats_path(kOrders), internal_stats_json(mark_delete)));
      (void)inventory.ingest(
          from_broker(now, pulsar::stats_path(kOrders), stats_of({.name = "sub", .backlog = backlog, .consumers = 1})));
    }
    testing::end_poll(inventory);
    return requested;
  };
  CHECK(poll(kStart, /*backlog=*/50, "7:99"));            // inspected as a healthy sample
  CHECK(poll(kStart + kMinute, /*backlog=*/140, "7:9"));  // the backlog grew without publishes, which indicates a seek
  CHECK(poll(kStart + 2 * kMinute, /*backlog=*/90, "7:59"));  // the same consumer acknowledges again
  CHECK(testing::end_poll(inventory)->topics.at(0)->cursors.at(0).mark_delete == model::Position{7, 59});
}

TEST_CASE("a filter matches its tenant, namespace or topic, including partitions") {
  const inventory::Filter topic{.only_topics = {kOrders}};
  CHECK(topic.matches_topic(kOrders));
  CHECK(topic.matches_topic(kOrders + "-partition-3"));
  CHECK_FALSE(topic.matches_topic(kOther));
  CHECK_FALSE(topic.matches_topic(kOrders + "-partition-archive"));
  CHECK(topic.matches_tenant("acme"));
  CHECK_FALSE(topic.matches_namespace("acme/else"));
  const inventory::Filter ns{.only_namespaces = {"acme/shop"}};
  CHECK(ns.matches_topic(kOrders));
  CHECK(ns.matches_tenant("acme"));
  CHECK_FALSE(ns.matches_tenant("ac"));
  CHECK(inventory::Filter{}.matches_topic(kOrders));
}

TEST_CASE("requests for ten thousand namespaces are spread over several polls") {
  testing::Inventory inventory(options());
  std::string namespaces = "[";
  for (int i = 0; i < 10000; ++i) namespaces += fmt::format(R"({}"acme/ns-{}")", i > 0 ? "," : "", i);
  namespaces += "]";
  const std::map<pulsar::Endpoint, std::string> bodies{
      {pulsar::Endpoint::kVersion, "4.0.7"},
      {pulsar::Endpoint::kRuntimeConfiguration, R"({"clusterName":"c1"})"},
      {pulsar::Endpoint::kBookies, R"({"bookies":[]})"},
      {pulsar::Endpoint::kTenants, R"(["acme"])"},
      {pulsar::Endpoint::kNamespaces, namespaces},
      {pulsar::Endpoint::kPolicies, "{}"}};
  std::set<std::string> requested;
  int polls = 0;
  while (requested.size() < 20000 && polls < 40) {
    inventory.begin_poll(kStart + polls++ * kMinute);
    std::size_t in_this_poll = 0;
    for (auto requests = inventory.scheduler().topology_requests(); !requests.empty();
         requests = inventory.scheduler().topology_requests()) {
      for (const auto& request : requests) {
        ++in_this_poll;
        const bool of_namespace =
            request.endpoint == pulsar::Endpoint::kPolicies || request.endpoint == pulsar::Endpoint::kTopics;
        if (of_namespace) CHECK(requested.insert(request.path).second);
        const auto body = bodies.contains(request.endpoint) ? bodies.at(request.endpoint) : "[]";
        CAPTURE(request.path);
        REQUIRE(inventory.ingest(from_broker(kStart, request.path, body)).has_value());
      }
    }
    CHECK(in_this_poll <= 6000);
  }
  CHECK(requested.size() == 20000);
  CHECK(polls == 4);

  // Later refreshes of the namespaces send fewer requests per poll than the first discovery.
  for (; polls < 10; ++polls) {
    inventory.begin_poll(kStart + polls * kMinute);
    feed_topology(inventory, kStart + polls * kMinute);
  }
  inventory.begin_poll(kStart + polls * kMinute);
  CHECK(inventory.scheduler().topology_requests().size() == 1200);
}

TEST_CASE("topic views are rebuilt when the broker's system cursor names change") {
  testing::Inventory inventory(options());
  inventory.begin_poll(kStart);
  feed_broker_stats(inventory, kStart,
                    broker_stats_of({{kOrders, {{.name = "auditor", .backlog = 40, .consumers = 0}}}}));
  CHECK(find(*testing::end_poll(inventory), kOrders)->cursors.at(0).kind == model::CursorKind::kSubscription);
  inventory.begin_poll(kStart + kMinute);
  REQUIRE(inventory
              .ingest(from_broker(kStart + kMinute, pulsar::fixed_path(pulsar::Endpoint::kRuntimeConfiguration),
                                  R"({"additionalSystemCursorNames":"[auditor]"})"))
              .has_value());
  CHECK(find(*testing::end_poll(inventory), kOrders)->cursors.at(0).kind == model::CursorKind::kSystem);
}

TEST_CASE("a topic reported by two brokers belongs to the newer owner") {
  testing::Inventory inventory(options());
  const std::string old_broker = "broker-0:8080";
  const std::string new_broker = "broker-1:8080";
  TimeMs now = kStart;
  // The old owner still reports a consumer and high counters after the new owner has loaded the topic.
  const auto list = [&](const std::string& broker) {
    const bool is_old = broker == old_broker;
    const auto body = broker_stats_of({{kOrders, {{.name = "sub", .backlog = 40, .consumers = is_old ? 1 : 0}}}},
                                      is_old ? 5000 : 10 + (now - kStart) / kMinute);
    REQUIRE(inventory.ingest(from_broker(now, pulsar::fixed_path(pulsar::Endpoint::kBrokerStats), body, 200, broker))
                .has_value());
  };
  const auto poll = [&](const std::vector<std::string>& brokers) {
    inventory.begin_poll(now);
    const auto* brokers_list = R"(["broker-0:8080","broker-1:8080"])";
    REQUIRE(inventory.ingest(from_broker(now, pulsar::brokers_path("c1"), brokers_list)).has_value());
    for (const auto& broker : brokers) list(broker);
    now += kMinute;
    return *find(*testing::end_poll(inventory), kOrders);
  };
  CHECK(poll({old_broker}).owner == old_broker);
  const auto both = GENERATE(std::vector<std::string>{"broker-0:8080", "broker-1:8080"},
                             std::vector<std::string>{"broker-1:8080", "broker-0:8080"});
  for (int i = 0; i < 3; ++i) {
    const auto moved = poll(both);
    CHECK(moved.owner == new_broker);
    CHECK(moved.cursors.at(0).consumers == 0);
    CHECK(moved.epoch == 1);  // the old owner's stale counters cause no further loads to be counted
  }
  CHECK(poll({new_broker}).owner == new_broker);
  // The topic returns to the old owner once the new owner stops reporting it.
  CHECK(poll({old_broker}).owner == old_broker);
}

TEST_CASE("the backlog age is requested once a day if a TTL applies") {
  struct Row {
    const char* why;
    const char* version;
    const char* policies;
    const char* configuration;
    bool expected;
  };
  const Row kRows[] = {
      {.why = "a TTL of the namespace",
       .version = "2.10.5",
       .policies = R"({"message_ttl_in_seconds":60})",
       .configuration = "{}",
       .expected = true},
      {.why = "a TTL of the broker",
       .version = "4.0.7",
       .policies = "{}",
       .configuration = R"({"ttlDurationDefaultInSeconds":"60"})",
       .expected = true},
      {.why = "none",
       .version = "4.0.7",
       .policies = "{}",
       .configuration = R"({"ttlDurationDefaultInSeconds":"0"})",
       .expected = false},
      {.why = "the namespace disables the TTL",
       .version = "4.0.7",
       .policies = R"({"message_ttl_in_seconds":0})",
       .configuration = R"({"ttlDurationDefaultInSeconds":"60"})",
       .expected = false},
      {.why = "Pulsar 2.9 does not report the backlog age",
       .version = "2.9.3",
       .policies = R"({"message_ttl_in_seconds":60})",
       .configuration = "{}",
       .expected = false},
  };
  for (const auto& row : kRows) {
    INFO(row.why);
    testing::Inventory inventory(options());
    const auto requested = [&](TimeMs at) {
      inventory.begin_poll(at);
      feed_topology(inventory, at, "[\"" + kOrders + "\"]");
      for (const auto& [path, body] :
           {std::pair(pulsar::fixed_path(pulsar::Endpoint::kVersion), row.version),
            std::pair(pulsar::policies_path("acme/shop"), row.policies),
            std::pair(pulsar::fixed_path(pulsar::Endpoint::kRuntimeConfiguration), row.configuration)}) {
        REQUIRE(inventory.ingest(from_broker(at, path, body)).has_value());
      }
      feed_broker_stats(inventory, at, broker_stats_of({{kOrders, {{.name = "sub", .backlog = 5}}}}));
      inventory.reconcile();
      const auto requests = inventory.scheduler().next_inspection(kBroker);
      REQUIRE(requests.size() == 2);
      REQUIRE(inventory.ingest(from_broker(at, requests[0].path, internal_stats_json("7:19"))).has_value());
      REQUIRE(inventory.ingest(from_broker(at, requests[1].path, stats_of({.name = "sub", .backlog = 5}))).has_value());
      (void)inventory.end_poll();
      return pulsar::requests_backlog_age(requests[1].path);
    };
    CHECK(requested(kStart) == row.expected);
    CHECK_FALSE(requested(kStart + 7 * kHour));
    CHECK(requested(kStart + 25 * kHour) == row.expected);
  }
}

TEST_CASE("the backlog age is requested again for a new backlog of delayed messages") {
  testing::Inventory inventory(options());
  auto now = kStart;
  // Polls for two hours, and returns how often the backlog age was requested.
  const auto age_requests = [&](int delayed) {
    const SubscriptionSpec sub{.name = "sub", .backlog = delayed, .consumers = 1};
    auto stats = stats_of(sub);
    stats.insert(stats.find(R"("msgBacklog")"), fmt::format(R"("msgDelayed":{},)", delayed));
    int count = 0;
    for (const auto end = now + 2 * kHour; now < end; now += kMinute) {
      inventory.begin_poll(now);
      feed_topology(inventory, now, "[\"" + kOrders + "\"]");
      REQUIRE(inventory.ingest(from_broker(now, pulsar::fixed_path(pulsar::Endpoint::kVersion), "4.0.7")).has_value());
      REQUIRE(
          inventory.ingest(from_broker(now, pulsar::policies_path("acme/shop"), R"({"message_ttl_in_seconds":86400})"))
              .has_value());
      feed_broker_stats(inventory, now, broker_stats_of({{kOrders, {sub}}}));
      inventory.reconcile();
      for (const auto& request : inventory.scheduler().next_inspection(kBroker)) {
        const auto body = request.endpoint == pulsar::Endpoint::kStats ? stats : internal_stats_json("7:19");
        (void)inventory.ingest(from_broker(now, request.path, body));
        if (pulsar::requests_backlog_age(request.path)) ++count;
      }
      (void)inventory.end_poll();
    }
    return count;
  };
  CHECK(age_requests(/*delayed=*/5) == 1);
  CHECK(age_requests(/*delayed=*/0) == 0);
  CHECK(age_requests(/*delayed=*/5) == 1);
}

TEST_CASE("a deleted namespace is dropped once no broker reports its topics") {
  const std::string topic = "persistent://acme/ci/job";
  testing::Inventory inventory(options());
  const auto poll = [&](TimeMs at, bool deleted, bool loaded) {
    inventory.begin_poll(at);
    for (auto requests = inventory.scheduler().topology_requests(); !requests.empty();
         requests = inventory.scheduler().topology_requests()) {
      for (const auto& request : requests) {
        std::string body = "[]";
        if (request.endpoint == pulsar::Endpoint::kRuntimeConfiguration) body = R"({"clusterName":"c1"})";
        if (request.endpoint == pulsar::Endpoint::kVersion) body = "4.0.7";
        if (request.endpoint == pulsar::Endpoint::kTenants) body = R"(["acme"])";
        if (request.endpoint == pulsar::Endpoint::kNamespaces)
          body = deleted ? R"(["acme/shop"])" : R"(["acme/ci","acme/shop"])";
        if (request.endpoint == pulsar::Endpoint::kPolicies) body = "{}";
        if (request.endpoint == pulsar::Endpoint::kBookies) body = R"({"bookies":[]})";
        if (request.endpoint == pulsar::Endpoint::kTopics && request.path == pulsar::topics_path("acme/ci"))
          body = "[\"" + topic + "\"]";
        (void)inventory.ingest(from_broker(at, request.path, body));
      }
    }
    feed_broker_stats(
        inventory, at,
        loaded ? R"({"acme/ci":{"0x0_0xf":{"persistent":{")" + topic + R"(":{"subscriptions":{}}}}}})" : "{}");
    return testing::end_poll(inventory);
  };
  auto snapshot = poll(kStart, /*deleted=*/false, /*loaded=*/true);
  CHECK(find(*snapshot, topic) != nullptr);
  CHECK(snapshot->namespaces.contains("acme/ci"));
  CHECK(snapshot->namespaces.contains("acme/shop"));
  snapshot = poll(kStart + 10 * kMinute, /*deleted=*/true, /*loaded=*/true);
  CHECK(find(*snapshot, topic) != nullptr);
  snapshot = poll(kStart + 20 * kMinute, /*deleted=*/true, /*loaded=*/false);
  CHECK(find(*snapshot, topic) == nullptr);
  CHECK_FALSE(snapshot->namespaces.contains("acme/ci"));
  CHECK(snapshot->namespaces.contains("acme/shop"));
  CHECK_FALSE(inventory.state().topology.is_namespace_listed("acme/ci"));
}

TEST_CASE("the backlog quota in topic stats applies until the namespace quota changes") {
  testing::Inventory inventory(options());
  const auto quota_at = [&](TimeMs at, int of_namespace, int of_topic) {
    inventory.begin_poll(at);
    const auto policies =
        fmt::format(R"({{"backlog_quota_map":{{"destination_storage":{{"limitSize":{}}}}}}})", of_namespace);
    REQUIRE(inventory.ingest(from_broker(at, pulsar::policies_path("acme/shop"), policies)).has_value());
    feed_broker_stats(inventory, at, broker_stats_of({{kOrders, {{.name = "sub", .backlog = 5, .consumers = 0}}}}));
    if (of_topic != 0) {
      const auto stats = fmt::format(R"({{"backlogQuotaLimitSize":{},"subscriptions":{{}}}})", of_topic);
      REQUIRE(inventory.ingest(from_broker(at, pulsar::stats_path(kOrders), stats)).has_value());
    }
    const auto snapshot = testing::end_poll(inventory);
    return model::effective_quota(*snapshot, *find(*snapshot, kOrders)).limits.bytes;
  };
  CHECK(quota_at(kStart, /*of_namespace=*/100, /*of_topic=*/0) == 100);
  CHECK(quota_at(kStart + kMinute, /*of_namespace=*/100, /*of_topic=*/5000) == 5000);
  CHECK(quota_at(kStart + 2 * kMinute, /*of_namespace=*/100, /*of_topic=*/0) == 5000);
  CHECK(quota_at(kStart + 3 * kMinute, /*of_namespace=*/200, /*of_topic=*/0) == 200);
  CHECK(quota_at(kStart + 4 * kMinute, /*of_namespace=*/200, /*of_topic=*/0) == 200);
  CHECK(quota_at(kStart + 5 * kMinute, /*of_namespace=*/200, /*of_topic=*/5000) == 5000);
}

}  // namespace inventory_test
