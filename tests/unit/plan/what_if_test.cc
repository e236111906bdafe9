#include "plan/what_if.h"

#include "daemon/commands/what_if_text.h"
#include "pulsar/retention/protection.h"
#include "support/build_evaluation.h"
#include "support/catch.h"
#include "unit/report/samples.h"

namespace what_if_test {

using namespace tidemark;
using namespace tidemark::plan;
using model::State;
using report_samples::kDay;

namespace {

const std::string kTopic = "persistent://acme/orders/events";

struct SubscriptionSpec {
  State state = State::kOk;
  std::int64_t inactive_days = 0;
  std::int64_t ledger = 1;  // the cursor is at the start of this ledger
  int consumers = 0;
};

// One topic with two closed ledgers of 100 bytes, on day 100.
struct Cluster {
  testing::Poll snapshot;
  std::vector<model::CursorVerdict> verdicts;
  std::shared_ptr<model::TopicView> topic = std::make_shared<model::TopicView>();

  Cluster() {
    topic->name = kTopic;
    topic->ns = "acme/orders";
    topic->loaded = model::Loaded::kYes;
    topic->ledgers = model::Ledgers({{.id = 1, .entries = 10, .bytes = 100, .closed_ms = 1000},
                                     {.id = 2, .entries = 10, .bytes = 100, .closed_ms = 2000},
                                     {.id = 3, .entries = 0, .bytes = 0}});
    snapshot.topics.push_back(topic);
    auto& ns = snapshot.namespaces["acme/orders"];
    ns.policies_known = true;
    ns.retention = model::Retention{.minutes = 0, .megabytes = 0};
    snapshot.at_ms = 100 * kDay;
  }

  void add(const std::string& name, const SubscriptionSpec& spec) {
    auto verdict = report_samples::cursor(topic->name, name, spec.state);
    verdict.expiration_start_ms = snapshot.at_ms - spec.inactive_days * kDay;
    verdict.connection = spec.consumers > 0 ? model::Connection::kConnected : model::Connection::kIdle;
    verdict.consumers = spec.consumers;
    verdicts.push_back(verdict);
    model::CursorView cursor;
    cursor.name = name;
    cursor.mark_delete = model::Position{spec.ledger, -1};
    topic->cursors.push_back(cursor);
  }
  void pause(const std::string& name, std::int64_t days) {
    std::ranges::find(verdicts, std::string_view(name), &model::CursorVerdict::cursor)->longest_pause_ms = days * kDay;
  }

  // Adds the topic and the verdicts of `other`.
  void merge(const Cluster& other) {
    snapshot.topics.push_back(other.topic);
    verdicts.insert(verdicts.end(), other.verdicts.begin(), other.verdicts.end());
  }

  // Completes the verdicts from the topics as detector::evaluate() does, and runs the simulation.
  plan::ExpirationPreview expire_after_days(std::int64_t days, std::size_t max_entries = SIZE_MAX) const {
    const auto marked = snapshot.with_marks();
    auto complete = verdicts;
    std::size_t next = 0;
    for (const auto& view : snapshot.topics) {
      const auto protections = retention::Protections(marked).reasons_not_to_expire(*view);
      for (std::size_t i = 0; i < protections.size(); ++i, ++next) {
        complete.at(next).replicated = view->cursors[i].replicated;
        complete.at(next).expiration_protection = protections[i];
      }
    }
    return plan::what_if(marked, testing::build_evaluation(complete, snapshot), Duration{days * kDay}, max_entries);
  }
};

plan::ExpiringSubscription only(const plan::ExpirationPreview& result, Expiry expiry) {
  REQUIRE(result.subscriptions_by_expiry.at(expiry).size() == 1);
  return result.subscriptions_by_expiry.at(expiry)[0];
}

bool mentions(const plan::ExpirationPreview& result, std::string_view text) {
  return daemon::what_if_text(result, /*width=*/0).find(text) != std::string::npos;
}

}  // namespace

// The preview runs on day 100. "monthly" has been inactive for two days, so it expires on day 106.
TEST_CASE("the expiration preview gives an expiry date for every subscription without a consumer") {
  Cluster cluster;
  cluster.add("gone", {.state = State::kAbandoned, .inactive_days = 30});
  cluster.add("live", {.state = State::kOk, .inactive_days = 0, .ledger = 3, .consumers = 1});
  cluster.add("monthly",
              {.state = GENERATE(State::kOk, State::kIdle, State::kDelayed, State::kRewound, State::kUnknown),
               .inactive_days = 2,
               .ledger = 2});
  const auto result = cluster.expire_after_days(8);
  CHECK(only(result, Expiry::kNow).expires_ms == 100 * kDay);
  CHECK(only(result, Expiry::kLater).expires_ms == 106 * kDay);
  CHECK(result.frees.bytes == 100);
  CHECK(mentions(result, "It can delete 2 of 3 subscriptions."));
  CHECK(mentions(result, "1970-04-17 00:00 UTC"));
  CHECK_FALSE(mentions(result, "Do not set"));
}

TEST_CASE("the expiration preview applies the same conditions as the broker") {
  Cluster cluster;
  cluster.add("job", {.state = State::kIdle, .inactive_days = 2});
  SECTION("a subscription of unknown age can expire at once") {
    cluster.verdicts[0].expiration_start_ms = std::nullopt;
    CHECK(only(cluster.expire_after_days(8), Expiry::kNow).expires_ms == 100 * kDay);
  }
  SECTION("only some versions restart the timer when they load the topic") {
    cluster.topic->loaded = model::Loaded::kNo;
    for (const auto& [version, day] : {std::pair("4.0.7", 108), {"3.0.7", 106}, {"5.0.1", 106}, {"", 106}}) {
      cluster.snapshot.version = version;
      CHECK(only(cluster.expire_after_days(8), Expiry::kOnceLoaded).expires_ms == day * kDay);
    }
  }
  SECTION("a replicated subscription never expires") {
    cluster.topic->cursors[0].replicated = true;
    cluster.verdicts[0].protection = model::Protection::kReplicated;
    const auto result = cluster.expire_after_days(1);
    CHECK_FALSE(only(result, Expiry::kReplicated).expires_ms);
    CHECK(result.protected_or_silenced_count == 0);
    CHECK_FALSE(mentions(result, "0 of"));
  }
  SECTION("a subscription with an outdated consumer count is listed as unknown") {
    cluster.verdicts[0].consumers = 1;
    cluster.verdicts[0].connection = model::Connection::kUnknown;
    cluster.verdicts[0].state = State::kUnknown;
    CHECK(only(cluster.expire_after_days(8), Expiry::kUnknown).expires_ms == 106 * kDay);
    CHECK(mentions(cluster.expire_after_days(8), "Incomplete: 1 of 1 topic could not be read"));
  }
  SECTION("internal cursors are left out") {
    cluster.verdicts[0].kind = model::CursorKind::kReplicator;
    CHECK_FALSE(mentions(cluster.expire_after_days(1), " job "));
  }
}

TEST_CASE("the expiration preview lists a connected subscription that once paused longer than the expiration time") {
  Cluster cluster;
  cluster.add("weekly", {.state = State::kOk, .inactive_days = 0, .ledger = 3, .consumers = 1});
  cluster.pause("weekly", /*days=*/7);
  CHECK(only(cluster.expire_after_days(6), Expiry::kWouldHaveExpiredInPause).longest_pause_seconds == 7 * kDay / 1000);
  CHECK(cluster.expire_after_days(7).expiring == 0);
}

TEST_CASE("the expiration preview lists a partitioned subscription once, with its earliest expiry date") {
  Cluster all;
  all.snapshot.topics.clear();
  for (int i = 0; i < 3; ++i) {
    Cluster one;
    one.topic->name += "-partition-" + std::to_string(i);
    one.add(
        "half",
        {.state = i == 2 ? State::kOk : State::kAbandoned, .inactive_days = 30 + i, .ledger = 1, .consumers = i / 2});
    one.add("live", {.state = State::kOk, .inactive_days = 0, .ledger = 3, .consumers = 1});
    if (i == 1) one.verdicts[0].silence = model::Silence{.reason = "needed"};
    all.merge(one);
  }
  const auto result = all.expire_after_days(40);
  CHECK(only(result, Expiry::kLater).topic == kTopic);
  CHECK(only(result, Expiry::kLater).expires_ms == 109 * kDay);
  CHECK(mentions(result, "Some partitions have a consumer."));
  CHECK(result.protected_or_silenced_count == 1);
  CHECK(all.expire_after_days(31).frees.bytes == 200);
  CHECK(all.expire_after_days(10).frees.bytes == 400);
}

TEST_CASE("the expiration preview warns about protected and silenced subscriptions that expire now or later") {
  Cluster cluster;
  cluster.topic->loaded = GENERATE(model::Loaded::kYes, model::Loaded::kNo);
  const auto days = GENERATE(1, 30);
  SECTION("silenced") {
    cluster.add("yearly", {.state = State::kOk, .inactive_days = days});
    cluster.verdicts[0].silence = model::Silence{.reason = "read once a year"};
    CHECK(mentions(cluster.expire_after_days(7), "Silenced: read once a year.\n"));
  }
  SECTION("overridden") {
    cluster.add("monthly", {.state = State::kIdle, .inactive_days = days});
    cluster.verdicts[0].allowed_pause_ms = Duration{std::chrono::days{35}}.count();
    CHECK(mentions(cluster.expire_after_days(7), "\noverridden  monthly"));
    CHECK_FALSE(mentions(cluster.expire_after_days(40), "Do not set"));
  }
  SECTION("protected") {
    cluster.topic->name += "-DLQ";
    cluster.add("inspector", {.state = State::kIdle, .inactive_days = days});
    CHECK(mentions(cluster.expire_after_days(7), "Protected: "));
    CHECK(cluster.expire_after_days(7).frees.bytes == 0);
  }
  CHECK(daemon::what_if_text(cluster.expire_after_days(7), /*width=*/0)
            .starts_with("Do not set this expiration time: it would delete 1 silenced, protected or overridden"));
}

TEST_CASE("max_entries shortens the lists of the expiration preview but does not change its totals") {
  Cluster all;
  all.snapshot.topics.clear();
  for (std::int64_t i = 10; i < 30; ++i) {
    Cluster one;
    one.topic->name += std::to_string(i);
    one.topic->ledgers = model::Ledgers(
        {{.id = 1, .entries = 10, .bytes = 100 + i * 7 % 20, .closed_ms = 1000}, {.id = 2, .entries = 0, .bytes = 0}});
    one.add("gone", {.state = State::kAbandoned, .inactive_days = 30});
    all.merge(one);
  }
  auto expected = all.expire_after_days(10);
  auto& list = expected.subscriptions_by_expiry.at(Expiry::kNow);
  REQUIRE(list.size() == 20);
  CHECK(list[0].frees.bytes == 119);
  list.resize(3);
  expected.omitted = 17;
  CHECK(plan::what_if_json(all.expire_after_days(10, /*max_entries=*/3)) == plan::what_if_json(expected));
}

TEST_CASE("the expiration preview escapes control characters in subscription names") {
  Cluster cluster;
  cluster.add(report_samples::hostile_name(), {.state = State::kAbandoned, .inactive_days = 30});
  CHECK_FALSE(mentions(cluster.expire_after_days(10), "\x1b"));
}

}  // namespace what_if_test
