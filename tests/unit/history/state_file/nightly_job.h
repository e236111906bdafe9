#pragma once

#include <string>

#include "history/topic/topic.h"
#include "unit/builders/cursor_builder.h"

namespace tidemark::testing {

inline constexpr TimeMs kLastNightlyRun = kStart + 3 * kDay;
inline constexpr TimeMs kLastNightlyPoll = kLastNightlyRun + 12 * kHour;

// Returns the history of a topic after hourly polls. Its subscription "report" has had a consumer at four midnights.
// Its subscription "gone" is abandoned.
inline history::Topic nightly_job_topic() {
  history::Topic topic;
  topic.cursors = {{"gone", {}}, {"report", {}}};
  history::CursorHistory& gone = topic.cursors[0].second;
  history::CursorHistory& report = topic.cursors[1].second;
  CursorBuilder seen;
  seen.topic.publishers = 0;
  seen.topic.messages_in = 5000;
  seen.topic.epoch = 2;
  for (TimeMs now = kStart; now <= kLastNightlyPoll; now += kHour) {
    seen.topic.broker_stats_at_ms = seen.topic.internal_stats_at_ms = now;
    topic.topic_level.observe(seen.topic, Duration{kHour}, Duration{2 * kHour});
    topic.topic_level.seen_ms = now;
    gone.observe({seen.topic, seen.at(now, {.mark_delete = {101, 19}}).cursor, now}, {});

    const std::int64_t day = (now - kStart) / kDay;
    const bool is_running = (now - kStart) % kDay == 0;
    seen.at(now, {.mark_delete = {102, day}, .consumers = is_running ? 1 : 0});
    report.observe({seen.topic, seen.cursor, now}, {});
    if (!is_running) continue;
    const std::string name = "report-" + std::to_string(day);
    report.consumers.set_last_consumer({name, "/10.0.0.7:41000", "Pulsar-Java-v4.0.7", "etl", {{"team", "search"}}},
                                       now);
  }
  topic.topic_level.last_size.total_bytes = 2500;
  topic.topic_level.last_findings = {{model::RuleId::kHeldWithoutCursor, model::Severity::kInfo, std::nullopt}};
  report.verdict.state = model::State::kIdle;
  gone.verdict.state = model::State::kAbandoned;
  gone.verdict.state_since_ms = kStart + kHour;
  gone.verdict.severity = model::Severity::kWarning;
  gone.verdict.drain = model::Drain::kTtl;
  gone.verdict.protection = model::Protection::kDeadLetter;
  gone.verdict.annotations = history::SubscriptionAnnotations{"audit", "team-orders"};
  gone.verdict.findings = {{model::RuleId::kDanglingPosition, model::Severity::kCritical, kStart + kMinute}};
  gone.pinned.bytes = 2301;
  gone.pinned.reclaimable = history::ReclaimableBytes{2000, 2100};
  gone.rules.delayed_outlives_ttl.lost = 7;
  return topic;
}

}  // namespace tidemark::testing
