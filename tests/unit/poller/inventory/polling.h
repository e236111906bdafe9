#pragma once
// Helpers that drive an Inventory through the polls of a one-broker cluster.

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "history/state/packed_history.h"
#include "history/topic/topic.h"
#include "poller/inventory/inventory.h"
#include "support/catch.h"
#include "support/inventory.h"
#include "support/poll.h"
#include "unit/poller/inventory/responses.h"

namespace tidemark::testing {

inline const std::string kBroker = "broker-0:8080";
inline const std::string kOther = "persistent://acme/shop/other";

inline inventory::Options options() {
  inventory::Options result;
  result.seed = kBroker;
  return result;
}

// Responds to all topology requests for one tenant and one namespace. The topic list returns `topics` with HTTP status
// `list_status`.
inline void feed_topology(inventory::Inventory& inventory, TimeMs at, const std::string& topics = "[]",
                          int list_status = 200) {
  for (auto requests = inventory.scheduler().topology_requests(); !requests.empty();
       requests = inventory.scheduler().topology_requests()) {
    for (const auto& request : requests) {
      std::string body = "[]";
      switch (request.endpoint) {
        case pulsar::Endpoint::kVersion:
          body = "4.0.7";
          break;
        case pulsar::Endpoint::kRuntimeConfiguration:
          body = R"({"clusterName":"c1"})";
          break;
        case pulsar::Endpoint::kBrokers:
          body = "[\"" + kBroker + "\"]";
          break;
        case pulsar::Endpoint::kTenants:
          body = R"(["acme"])";
          break;
        case pulsar::Endpoint::kNamespaces:
          body = R"(["acme/shop"])";
          break;
        case pulsar::Endpoint::kPolicies:
          body = "{}";
          break;
        case pulsar::Endpoint::kBookies:
          body = R"({"bookies":[]})";
          break;
        case pulsar::Endpoint::kTopics:
          body = topics;
          break;
        default:
          break;
      }
      const bool is_list = request.endpoint == pulsar::Endpoint::kTopics;
      REQUIRE(inventory.ingest(from_broker(at, request.path, body, is_list ? list_status : 200)).has_value());
    }
  }
}

inline void feed_broker_stats(inventory::Inventory& inventory, TimeMs at, const std::string& body, int status = 200) {
  (void)inventory.ingest(from_broker(at, pulsar::fixed_path(pulsar::Endpoint::kBrokerStats), body, status));
}

// Feeds the HTTP 405 of a broker with topic policies disabled, so that the inventory stops requesting them.
inline void disable_topic_policies(inventory::Inventory& inventory, TimeMs at) {
  const auto path = pulsar::topic_path(kOther, pulsar::Endpoint::kTopicTtl);
  REQUIRE(inventory.ingest(from_broker(at, path, "", 405)).has_value());
}

inline std::set<std::string> inspected_topics(inventory::Inventory& inventory) {
  std::set<std::string> topics;
  for (auto requests = inventory.scheduler().next_inspection(kBroker); !requests.empty();
       requests = inventory.scheduler().next_inspection(kBroker)) {
    REQUIRE(requests.size() == 2);
    CHECK(requests[0].endpoint == pulsar::Endpoint::kInternalStats);
    CHECK(requests[1].endpoint == pulsar::Endpoint::kStats);
    topics.insert(pulsar::parse_path(requests[0].path).topic);
  }
  return topics;
}

// Puts the history of a topic into `table`, as loading a state file does. Inventory::restore_topics() turns it back
// into `saved`, except for `has_size` and `has_delayed_messages`. The cursor names must be sorted.
inline void add_saved_topic(topics::TopicTable& table, const topics::RestoredTopic& saved) {
  model::TopicView view;
  view.loaded = model::Loaded::kYes;
  view.broker_stats_at_ms = view.internal_stats_at_ms = saved.seen_ms;
  view.publishers = 0;
  view.epoch = saved.epoch;
  view.messages_in = saved.messages_in;
  if (saved.last_ledger) view.ledgers = model::Ledgers(std::vector<model::Ledger>{*saved.last_ledger});

  history::Topic topic;
  topic.topic_level.observe(view, /*growth_window=*/Duration{kHour}, /*max_gap=*/Duration{2 * kMinute});
  topic.topic_level.seen_ms = saved.seen_ms;
  for (const std::string& name : saved.cursors) {
    history::CursorHistory cursor;
    cursor.lifetime.seen_ms = saved.seen_ms;
    const bool has_finding = topic.cursors.size() < saved.cursors_with_finding;
    if (has_finding) cursor.verdict.state = model::State::kAbandoned;
    topic.cursors.emplace_back(name, std::move(cursor));
  }
  table.unmonitored().emplace(saved.name, history::pack(topic));
}

inline const model::TopicView* find(const Poll& snapshot, const std::string& name) {
  for (const auto& topic : snapshot.topics) {
    if (topic->name == name) return topic.get();
  }
  return nullptr;
}

}  // namespace tidemark::testing
