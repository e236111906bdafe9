#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "model/exchange.h"
#include "model/snapshot.h"
#include "poller/inventory/request_latency.h"
#include "pulsar/broker_stats.h"
#include "topics/clock_offset.h"

namespace tidemark::inventory {

// Tracks whether each broker's stats can be trusted, and whether the broker is stable enough for topic requests.
class BrokerHealth {
 public:
  void begin_poll(TimeMs now);

  // Call begin_stats() before and end_stats() after reading a broker stats response. Stats that are empty or lack over
  // half of the broker's topics suggest a restart, so they are trusted only once that has lasted for `settle_time`.
  void begin_stats(const std::string& broker) { brokers_[broker].poll.topics = 0; }
  void count_topic(const std::string& broker) { ++brokers_[broker].poll.topics; }
  void count_reload(const std::string& broker) { ++brokers_[broker].poll.reloads; }
  void end_stats(const std::string& name, const std::optional<Error>& error, const pulsar::SkippedTopics& skipped,
                 Duration settle_time);

  // Pauses per-topic requests to brokers that are unloading or reloading many topics. Call after the last broker stats
  // response of a poll.
  void pause_unstable_brokers();

  // Records a request's timeout or latency. The latency of a response that `may_be_large` is ignored.
  void record_timing(const model::Exchange& exchange, bool may_be_large);
  // Whether the broker stats of this poll had so many topics that their latency says nothing about the broker's health.
  bool has_large_stats_response(const std::string& broker) const;

  // Discards the health data of brokers that are not in `names`.
  void retain(const std::vector<std::string>& names);

  // Whether per-topic requests, such as internalStats, are paused because this broker is unstable.
  bool are_topic_requests_paused(const std::string& broker) const;
  // Whether every broker reported all its topics in this poll, so that any other topic is not loaded.
  bool stats_complete() const;
  // Whether every broker's stats in this poll were valid but listed no topics, as in the first minute after a restart.
  bool all_stats_empty() const;
  // Whether this broker's stats in this poll were valid but listed no topics.
  bool has_empty_stats(const std::string& broker) const;
  // Trusts the broker's empty stats at once. Call if another request shows that it has no topic loaded.
  void confirm_empty_stats(const std::string& broker);
  // True if some brokers' stats are incomplete, but only because they are empty and those brokers had no topics before
  // either. Such a broker is idle or has just started.
  bool stats_complete_except_empty_brokers() const;
  // Whether any broker stats request has finished. It may stay false when replaying recorded responses.
  bool has_stats() const { return has_stats_; }
  // Start of the last poll in which any broker was reachable.
  OptionalTime reached_ms() const { return reached_ms_; }
  std::vector<model::BrokerView> views(const topics::ClockOffset& clocks) const;

 private:
  struct PollStatus {
    bool reachable = false;
    bool finished = false;  // the broker stats response was read to its end
    bool partial = false;   // some topics in the response were invalid or too large
    bool trusted = false;   // the broker stats were read to the end and have a plausible topic count
    // The stats are `trusted` and name every loaded topic, including those that could not be decoded.
    bool complete = false;
    bool topic_count_dropped = false;  // the broker reports over 10% fewer topics than Broker::last_trusted_topic_count
    std::string problem;
    std::int64_t topics = 0;
    std::int64_t reloads = 0;

    bool is_empty() const { return finished && !partial && topics == 0; }
  };
  struct Broker {
    PollStatus poll;
    std::int64_t last_trusted_topic_count = 0;  // topic count in the broker's last plausible stats response
    OptionalTime lacks_most_topics_since_ms;
    OptionalTime degraded_since_ms = {};
    // Number of polls, including the current one, for which per-topic requests to the broker stay paused.
    int paused_polls_left = 0;
    RequestLatency latency;
  };

  std::map<std::string, Broker> brokers_;
  TimeMs now_ = 0;
  OptionalTime reached_ms_;
  bool has_stats_ = false;
  bool is_last_poll_recent_ = false;
};

}  // namespace tidemark::inventory
