// Each reason to skip a planned removal, beside the nearest case that must be removed.
#include "cleanup/apply/recheck.h"

#include <fmt/format.h>

#include "support/catch.h"
#include "unit/builders/selectors.h"
#include "unit/builders/subscription_builder.h"
#include "unit/cleanup/fake_cluster.h"

namespace recheck_test {

using namespace tidemark;
using namespace tidemark::cleanup;
using namespace tidemark::plan;
using namespace tidemark::testing;
using model::Position;

namespace {

constexpr Position kLastEntry{.ledger_id = 19, .entry_id = 99};

// Where the subscription is. With kThreePartitions, the table's changes affect only the middle partition.
enum class Layout { kOneTopic, kThreePartitions, kScalable };

// A plan from a day ago that approves the subscription "gone". It has a backlog of 980 entries, or 9,800 bytes.
struct Scene {
  explicit Scene(Layout layout = Layout::kOneTopic, Duration broker_ahead = {}) : ahead(broker_ahead), cluster(ahead) {
    std::vector<std::string> names{layout == Layout::kScalable ? kScalableOrders : kOrders};
    if (layout == Layout::kThreePartitions)
      names = {kOrders + "-partition-0", kOrders + "-partition-1", kOrders + "-partition-2"};
    for (const std::string& name : names) cluster.add_topic(name).subscriptions.push_back(cluster.abandoned("gone"));
    changed_name = names[names.size() / 2];
    plan.created_ms = cluster.ago(kDay);
    plan_again();
  }

  FakeTopic& topic() { return cluster.topics.at(changed_name); }
  FakeSubscription& gone() { return topic()["gone"]; }
  plan::PlannedCursor& planned() {
    return *std::ranges::find(removal.cursors, changed_name, &plan::PlannedCursor::topic);
  }
  TimeMs ago(TimeMs age_ms) const { return cluster.ago(age_ms); }

  // Makes the plan show the cluster as it is now.
  void plan_again() { removal = cluster.plan_removal(std::string(model::without_partition(changed_name)), "gone"); }

  void plan_without_backlog() {
    for (auto& [name, partition] : cluster.topics) partition["gone"].mark_delete = kLastEntry;
    plan_again();
  }

  void add_reader(Position at) {
    topic().subscriptions.push_back(
        {.name = "reader-0123456789", .mark_delete = at, .consumers = 1, .is_durable = false});
  }

  void remove_live() {
    std::erase_if(topic().subscriptions, [](const FakeSubscription& one) { return one.name == "live"; });
  }

  // The broker deletes the ledgers before `first_kept`.
  void trim(std::int64_t first_kept) {
    std::erase_if(topic().ledgers, [&](const model::Ledger& ledger) { return ledger.id < first_kept; });
  }

  void set_message_header(const std::string& line) {
    const std::string suffix = changed_name.substr(changed_name.rfind('/')) + "/ledger/19/entry/99";
    cluster.respond(suffix, "");
    cluster.replies[suffix].message_headers = line + "\n";
  }

  void set_retention(std::int64_t minutes, std::int64_t megabytes) {
    cluster.respond("/retention",
                    fmt::format(R"({{"retentionTimeInMinutes":{},"retentionSizeInMB":{}}})", minutes, megabytes));
  }

  void set_size_quota(std::int64_t bytes, std::string_view policy = "consumer_backlog_eviction") {
    cluster.respond("/backlogQuotaMap",
                    fmt::format(R"({{"destination_storage":{{"limitSize":{},"policy":"{}"}}}})", bytes, policy));
  }

  void set_age_quota(TimeMs limit_ms) {
    cluster.respond(
        "/backlogQuotaMap",
        fmt::format(R"({{"message_age":{{"limitTime":{},"policy":"consumer_backlog_eviction"}}}})", limit_ms / 1000));
  }

  // Adds a second segment to the scalable topic and to the plan. Its backlog stays the same.
  void add_unchanged_segment() {
    cluster.respond("/scalable/acme/shop/orders",
                    fmt::format(R"({{"segments":{{"0":{{"segmentId":0,"state":"ACTIVE","createdAtMs":{0}}},)"
                                R"("1":{{"segmentId":1,"state":"ACTIVE","createdAtMs":{0}}}}}}})",
                                topic().created_ms));
    cluster.respond("/segments/1/stats",
                    R"({"storageSize":50,"subscriptions":{"gone":{"msgBacklog":5,"type":"Shared","consumers":[]}}})");
    planned().segments.push_back({.segment = 1, .backlog_entries = 5, .had_consumer = true});
  }

  // The backlog grows beyond a quota of 10,000 bytes, and the broker trims it to 9,000.
  void evict_by_size() {
    set_size_quota(10'000);
    topic().publish(50);
    gone().mark_delete = Position{11, 49};
  }

  // A TTL of ten days, which was already active for the plan, has just moved the cursor to `position`.
  void expire_to(Position position) {
    planned().moved_by_ttl = true;
    planned().backlog_age_seconds = 10 * kDay / 1000;
    gone().mark_delete = position;
    gone().expired_messages = 5;
    gone().expired_ms = gone().advanced_ms = ago(kMinute);
  }

  // The daemon, which uses the local clock, saw a consumer for the last time `age_ms` ago. The broker has forgotten it.
  void record_consumer(TimeMs age_ms) {
    SubscriptionBuilder daemon;
    daemon.topic.name = changed_name;
    daemon.cursor.name = "gone";
    const TimeMs seen_ms = ago(age_ms) - ahead.count();
    daemon.history.adjust_to_clock({.at_ms = seen_ms, .ahead = ahead});
    daemon.poll(seen_ms, {.consumers = 1});
    daemon.poll(seen_ms + kMinute);
    history = RecordedActivity(daemon.history);
  }

  Recheck check() {
    ClusterReader reader(cluster);
    REQUIRE(reader.connect(plan, {}).has_value());
    Result<LiveTopic> live = LiveTopic::read(reader, {&removal});
    REQUIRE(live.has_value());
    REQUIRE(live->check_functions(removal.subscription).has_value());
    for (const auto& [name, partition] : live->partitions()) {
      if (loads_topic) REQUIRE(live->refresh(name).has_value());
    }
    tracker.add_expected_removal(removal);
    tracker.removed.insert(removal.subscription);
    return recheck(plan, removal, *live, tracker,
                   {.silences = detector::Silences(silences), .overrides = overrides, .history = history});
  }

  // Returns "removed", or the reason to skip the subscription.
  std::string outcome() {
    const Decision decision = decide(check().guards, accepted);
    return decision ? "removed" : decision.error().reason;
  }

  Duration ahead;
  FakeCluster cluster;
  std::string changed_name;
  plan::Plan plan;
  plan::PlannedRemoval removal;
  plan::Approvals approvals;
  RemovalTracker tracker{approvals};
  std::vector<detector::SilenceRule> silences;
  config::Overrides overrides;
  RecordedActivity history;
  std::set<BlindSpot> accepted;
  bool loads_topic = true;
};

using Change = void (*)(Scene&);

struct Row {
  std::string_view name;
  std::string_view reason;  // a part of it
  Change both = [](Scene& /*s*/) {};
  Change skipped = [](Scene& /*s*/) {};
  Change removed = [](Scene& /*s*/) {};
};

// clang-format off
const std::vector<Row> kSignsOfUse{
    {.name = "a consumer is connected", .reason = "2 consumers are connected",
     .skipped = [](Scene& s) { s.gone().consumers = 2; },
     .removed = [](Scene& s) { s.topic()["live"].consumers = 2; }},
    {.name = "a consumer came and went before the plan was written", .reason = "a consumer was connected at",
     .skipped = [](Scene& s) { s.gone().flow_ms = s.ago(30 * kDay - 2 * kMinute); },
     .removed = [](Scene& s) { s.gone().flow_ms = s.ago(30 * kDay - kMinute); }},
    {.name = "a consumer came and went just after the plan", .reason = "a consumer was connected at",
     .both = [](Scene& s) { s.removal.inactive_since_ms = s.plan.created_ms; },
     .skipped = [](Scene& s) { s.gone().flow_ms = s.plan.created_ms + 1; },
     .removed = [](Scene& s) { s.gone().flow_ms = s.plan.created_ms; }},
    {.name = "only the daemon saw a consumer", .reason = "the daemon saw it in use",
     .skipped = [](Scene& s) { s.record_consumer(30 * kDay - 30 * kMinute); },
     .removed = [](Scene& s) { s.record_consumer(30 * kDay + 30 * kMinute); }},
    {.name = "the cursor has advanced", .reason = "the position moved from 10:19 to 10:20",
     .skipped = [](Scene& s) { s.gone().mark_delete = Position{10, 20}; },
     .removed = [](Scene& s) { s.topic().publish(1); }},
    {.name = "the cursor was rewound", .reason = "the position moved from 10:19 to 10:18",
     .skipped = [](Scene& s) { s.gone().mark_delete = Position{10, 18}; }},
    {.name = "the cursor has left the end of its ledger", .reason = "the position moved",
     .both = [](Scene& s) { s.planned().mark_delete = Position{10, 99}; },
     .skipped = [](Scene& s) { s.gone().mark_delete = Position{12, -1}; },
     .removed = [](Scene& s) { s.gone().mark_delete = Position{11, -1}; }},
    {.name = "the cursor's ledger was deleted", .reason = "the position moved",
     .both = [](Scene& s) { s.trim(12); },
     .skipped = [](Scene& s) { s.gone().mark_delete = Position{12, -1}; }},
    {.name = "single messages were acknowledged", .reason = "the acknowledged ranges changed from 1 to 2 entries",
     .both = [](Scene& s) { s.planned().acked_entries = 1; },
     .skipped = [](Scene& s) { s.gone().acknowledged_ranges = "(10:85..10:87]"; },
     .removed = [](Scene& s) { s.gone().acknowledged_ranges = "(10:85..10:86]"; }},
    {.name = "the cursor was reset to the same position", .reason = "reset to the same position",
     .skipped = [](Scene& s) { ++s.gone().cursor_ledger.entry_id; },
     .removed = [](Scene& s) { s.gone().cursor_ledger = {6, 0}; }},
    {.name = "the cursor ledger grew without a check of the TTL", .reason = "reset to the same position",
     .both = [](Scene& s) { s.gone().cursor_ledger.entry_id += 10; },
     .skipped = [](Scene& s) { s.gone().expired_ms = s.ago(2 * kDay); },
     .removed = [](Scene& s) { s.gone().expired_ms = s.ago(kMinute); }},
    {.name = "the cursor ledger grew faster than by checks of the TTL", .reason = "reset to the same position",
     .both = [](Scene& s) { s.gone().expired_ms = s.ago(kMinute); },
     .skipped = [](Scene& s) { s.gone().cursor_ledger.entry_id += 24 * 360; },
     .removed = [](Scene& s) { s.gone().cursor_ledger.entry_id += 24 * 12; }},
    {.name = "the cursor was reset after its ledger rolled over", .reason = "reset to the same position",
     .skipped = [](Scene& s) { s.gone().cursor_ledger = {6, 1}; },
     .removed = [](Scene& s) { s.gone().cursor_ledger = {6, 0}; }},
    {.name = "the subscription was created again", .reason = "the subscription was deleted and created again",
     .skipped = [](Scene& s) { s.gone().created_ms = s.ago(29 * kDay); },
     .removed = [](Scene& s) { s.gone().created_ms = s.ago(30 * kDay); }},
    {.name = "the topic was created again", .reason = "the topic was deleted and created again",
     .skipped = [](Scene& s) { ++s.topic().created_ms; }},
};

const std::vector<Row> kMovesByTheBroker{
    {.name = "the plan knew of no TTL", .reason = "the position moved",
     .both = [](Scene& s) { s.expire_to({10, 99}); },
     .skipped = [](Scene& s) { s.planned().moved_by_ttl = false; }},
    {.name = "a TTL cannot rewind", .reason = "the position moved",
     .skipped = [](Scene& s) { s.expire_to({10, 18}); },
     .removed = [](Scene& s) { s.expire_to({10, 20}); }},
    {.name = "nothing has expired", .reason = "the position moved",
     .both = [](Scene& s) { s.expire_to({10, 99}); },
     .skipped = [](Scene& s) { s.gone().expired_messages = 0; }},
    {.name = "the last expiry was before the plan", .reason = "the position moved",
     .both = [](Scene& s) { s.expire_to({10, 99}); },
     .skipped = [](Scene& s) { s.gone().expired_ms = s.gone().advanced_ms = s.ago(kDay + 1); }},
    {.name = "the cursor has passed messages that are too young to expire", .reason = "the position moved",
     .skipped = [](Scene& s) { s.expire_to({18, 0}); },
     .removed = [](Scene& s) { s.expire_to({16, 0}); }},
    {.name = "a reload may hide a consumer behind the TTL", .reason = "which would hide a consumer",
     .both = [](Scene& s) { s.expire_to({10, 99}); },
     .skipped = [](Scene& s) { s.topic().loaded_ms = s.ago(kDay - 1); },
     .removed = [](Scene& s) { s.topic().loaded_ms = s.ago(kDay); }},
    {.name = "the quota does not evict", .reason = "the position moved",
     .both = [](Scene& s) { s.evict_by_size(); },
     .skipped = [](Scene& s) { s.set_size_quota(10'000, "producer_exception"); }},
    {.name = "a reset has skipped more than an eviction", .reason = "the position moved",
     .both = [](Scene& s) { s.evict_by_size(); },
     .skipped = [](Scene& s) { s.gone().mark_delete = Position{12, 50}; },
     .removed = [](Scene& s) { s.gone().mark_delete = Position{12, 49}; }},
    {.name = "a reset has skipped less than an eviction", .reason = "the position moved",
     .both = [](Scene& s) { s.set_size_quota(10'000); },
     .skipped = [](Scene& s) { s.gone().mark_delete = Position{10, 25}; },
     .removed = [](Scene& s) { s.evict_by_size(); s.topic().publish(95); }},
    {.name = "the backlog has not reached the quota", .reason = "the position moved",
     .both = [](Scene& s) { s.set_size_quota(11'000); s.gone().mark_delete = Position{10, 99}; },
     .skipped = [](Scene& s) { s.topic().publish(90); },
     .removed = [](Scene& s) { s.topic().publish(125); }},
    {.name = "an eviction by size would first have moved a slower cursor", .reason = "the position moved",
     .both = [](Scene& s) { s.evict_by_size(); },
     .skipped = [](Scene& s) { s.topic()["live"].mark_delete = Position{11, 29}; },
     .removed = [](Scene& s) { s.topic()["live"].mark_delete = Position{11, 48}; }},
    {.name = "an eviction by age would first have moved a slower cursor", .reason = "the position moved",
     .both = [](Scene& s) { s.set_age_quota(9 * kDay); s.gone().mark_delete = Position{12, -1}; },
     .skipped = [](Scene& s) { s.topic()["live"].mark_delete = Position{11, 98}; },
     .removed = [](Scene& s) { s.topic()["live"].mark_delete = Position{11, 99}; }},
    {.name = "an eviction cannot rewind", .reason = "the position moved",
     .both = [](Scene& s) { s.evict_by_size(); },
     .skipped = [](Scene& s) { s.topic().publish(500); s.set_size_quota(15'000); s.gone().mark_delete = Position{10, 18}; },
     .removed = [](Scene& s) { s.trim(11); }},
    {.name = "a consumer came and went beside an eviction", .reason = "a consumer was connected at",
     .both = [](Scene& s) { s.evict_by_size(); },
     .skipped = [](Scene& s) { s.gone().flow_ms = s.ago(kHour); }},
    {.name = "a reload may hide a consumer behind an eviction", .reason = "which would hide a consumer",
     .both = [](Scene& s) { s.evict_by_size(); },
     .skipped = [](Scene& s) { s.topic().loaded_ms = s.ago(kHour); }},
    {.name = "the skipped ledger is younger than the age quota", .reason = "the position moved",
     .both = [](Scene& s) { s.set_age_quota(9 * kDay + 12 * kHour); },
     .skipped = [](Scene& s) { s.gone().mark_delete = Position{13, -1}; },
     .removed = [](Scene& s) { s.gone().mark_delete = Position{12, -1}; }},
    {.name = "the skipped ledger is younger than the age quota, and deleted", .reason = "the position moved",
     .both = [](Scene& s) { s.set_age_quota(8 * kDay + 12 * kHour); },
     .skipped = [](Scene& s) { s.gone().mark_delete = Position{13, -1}; s.trim(13); },
     .removed = [](Scene& s) { s.gone().mark_delete = Position{12, -1}; s.trim(12); }},
    {.name = "the open ledger is younger than the age quota", .reason = "the position moved",
     .both = [](Scene& s) { s.topic().publish(5); s.gone().mark_delete = Position{20, -1}; s.trim(20); },
     .skipped = [](Scene& s) { s.set_age_quota(3 * kDay); },
     .removed = [](Scene& s) { s.set_age_quota(kDay); }},
    {.name = "an age quota would also have expired a slower cursor's messages", .reason = "the position moved",
     .both = [](Scene& s) { s.set_age_quota(9 * kDay); s.gone().mark_delete = Position{12, 50}; s.gone().expired_messages = 9; s.gone().advanced_ms = s.ago(kHour); },
     .skipped = [](Scene& s) { s.topic()["live"].mark_delete = Position{12, 49}; },
     .removed = [](Scene& s) { s.topic()["live"].mark_delete = Position{12, 50}; }},
    {.name = "an age quota skips part of a ledger only by expiring messages", .reason = "the position moved",
     .both = [](Scene& s) { s.set_age_quota(9 * kDay); s.gone().mark_delete = Position{12, 50}; s.gone().expired_messages = 9; },
     .skipped = [](Scene& s) { s.gone().advanced_ms = s.ago(kDay + 1); },
     .removed = [](Scene& s) { s.gone().advanced_ms = s.ago(kHour); }},
};

const std::vector<Row> kChangesToWhatWasShown{
    {.name = "there is a backlog where there was none", .reason = "the plan showed none",
     .skipped = [](Scene& s) { s.plan_without_backlog(); s.topic().publish(1); },
     .removed = [](Scene& s) { s.plan_without_backlog(); }},
    {.name = "a backlog may grow, on any partition", .reason = "the plan showed none",
     .both = [](Scene& s) { s.plan_without_backlog(); },
     .skipped = [](Scene& s) { s.topic().publish(500); },
     .removed = [](Scene& s) { s.cluster.topics.begin()->second.publish(1); s.plan_again(); s.topic().publish(500); }},
    {.name = "only the position shows the new backlog", .reason = "the plan showed none",
     .both = [](Scene& s) { s.plan_without_backlog(); s.gone().backlog_counter = 0; },
     .skipped = [](Scene& s) { s.topic().publish(1); }},
    {.name = "only a drifting counter shows the new backlog", .reason = "the plan showed none",
     .both = [](Scene& s) { s.gone().backlog_counter = 7; s.plan_without_backlog(); },
     .skipped = [](Scene& s) { s.gone().backlog_counter = 8; }},
    {.name = "the broker counts delayed messages", .reason = "delayed messages that the plan did not show",
     .both = [](Scene& s) { s.gone().delayed_messages = 1; },
     .removed = [](Scene& s) { s.removal.has_delayed_messages = true; }},
    {.name = "a sampled message is delayed", .reason = "delayed messages that the plan did not show",
     .skipped = [](Scene& s) { s.set_message_header("X-Pulsar-deliver-at-time: " + format_iso8601(s.ago(-kDay))); },
     .removed = [](Scene& s) { s.set_message_header("X-Pulsar-deliver-at-time: " + format_iso8601(s.ago(kDay))); }},
    {.name = "a faster subscription waits for delayed messages", .reason = "delayed messages that the plan did not show",
     .both = [](Scene& s) { s.topic().publish(1); s.topic()["live"].delayed_messages = 1; },
     .removed = [](Scene& s) { s.topic()["live"].consumers = 0; }},
    {.name = "it has become the last subscription", .reason = "not cover this risk: The topic loses its last subscription",
     .both = [](Scene& s) { s.remove_live(); s.cluster.configuration["brokerDeleteInactiveTopicsEnabled"] = "false"; },
     .removed = [](Scene& s) { s.removal.cautions = {plan::Risk::kLastSubscription}; }},
    {.name = "the broker would now delete the topic", .reason = "will delete the topic",
     .both = [](Scene& s) { s.remove_live(); s.removal.cautions = {plan::Risk::kLastSubscription}; },
     .removed = [](Scene& s) { s.removal.cautions.insert(plan::Risk::kTopicDeletion); }},
    {.name = "the backlog was offloaded", .reason = "tiered storage",
     .both = [](Scene& s) { s.topic().ledgers[0].offloaded = true; },
     .removed = [](Scene& s) { s.removal.cautions = {plan::Risk::kTieredStorage}; }},
    {.name = "no other subscription keeps the offloaded ledger", .reason = "tiered storage",
     .both = [](Scene& s) { s.topic().ledgers[0].offloaded = true; },
     .skipped = [](Scene& s) { s.topic()["live"].mark_delete = Position{11, 0}; },
     .removed = [](Scene& s) { s.topic()["live"].mark_delete = Position{10, 0}; }},
    {.name = "the topic has become geo-replicated", .reason = "geo-replicated",
     .both = [](Scene& s) { s.cluster.respond("/namespaces/acme/shop", R"({"replication_clusters":["fake","peer"]})"); },
     .removed = [](Scene& s) { s.removal.cautions = {plan::Risk::kGeoReplicated}; }},
    {.name = "the topic was loaded again", .reason = "may have been unloaded",
     .skipped = [](Scene& s) { s.topic().loaded_ms = s.ago(kDay - 1); },
     .removed = [](Scene& s) { s.planned().position_ms = s.topic().loaded_ms = s.ago(kDay - 1); }},
    {.name = "the topic was loaded again, and nobody confirmed that", .reason = "may have been unloaded",
     .both = [](Scene& s) { s.topic().loaded_ms = s.ago(kHour); },
     .removed = [](Scene& s) { s.removal.cautions = {plan::Risk::kUnloadedSincePlan}; }},
    {.name = "an unloaded topic was loaded and unloaded again", .reason = "may have been unloaded",
     .both = [](Scene& s) { s.topic().is_unloaded = true; s.plan_again(); },
     .skipped = [](Scene& s) { s.topic().loaded_ms = s.ago(kHour); }},
    {.name = "an unloaded topic was unloaded again, and is loaded now", .reason = "may have been unloaded",
     .both = [](Scene& s) { s.topic().is_unloaded = true; s.plan_again(); s.topic().is_unloaded = false; },
     .skipped = [](Scene& s) { s.topic().loaded_ms = s.ago(kHour); }},
    {.name = "a dry run finds the topic unloaded", .reason = "may have been unloaded",
     .both = [](Scene& s) { s.topic().is_unloaded = true; s.loads_topic = false; s.accepted = {BlindSpot::kUnloadedTopic}; },
     .removed = [](Scene& s) { s.plan_again(); }},
    {.name = "the retention time is shorter", .reason = "retention is now shorter",
     .both = [](Scene& s) { s.removal.retention_policy = {.minutes = 60, .megabytes = -1}; },
     .skipped = [](Scene& s) { s.set_retention(59, -1); },
     .removed = [](Scene& s) { s.set_retention(60, -1); }},
    {.name = "the retention size has become limited", .reason = "retention is now shorter",
     .both = [](Scene& s) { s.removal.retention_policy = {.minutes = 60, .megabytes = -1}; },
     .skipped = [](Scene& s) { s.set_retention(-1, 1000); },
     .removed = [](Scene& s) { s.set_retention(-1, -1); }},
    {.name = "--include waives a dead letter that the plan did not show", .reason = "not cover this risk: Included on request",
     .both = [](Scene& s) { s.set_message_header("X-Pulsar-PROPERTY-REAL_TOPIC: t"); s.plan.include = {model::Protection::kDeadLetter}; },
     .removed = [](Scene& s) { s.removal.cautions = {plan::Risk::kDeadLetter}; }},
    {.name = "--include waives a replication that the plan did not show", .reason = "not cover this risk: Included on request",
     .both = [](Scene& s) { s.gone().is_replicated = true; s.plan.include = {model::Protection::kReplicated}; },
     .removed = [](Scene& s) { s.removal.cautions = {plan::Risk::kReplicated}; }},
};

const std::vector<Row> kReasonsToKeep{
    {.name = "it has the keep property", .reason = "silenced: audit",
     .skipped = [](Scene& s) { s.gone().properties = R"({"tidemark.keep":"audit"})"; },
     .removed = [](Scene& s) { s.gone().properties = R"({"tidemark.keep":"false"})"; }},
    {.name = "a silence is configured", .reason = "silenced: yearly",
     .skipped = [](Scene& s) { s.silences = {{by_subscription("gone"), {.reason = "yearly"}}}; },
     .removed = [](Scene& s) { s.silences = {{by_subscription("gon"), {.reason = "yearly"}}}; }},
    {.name = "an override allows a longer pause", .reason = "detect.overrides allows",
     .skipped = [](Scene& s) { s.overrides = {{by_subscription("gone"), Duration{29 * kDay + 1}}}; },
     .removed = [](Scene& s) { s.overrides = {{by_subscription("gone"), Duration{29 * kDay}}}; }},
    {.name = "an override is longer than the one in the plan", .reason = "detect.overrides allows",
     .both = [](Scene& s) { s.overrides = {{by_subscription("gone"), Duration{45 * kDay}}}; },
     .skipped = [](Scene& s) { s.removal.abandoned_after = Duration{44 * kDay}; },
     .removed = [](Scene& s) { s.removal.abandoned_after = Duration{45 * kDay}; }},
    {.name = "it is replicated", .reason = "protected: the subscription is replicated",
     .skipped = [](Scene& s) { s.gone().is_replicated = true; },
     .removed = [](Scene& s) { s.topic()["live"].is_replicated = true; }},
    {.name = "it keeps dead letters", .reason = "dead-letter",
     .skipped = [](Scene& s) { s.set_message_header(R"(X-Pulsar-PROPERTY: {"REAL_TOPIC":"t"})"); },
     .removed = [](Scene& s) { s.set_message_header(R"(X-Pulsar-PROPERTY: {"name":"REAL_TOPIC"})"); }},
    {.name = "the topic has a shadow topic", .reason = "a shadow topic reads",
     .skipped = [](Scene& s) { s.cluster.respond("/shadowTopics", R"(["persistent://acme/shop/view"])"); },
     .removed = [](Scene& s) { s.cluster.respond("/shadowTopics", "[]"); }},
    {.name = "a function uses it", .reason = "still registered",
     .both = [](Scene& s) { s.cluster.respond("/functions/acme/shop", R"(["enrich"])"); },
     .skipped = [](Scene& s) { s.cluster.respond("/enrich", R"({"subName":"gone","inputSpecs":{"acme/shop/orders":{}}})"); },
     .removed = [](Scene& s) { s.cluster.respond("/enrich", R"({"subName":"gone","inputSpecs":{"acme/shop/other":{}}})"); }},
    {.name = "a reader needs the ledgers", .reason = "a connected reader",
     .skipped = [](Scene& s) { s.add_reader({15, 0}); },
     .removed = [](Scene& s) { s.add_reader(kLastEntry); }},
    {.name = "the broker would delete the topic with its other subscriptions", .reason = "delete_when_subscriptions_caught_up",
     .both = [](Scene& s) { s.cluster.configuration["brokerDeleteInactiveTopicsMode"] = "delete_when_subscriptions_caught_up"; },
     .removed = [](Scene& s) { s.cluster.respond("/inactiveTopicPolicies", R"({"deleteWhileInactive":false})"); }},
};

const std::vector<Row> kUnknowns{
    {.name = "its position is unknown", .reason = "position is unknown; try again",
     .skipped = [](Scene& s) { s.gone().mark_delete.reset(); },
     .removed = [](Scene& s) { s.topic()["live"].mark_delete.reset(); }},
    {.name = "another position is unknown beside a reader", .reason = "'live' has no known position; try again",
     .both = [](Scene& s) { s.add_reader(kLastEntry); },
     .skipped = [](Scene& s) { s.topic()["live"].mark_delete.reset(); }},
    {.name = "the messages are encrypted", .reason = "could not be inspected",
     .both = [](Scene& s) { s.set_message_header("X-Pulsar-Is-Encrypted: true"); },
     .removed = [](Scene& s) { s.accepted = {BlindSpot::kMessages}; }},
    {.name = "only the metadata was read", .reason = "only the topic's metadata was read",
     .skipped = [](Scene& s) { s.loads_topic = false; }},
};

const std::vector<Row> kOneTopicRows{
    {.name = "an internal cursor was edited into the plan", .reason = "compaction cursor",
     .skipped = [](Scene& s) { s.removal.subscription = s.gone().name = "__compaction"; },
     .removed = [](Scene& s) { s.removal.subscription = s.gone().name = "compaction"; }},
};

const std::vector<Row> kPartitionRows{
    {.name = "the plan omits a partition", .reason = "partition-1, which is not in the plan",
     .both = [](Scene& s) { s.removal.cursors.erase(s.removal.cursors.begin() + 1); },
     .removed = [](Scene& s) { s.topic().subscriptions.pop_back(); }},
    {.name = "a consumer is on one partition", .reason = "1 consumer is connected (partition-1)",
     .skipped = [](Scene& s) { s.gone().consumers = 1; }},
    {.name = "a partition without the subscription has dead letters", .reason = "dead-letter",
     .both = [](Scene& s) { s.topic().subscriptions.pop_back(); },
     .skipped = [](Scene& s) { s.set_message_header("X-Pulsar-PROPERTY-REAL_TOPIC: t"); }},
    {.name = "a partition without the subscription cannot be inspected", .reason = "could not be inspected",
     .both = [](Scene& s) { s.topic().subscriptions.pop_back(); },
     .skipped = [](Scene& s) { s.set_message_header("X-Pulsar-Is-Encrypted: true"); }},
};

const std::vector<Row> kScalableRows{
    {.name = "a consumer is connected", .reason = "1 consumer is connected",
     .skipped = [](Scene& s) { s.gone().consumers = 1; }},
    {.name = "the metrics show a consumer that came and went", .reason = "a consumer was connected at",
     .skipped = [](Scene& s) { s.gone().flow_ms = s.ago(kHour); },
     .removed = [](Scene& s) { s.topic()["live"].flow_ms = s.ago(kHour); }},
    {.name = "the segments were replaced", .reason = "segments have been replaced",
     .skipped = [](Scene& s) { ++s.topic().created_ms; }},
    {.name = "the backlog has shrunk", .reason = "the backlog has shrunk",
     .skipped = [](Scene& s) { s.gone().mark_delete = Position{10, 20}; },
     .removed = [](Scene& s) { s.topic().publish(1); }},
    {.name = "the backlog has shrunk without a TTL", .reason = "the backlog has shrunk",
     .both = [](Scene& s) { s.gone().mark_delete = Position{10, 20}; },
     .removed = [](Scene& s) { s.planned().moved_by_ttl = true; }},
    {.name = "a TTL cannot be verified without the metrics", .reason = "the backlog has shrunk",
     .both = [](Scene& s) { s.gone().mark_delete = Position{10, 20}; s.planned().moved_by_ttl = true; },
     .skipped = [](Scene& s) { s.cluster.has_metrics = false; }},
    {.name = "the first consumer has connected", .reason = "a consumer has connected",
     .both = [](Scene& s) { s.planned().segments[0].had_consumer = false; },
     .removed = [](Scene& s) { s.gone().type = "None"; }},
    {.name = "a growing backlog can hide a consumer", .reason = "apply it within an hour",
     .both = [](Scene& s) { s.cluster.has_metrics = false; s.topic().publish(20); },
     .removed = [](Scene& s) { s.plan.created_ms = s.ago(59 * kMinute); }},
    {.name = "a growing backlog on the first of two segments can hide a consumer", .reason = "apply it within an hour",
     .both = [](Scene& s) { s.cluster.has_metrics = false; s.add_unchanged_segment(); },
     .skipped = [](Scene& s) { s.topic().publish(20); }},
    {.name = "there is a backlog where there was none", .reason = "the plan showed none",
     .both = [](Scene& s) { s.plan_without_backlog(); },
     .skipped = [](Scene& s) { s.topic().publish(1); }},
    {.name = "a reader has a backlog", .reason = "a connected reader",
     .skipped = [](Scene& s) { s.add_reader({15, 0}); },
     .removed = [](Scene& s) { s.add_reader(kLastEntry); }},
    {.name = "nobody has confirmed that the messages are not inspected", .reason = "could not be inspected",
     .skipped = [](Scene& s) { s.accepted.clear(); }},
};
// clang-format on

void check_rows(const std::vector<Row>& rows, Layout layout, Duration broker_ahead = {}) {
  for (const Row& row : rows) {
    const auto outcome_after = [&](Change change) {
      Scene scene(layout, broker_ahead);
      if (layout == Layout::kScalable) scene.accepted = {BlindSpot::kMessages};
      row.both(scene);
      change(scene);
      return scene.outcome();
    };
    INFO(row.name);
    const std::string reason = outcome_after(row.skipped);
    INFO("the skipped case gave: " << reason);
    CHECK(reason.find(row.reason) != std::string::npos);
    CHECK(outcome_after(row.removed) == "removed");
  }
}

}  // namespace

TEST_CASE("recheck skips a subscription for each reason, and removes the nearest case without it") {
  const Layout layout = GENERATE(Layout::kOneTopic, Layout::kThreePartitions);
  const int broker_hours_ahead = GENERATE(0, 2, -2);
  CAPTURE(layout, broker_hours_ahead);
  for (const std::vector<Row>* rows :
       {&kSignsOfUse, &kMovesByTheBroker, &kChangesToWhatWasShown, &kReasonsToKeep, &kUnknowns})
    check_rows(*rows, layout, std::chrono::hours{broker_hours_ahead});
}

TEST_CASE("recheck has reasons that depend on the kind of topic") {
  check_rows(kOneTopicRows, Layout::kOneTopic);
  check_rows(kPartitionRows, Layout::kThreePartitions);
  check_rows(kScalableRows, Layout::kScalable);
}

TEST_CASE("a warning about the topic covers all its removals, and one about a subscription covers only that one") {
  Scene scene;
  plan::PlannedRemoval other;
  other.subscription = "other";
  other.cautions = {plan::Risk::kLastSubscription, plan::Risk::kTopicDeletion, plan::Risk::kReplicated};
  scene.tracker.add_expected_removal(other);
  scene.tracker.cancel_removal(other.subscription);  // It is already gone.
  scene.remove_live();
  CHECK(scene.outcome() == "removed");

  scene.plan.include = {model::Protection::kReplicated};
  scene.gone().is_replicated = true;
  CHECK(scene.outcome() != "removed");
}

TEST_CASE("a cancelled removal changes the protections of the others") {
  Scene scene;
  scene.topic().subscriptions.push_back(scene.cluster.abandoned("twin"));
  scene.add_reader({15, 0});
  const plan::PlannedRemoval twin = scene.cluster.plan_removal(kOrders, "twin");
  ClusterReader reader(scene.cluster);
  REQUIRE(reader.connect(scene.plan, {}).has_value());
  Result<LiveTopic> live = LiveTopic::read(reader, {&twin, &scene.removal});
  REQUIRE(live.has_value());
  REQUIRE(live->refresh(kOrders).has_value());
  RemovalTracker tracker(scene.approvals);
  const auto is_permitted = [&] {
    return decide(recheck(scene.plan, scene.removal, *live, tracker, {.history = scene.history}).guards).has_value();
  };

  tracker.add_expected_removal(scene.removal);
  CHECK(is_permitted());  // The twin keeps the reader's ledgers.
  tracker.add_expected_removal(twin);
  CHECK_FALSE(is_permitted());
  tracker.cancel_removal(twin.subscription);
  CHECK(is_permitted());
}

}  // namespace recheck_test
