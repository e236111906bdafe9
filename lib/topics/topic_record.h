#pragma once

#include <cstdint>

#include "model/results/topic_row.h"
#include "topics/packed_history.h"
#include "topics/reported_topic.h"

namespace tidemark::topics {

// What detector::HealthyTopics keeps from the last evaluation of a topic, to carry it over to later polls.
struct CarryOver {
  float listed_bytes = 0;  // the size in the last ledger list; see model::size_on_disk()
  model::Cause acknowledged_cause = model::Cause::kUnread;
  std::uint8_t max_backlog_bits = 0;  // a backlog size with more binary digits may be near a quota
  std::uint8_t copies = 1;
  std::uint8_t phase = 0;            // spreads the periodic evaluations of all topics over time
  bool is_healthy : 1 = false;       // if false, every poll evaluates the topic
  bool follows_traffic : 1 = false;  // the totals can be updated from the record's counters
  bool affects_forecast : 1 = false;
  bool has_uncounted_cursor : 1 = false;  // the broker stats lack the backlog of one of its cursors
};

// Everything that is known about one partition or non-partitioned topic, in packed form. The poller writes what the
// brokers reported, and the detector writes the other two parts. Not thread-safe, but copies of `history` and `result`
// may be passed to other threads; that is how a poll is saved and published.
struct TopicRecord : ReportedTopic {
  // Tells the CPU that the members which every poll needs will be read soon.
  void prefetch() const {
    __builtin_prefetch(&broker_stats.at_ms);
    __builtin_prefetch(&storage_bytes);
    __builtin_prefetch(&schedule.reason);
    __builtin_prefetch(&history);
    __builtin_prefetch(&carry_over);
  }

  // Erases the history. The next poll evaluates the topic, because its verdicts rest on that history.
  void erase_history() {
    history = {};
    carry_over = {};
  }

  PackedHistory history;     // what earlier polls showed; empty until a response has described the topic
  results::TopicRow result;  // the verdicts of the last evaluation
  CarryOver carry_over;
};

}  // namespace tidemark::topics
