#pragma once

#include <set>
#include <string>

#include "poller/inventory/bookies.h"
#include "poller/inventory/topics/topic_cache.h"

namespace tidemark::inventory {

// Infers from the brokers' responses whether they can read the metadata store. Not thread-safe.
//
// An outage shows in three ways: an error that names the lost connection, a timeout of a request that reads the store,
// or internal-info errors of several topics.
class MetadataStoreHealth {
 public:
  // `topics` and `bookies` must outlive this object.
  MetadataStoreHealth(const TopicCache& topics, const Bookies& bookies) : topics_(topics), bookies_(bookies) {}

  void begin_poll(TimeMs now);

  // Records the result of a request to a broker.
  void on_result(const model::Exchange& exchange, const pulsar::Route& route);

  // Whether this poll's results show an outage. If the only sign is internal-info errors without a reason, a successful
  // read later in the poll rules it out.
  bool appears_down() const;

  // Whether a failure in this poll or the previous one is a reason to test the store with an extra request.
  bool needs_probe() const;

  // Returns the time since the last successful internal-info request, or else since the first poll. Other responses
  // prove nothing, because a broker can serve them from its cache throughout an outage (observed on 3.0.7).
  Duration time_since_read() const;

 private:
  // What the requests of one poll showed.
  struct Evidence {
    bool store_failed = false;  // an error or a timeout pointed to the store
    bool timed_out = false;     // any request timed out
    bool info_failed = false;   // see is_unexplained_info_error()

    bool has_failure() const { return store_failed || timed_out || info_failed; }
  };

  // Returns null unless this poll's broker stats include the topic.
  const topics::TopicRecord* find_loaded_topic(const std::string& name) const;
  bool timeout_suggests_outage(const pulsar::Route& route) const;
  bool is_unexplained_info_error(const model::Exchange& exchange, const pulsar::Route& route) const;

  const TopicCache& topics_;
  const Bookies& bookies_;
  OptionalTime first_poll_ms_;
  TimeMs now_ = 0;  // start of the current poll
  Evidence current_;
  Evidence previous_;
  bool was_down_ = false;                // appears_down() at the end of the previous poll
  OptionalTime info_read_ms_;            // last poll in which an internal-info request succeeded
  std::set<std::string> failed_topics_;  // the first few topics with an unexplained error since that success
};

}  // namespace tidemark::inventory
