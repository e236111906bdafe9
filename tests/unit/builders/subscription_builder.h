#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>

#include "unit/builders/cluster_builder.h"

namespace tidemark::testing {

using model::State;

// Evaluates successive polls of one subscription. Unlike ClusterBuilder, it lets a test set when each value was read.
struct SubscriptionBuilder : PolledCluster, CursorBuilder {
  bool is_listed = true;  // whether the topic's stats list the subscription

  SubscriptionBuilder() { ns.ttl_seconds = 0; }

  // Evaluates a poll that reads all of the cursor's values.
  Evaluated poll(TimeMs now, const CursorReading& reading = {}) {
    at(now, reading);
    return poll_without_reading(now);
  }

  // Calls poll() and returns the subscription's state.
  State state_at(TimeMs now, const CursorReading& reading = {}) { return poll(now, reading).cursors.at(0).state; }

  // Evaluates a poll in which `cursor` keeps its values and the times at which they were read.
  Evaluated poll_without_reading(TimeMs now) {
    auto view = std::make_shared<model::TopicView>(topic);
    view->broker_stats_at_ms = view->internal_stats_at_ms = cursor.position_at_ms;
    view->confirmed_unloaded_ms = later_of(topic.confirmed_unloaded_ms, cursor.position_at_ms);
    if (is_listed) view->cursors = {cursor};
    snapshot.topics = {view};
    snapshot.namespaces[topic.ns] = ns;
    return poll_without_data(now);
  }
};

inline bool has_finding(const results::Evaluation& evaluation, const std::string& rule) {
  return std::any_of(evaluation.findings.begin(), evaluation.findings.end(),
                     [&](const auto& f) { return f.rule_name() == rule; });
}

}  // namespace tidemark::testing
