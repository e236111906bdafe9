// Polls and evaluates a small topic as the daemon does. Broker stats cannot show that its oldest ledger is overdue for
// deletion, or that its open ledger is acknowledged.
#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <cstdint>
#include <string>

#include "base/time.h"
#include "detector/evaluate.h"
#include "detector/naming/patterns.h"
#include "detector/thresholds.h"
#include "history/history.h"
#include "model/finding.h"
#include "model/results/evaluation.h"
#include "model/rule_id.h"
#include "poller/inventory/inventory.h"
#include "poller/inventory/schedule/request.h"
#include "pulsar/paths.h"
#include "support/catch.h"
#include "support/poll.h"
#include "unit/builders/times.h"
#include "unit/poller/inventory/polling.h"
#include "unit/poller/inventory/responses.h"

namespace lasting_findings_test {

using namespace tidemark;
using namespace tidemark::testing;

namespace {

// The sampling of healthy topics would inspect the only topic in every poll. On a large cluster, its turn is rare.
inventory::Options options_without_sampling() {
  inventory::Options result = options();
  result.healthy_sample_ratio = 0;
  return result;
}

class MonitoredTopic {
 public:
  // Polls once a minute, and returns how many polls had a finding of `rule`.
  int count_findings(TimeMs length, model::RuleId rule) {
    int count = 0;
    for (const TimeMs end = now_ + length; now_ < end; now_ += kMinute)
      count += std::ranges::count(poll().findings, rule, &model::Finding::rule) > 0 ? 1 : 0;
    return count;
  }

  detector::Thresholds thresholds;
  std::int64_t retention_minutes = 0;
  SubscriptionSpec subscription{.backlog = 10, .consumers = 0};
  int inspections = 0;

 private:
  void respond(const inventory::Request& request) {
    std::string body = internal_info_json(/*cursor_ledger=*/9);
    if (request.endpoint == pulsar::Endpoint::kStats) body = stats_of(subscription);
    if (request.endpoint == pulsar::Endpoint::kInternalStats) {
      body = internal_stats_json(fmt::format("8:{}", 49 - subscription.backlog));
      ++inspections;
    }
    REQUIRE(inventory_.ingest(from_broker(now_, request.path, body)).has_value());
  }

  results::Evaluation poll() {
    inventory_.begin_poll(now_);
    feed_topology(inventory_, now_, fmt::format(R"(["{}"])", kOrders));
    const std::string policies = fmt::format(
        R"({{"retention_policies":{{"retentionTimeInMinutes":{},"retentionSizeInMB":-1}}}})", retention_minutes);
    REQUIRE(inventory_.ingest(from_broker(now_, pulsar::policies_path("acme/shop"), policies)).has_value());
    disable_topic_policies(inventory_, now_);
    std::string broker_stats = broker_stats_of({{kOrders, {subscription}}});
    boost::replace_first(broker_stats, R"("backlogSize":1000)",
                         fmt::format(R"("backlogSize":{})", 10 * subscription.backlog));
    feed_broker_stats(inventory_, now_, broker_stats);
    inventory_.reconcile();
    for (const inventory::Request& request : inventory_.scheduler().next_inspection(kBroker)) respond(request);
    while (const auto request = next_metadata_request(inventory_)) respond(*request);
    const auto snapshot = inventory_.end_poll();
    return detector::evaluate(*snapshot, inventory_.topics(), history_, detector::Patterns::compile(thresholds).value(),
                              thresholds, {});
  }

  history::History history_;
  inventory::Inventory inventory_{options_without_sampling(), history_.table()};
  TimeMs now_ = kStart;
};

}  // namespace

TEST_CASE("a healthy topic keeps being inspected while it has a finding that needs its ledgers") {
  MonitoredTopic topic;
  const model::RuleId rule = GENERATE(model::RuleId::kHeldWithoutCursor, model::RuleId::kTtlRetention);
  INFO(name_of(rule));
  if (rule == model::RuleId::kHeldWithoutCursor) {
    topic.thresholds.held_min_bytes = 1;
    topic.retention_minutes = -1;
  }
  // The topic is inspected at first because its subscription has no consumer.
  REQUIRE(topic.count_findings(2 * kHour, rule) > 0);

  topic.subscription = {.backlog = 0, .consumers = 1};
  topic.inspections = 0;
  CHECK(topic.count_findings(kDay, rule) == kDay / kMinute);
  CHECK(topic.inspections >= 3);
  CHECK(topic.inspections <= 5);
}

TEST_CASE("a healthy topic without a finding is not inspected again") {
  MonitoredTopic topic;
  topic.retention_minutes = -1;
  REQUIRE(topic.count_findings(2 * kHour, model::RuleId::kHeldWithoutCursor) == 0);
  topic.subscription = {.backlog = 0, .consumers = 1};
  topic.count_findings(kHour, model::RuleId::kHeldWithoutCursor);

  topic.inspections = 0;
  topic.count_findings(12 * kHour, model::RuleId::kHeldWithoutCursor);
  CHECK(topic.inspections == 0);
}

}  // namespace lasting_findings_test
