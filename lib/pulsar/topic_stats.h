#pragma once
// Decodes GET .../{topic}/stats. The request loads an unloaded topic, so send it only for topics that a broker has just
// listed. Timestamps are Unix milliseconds, and empty if the event has not happened since the topic was loaded. Rates
// are messages per second.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "model/cursor_view.h"
#include "model/subscription_load.h"
#include "pulsar/broker_stats.h"

namespace tidemark::pulsar {

// A subscription in a topic stats response.
struct StatsSubscription {
  std::string name;
  bool durable = true;
  bool replicated = false;
  std::string type;
  std::vector<model::Consumer> consumers;
  std::int64_t backlog_entries = 0;  // the broker's msgBacklog counter, which can be negative
  std::int64_t delayed_entries = 0;
  model::SubscriptionLoad load;
  std::int64_t messages_out = 0;
  std::string active_consumer;
  OptionalTime flow_ms;                // when a consumer last requested messages
  OptionalTime dispatched_ms;          // last dispatch to a consumer that is still connected
  bool reports_dispatch_time = false;  // if true, an empty `dispatched_ms` means that there was no dispatch
  OptionalTime mark_delete_advanced_ms;
  OptionalTime expired_ms;           // when the TTL last expired messages
  OptionalTime earliest_publish_ms;  // publish time of the oldest backlog message, if requested
  std::int64_t expired_total = 0;
  // True if a dispatch rate limit has throttled the subscription since the topic was loaded.
  bool was_throttled = false;
  std::map<std::string, std::string> properties;
};

struct TopicStats {
  std::int64_t storage_bytes = 0;
  std::int64_t backlog_bytes = 0;
  std::int64_t messages_in = 0;
  std::int64_t bytes_in = 0;
  std::int64_t publishers = 0;
  double rate_in = 0;
  std::int64_t open_transactions = 0;       // number of open transactions (Pulsar 3.0 and later)
  std::int64_t committed_transactions = 0;  // transactions committed since the topic was loaded
  std::int64_t aborted_transactions = 0;    // transactions aborted since the topic was loaded
  // Effective backlog quotas, reported by Pulsar 3.0 and later. -1 means unlimited.
  std::optional<std::int64_t> quota_bytes;
  std::optional<std::int64_t> quota_seconds;
  OptionalTime compacted_ms;             // when topic compaction last succeeded
  bool reports_compaction_time = false;  // if true, an empty `compacted_ms` means that no run has succeeded
  OptionalTime compaction_failed_ms;
  // When an offload to tiered storage last succeeded and failed. Pulsar 2.8 does not report these times.
  OptionalTime offloaded_ms;
  OptionalTime offload_failed_ms;
  std::vector<StatsSubscription> subscriptions;
  std::vector<Replicator> replicators;
  std::string shadow_source;          // source topic if a shadow replicator publishes to this topic
  bool dead_letter_producer = false;  // a client's dead-letter producer is connected
};

// Decodes a topic stats response. Fails with kMalformed or kTruncated for invalid JSON or a missing `subscriptions`
// field. Thread-safe.
Result<TopicStats> decode_topic_stats(std::string_view body);

// Returns the ID of the owning broker from a topic stats response, or an empty string. Thread-safe.
std::string decode_owner_broker(std::string_view body);

}  // namespace tidemark::pulsar
