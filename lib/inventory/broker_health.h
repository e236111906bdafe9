#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "inventory/clock_offset.h"
#include "inventory/request_latency.h"
#include "model/exchange.h"
#include "model/snapshot.h"
#include "pulsar/broker_stats.h"

namespace tidemark::inventory {

// Tracks whether each broker's stats can be trusted, and whether the broker is stable enough for topic requests.
class BrokerHealth {
 public:
  void begin_poll(TimeMs now);

  // Call these before and after each broker stats response. If the response is empty or has lost over half of the
  // broker's topics, it is trusted only after that has lasted for `settle_time`.
  void begin_stats(const std::string& broker) { brokers_[broker].poll.topics = 0; }
  void count_topic(const std::string& broker) { ++brokers_[broker].poll.topics; }
  void count_reload(const std::string& broker) { ++brokers_[broker].poll.reloads; }
  void end_stats(const std::string& name, const std::optional<Error>& error, const pulsar::SkippedTopics& skipped,
                 Duration settle_time);

  // Call after the last broker stats response of a poll. Starts a backoff for brokers that are moving many topics.
  void assess();

  // Count internalStats results. Three or more failures in a poll start a backoff if they outnumber the successes.
  void count_success(const std::string& broker) { ++brokers_[broker].poll.successes; }
  void count_failure(const std::string& name);

  // Records a request's timeout or latency. The latency of a `streamed` response depends on its size and is ignored.
  void record_timing(const model::Exchange& exchange, bool streamed);

  // Drops brokers that are not in `names`.
  void retain(const std::vector<std::string>& names);

  // Whether topic requests to this broker are paused.
  bool is_backing_off(const std::string& broker) const;
  // Whether every broker reported all its topics in this poll, so that any other topic is not loaded.
  bool stats_complete() const;
  // False until the first broker stats response. Some recordings contain none.
  bool has_stats() const { return has_stats_; }
  // Start of the last poll in which any broker was reachable, or 0.
  TimeMs reached_ms() const { return reached_ms_; }
  std::vector<model::BrokerView> views(const ClockOffset& clocks) const;

 private:
  struct PollStatus {
    bool reachable = false;
    bool finished = false;  // the broker stats response was read to its end
    bool partial = false;   // some topics in the response were invalid or too large
    bool trusted = false;   // the response finished and its topic count is plausible
    bool complete = false;  // the response is trusted and the name of every topic in it is known
    bool shrunk = false;    // the topic count fell by more than 10%
    std::string problem;
    std::int64_t topics = 0;
    std::int64_t reloads = 0;
    int failures = 0;
    int successes = 0;
  };
  struct Broker {
    PollStatus poll;
    std::int64_t trusted_topics = 0;  // topic count of the last trusted response
    std::optional<TimeMs> depleted_since_ms;
    TimeMs degraded_since_ms = 0;
    int backoff_polls = 0;  // polls left without topic requests, including the current one
    RequestLatency latency;
  };

  std::map<std::string, Broker> brokers_;
  TimeMs now_ = 0;
  TimeMs reached_ms_ = 0;
  bool has_stats_ = false;
};

}  // namespace tidemark::inventory
