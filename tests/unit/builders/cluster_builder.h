#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "support/build_evaluation.h"
#include "support/catch.h"
#include "support/evaluate.h"
#include "unit/builders/cursor_builder.h"

namespace tidemark::testing {

// What the builders need to evaluate successive polls: a Pulsar 4.0.7 cluster whose namespace has no retention.
struct PolledCluster {
  history::History history;
  detector::Thresholds thresholds;
  Poll snapshot;
  model::NamespaceView ns;

  PolledCluster() {
    snapshot.version = "4.0.7";
    snapshot.interval = Duration{kMinute};
    ns.name = "acme/shop";
    ns.policies_known = true;
    ns.retention = model::Retention{.minutes = 0, .megabytes = 0};
  }

  // Evaluates `snapshot` unchanged, like a poll in which every request failed.
  Evaluated poll_without_data(TimeMs now) {
    snapshot.at_ms = now;
    const auto patterns = detector::Patterns::compile(thresholds);
    REQUIRE(patterns.has_value());
    Evaluated result = testing::evaluate(snapshot, history, *patterns, thresholds);
    // Many tests keep a verdict without its evaluation.
    for (model::CursorVerdict& verdict : result.cursors) intern_names(verdict);
    return result;
  }
};

struct CursorSpec {
  std::string name;
  model::Position mark_delete = CursorReading{}.mark_delete;
  int consumers = 0;
  OptionalTime flow_ms;  // when a consumer last requested messages
};

// The values of the metric bookie_SERVER_STATUS.
inline constexpr int kWritable = 1;
inline constexpr int kReadOnly = 0;
inline constexpr int kUnregistered = -1;

struct BookieSpec {
  std::optional<int> status;
  std::optional<double> usage;  // of its only ledger directory, "_a", from 0 to 1
  std::optional<std::int64_t> capacity_bytes;
};

// A cluster with orders_topic() and one producer. Add cursors and bookies, change any member, and then call poll().
struct ClusterBuilder : PolledCluster {
  model::TopicView topic = orders_topic();
  bool broker_stats_only = false;  // if true, polls read neither positions nor topic stats

  ClusterBuilder() {
    thresholds.held_min_bytes = 0;
    topic.ledger_open = true;
    topic.publishers = 1;
    topic.messages_in = 250;
  }

  // Adds a subscription. The reference is valid until the next call.
  model::CursorView& add_cursor(const CursorSpec& spec) {
    auto& added = topic.cursors.emplace_back();
    added.name = spec.name;
    added.cursor_state = "Open";
    added.mark_delete = spec.mark_delete;
    added.consumers = spec.consumers;
    added.flow_ms = spec.flow_ms;
    return added;
  }

  // Adds a reachable bookie. The first is named "bookie-1:8000". The reference is valid until the next call.
  model::BookieView& add_bookie(const BookieSpec& spec) {
    auto& added = snapshot.bookies.emplace_back();
    added.name = "bookie-" + std::to_string(snapshot.bookies.size()) + ":8000";
    added.reachable = true;
    added.status = spec.status;
    added.capacity_bytes = spec.capacity_bytes;
    if (spec.usage) added.dir_usage_ratio["_a"] = *spec.usage;
    return added;
  }

  // Returns `topic` with all data fetched at `now`.
  std::shared_ptr<model::TopicView> fetch(TimeMs now) {
    auto view = std::make_shared<model::TopicView>(topic);
    if (view->loaded == model::Loaded::kNo) {
      view->confirmed_unloaded_ms = view->internal_info_at_ms = now;
      view->positions_read_since_unload = true;
    } else {
      view->broker_stats_at_ms = now;
      if (!broker_stats_only)
        topic.stats_at_ms = topic.internal_stats_at_ms = view->stats_at_ms = view->internal_stats_at_ms = now;
    }
    for (std::size_t i = 0; i < view->cursors.size(); ++i) {
      auto& cursor = view->cursors[i];
      cursor.consumers_at_ms = now;
      if (cursor.backlog_entries) cursor.backlog_at_ms = now;
      if (broker_stats_only) continue;
      topic.cursors[i].position_at_ms = cursor.position_at_ms = now;
      if (view->loaded != model::Loaded::kNo) topic.cursors[i].stats_at_ms = cursor.stats_at_ms = now;
    }
    return view;
  }

  // Evaluates a poll in which all data was fetched at `now`.
  Evaluated poll(TimeMs now) {
    snapshot.topics = {fetch(now)};
    snapshot.namespaces[topic.ns] = ns;
    return poll_without_data(now);
  }

  // Like poll(), with `count` partitions that are copies of `topic`. `edit` may change each of them.
  Evaluated poll_partitions(TimeMs now, int count, const std::function<void(int, model::TopicView&)>& edit = {}) {
    snapshot.topics.clear();
    for (int i = 0; i < count; ++i) {
      const auto view = fetch(now);
      view->name += "-partition-" + std::to_string(i);
      if (edit) edit(i, *view);
      snapshot.topics.push_back(view);
    }
    snapshot.namespaces[topic.ns] = ns;
    return poll_without_data(now);
  }
};

// Fails if a rule displays a value but does not set the member that metrics and sorting use.
inline void check_members_match_details(const model::Finding& finding) {
  INFO(finding.rule_name() << " must set a member of Finding and the detail of the same name to the same value");
  const auto& shown = finding.details;
  CHECK(name_of(finding.cause) == shown.get<std::string_view>("cause").value_or(""));
  CHECK(finding.owner == shown.get<std::string>("owner").value_or(""));
  const auto disk_bytes = shown.get<std::int64_t>(shown.contains("garbage_bytes") ? "garbage_bytes" : "physical_bytes");
  const bool is_about_disks = finding.rule == model::RuleId::kReclaimPending ||
                              finding.rule == model::RuleId::kReclaimStuck ||
                              finding.rule == model::RuleId::kOrphanLedgers;
  CHECK(finding.bytes == (is_about_disks ? disk_bytes : shown.get<std::int64_t>("bytes")));
  CHECK(finding.usage_percent == shown.get<double>("usage_percent"));
  CHECK(finding.pinned_bytes == shown.get<std::int64_t>("pinned_bytes").value_or(0));
  CHECK(finding.is_silenced == shown.contains("silence"));
  CHECK(finding.is_protected == shown.contains("protection"));
}

inline std::vector<model::Finding> findings_of(const results::Evaluation& evaluation, const std::string& rule) {
  std::vector<model::Finding> found;
  for (const auto& finding : evaluation.findings) {
    check_members_match_details(finding);
    if (finding.rule_name() == rule) found.push_back(finding);
  }
  return found;
}

// Returns an evidence value, or nullopt if it is missing or not of type T.
template <class T>
std::optional<T> detail_of(const model::Finding& finding, const std::string& key) {
  for (const auto& [name, value] : finding.details) {
    if (name == key && std::holds_alternative<T>(value)) return std::get<T>(value);
  }
  return std::nullopt;
}

}  // namespace tidemark::testing
