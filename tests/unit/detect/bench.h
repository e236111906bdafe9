#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>

#include "support/evaluate.h"
#include "unit/history/topics.h"

namespace tidemark::testing {

using model::State;

// Fixture that evaluates successive polls of one topic with one cursor.
struct Bench {
  history::History history;
  detect::Patterns patterns;
  detect::Thresholds thresholds;
  OneCursor seen;
  Duration interval{kMinute};
  TimeMs at = 0;
  TimeMs absent_at = 0;
  bool listed = true;  // whether the topic's stats list the cursor
  std::optional<model::Retention> retention = model::Retention{0, 0};
  std::optional<std::int64_t> compaction_threshold;
  std::optional<std::int64_t> dedup_interval;
  std::vector<model::BookieView> bookies;

  // Evaluates a poll at `now`. If `fetched` is false, the topic keeps the data from the previous poll.
  Evaluated poll(TimeMs now, model::Position position, int consumers = 0, bool fetched = true) {
    at = now;
    if (fetched) seen.at(now, position, consumers);
    Poll snapshot;
    snapshot.at_ms = now;
    snapshot.interval = interval;
    snapshot.version = "4.0.7";
    model::NamespaceView ns;
    ns.policies_known = true;
    ns.retention = retention;
    ns.ttl_seconds = 0;
    ns.compaction_threshold_bytes = compaction_threshold;
    snapshot.defaults.dedup_interval_entries = dedup_interval;
    snapshot.namespaces["acme/shop"] = ns;
    auto topic = std::make_shared<model::TopicView>(seen.topic);
    topic->broker_stats_at_ms = topic->internal_at_ms = seen.cursor.position_at_ms;
    topic->absent_at_ms = std::max(absent_at, seen.cursor.position_at_ms);
    if (listed) topic->cursors = {seen.cursor};
    snapshot.topics = {topic};
    snapshot.bookies = bookies;
    return testing::evaluate(snapshot, history, patterns, thresholds);
  }

  State state(TimeMs now, model::Position position, int consumers = 0) {
    return poll(now, position, consumers).cursors.at(0).state;
  }
};

inline bool has_finding(const results::Evaluation& evaluation, const std::string& rule) {
  return std::any_of(evaluation.findings.begin(), evaluation.findings.end(),
                     [&](const auto& f) { return f.rule == rule; });
}

}  // namespace tidemark::testing
