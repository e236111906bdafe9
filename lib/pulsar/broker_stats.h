#pragma once
// Decodes topics from GET /admin/v2/broker-stats/topics. The response can be hundreds of megabytes, so it is split
// while it arrives and each topic is decoded separately. It contains no cursor positions and no durable flag. Rates are
// messages per second. The functions are thread-safe.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/json/member_splitter.h"
#include "base/result.h"
#include "base/time.h"
#include "model/subscription_load.h"
#include "pulsar/fingerprint.h"

namespace tidemark::pulsar {

// The `type` field of a subscription. kNone means that no consumer has connected since the topic was loaded.
enum class SubscriptionType : std::uint8_t { kUnknown, kNone, kExclusive, kShared, kFailover, kKeyShared };

// Returns Pulsar's name for the type, such as "Key_Shared". The name of kUnknown is empty.
std::string_view name_of(SubscriptionType type);

struct BrokerStatsSubscription {
  std::string name;
  SubscriptionType type = SubscriptionType::kUnknown;
  std::optional<int> consumers;  // number of consumers; empty if the response has no consumer list
  OptionalTime connected_ms;     // earliest connectedSince of all consumers
  std::int64_t backlog_entries = 0;
  std::int64_t acked_ranges = 0;  // totalNonContiguousDeletedMessagesRange in the response
  // Entries from the mark-delete position to the read position (numberOfEntriesSinceFirstNotAckedMessage).
  std::int64_t read_ahead = 0;
  // True if messages have expired since the topic was loaded, as shown by a positive msgRateExpired. The broker keeps
  // reporting the rate of the last expiry.
  bool has_expired = false;
  model::SubscriptionLoad load;

  bool operator==(const BrokerStatsSubscription&) const = default;
};

struct Replicator {
  std::string cluster;  // name of the remote cluster
  bool connected = false;
  std::int64_t backlog_entries = 0;

  bool operator==(const Replicator&) const = default;
};

struct BrokerStatsTopic {
  std::string name;  // full topic name, unescaped
  std::int64_t storage_bytes = 0;
  std::int64_t backlog_bytes = 0;
  std::int64_t messages_in = 0;  // messages published since the topic was loaded
  std::int64_t bytes_in = 0;
  std::int64_t publishers = 0;  // number of producers, from producerCount or else the `publishers` list
  double rate_in = 0;
  std::vector<BrokerStatsSubscription> subscriptions;
  std::vector<Replicator> replicators;
  // Hash and length of the topic's JSON. BrokerStatsReader sets it, so that the next poll can skip an unchanged topic.
  Fingerprint fingerprint = {};

  bool operator==(const BrokerStatsTopic&) const = default;
};

// Topics that were malformed or too large in an otherwise complete broker stats response. `names` may be incomplete.
struct SkippedTopics {
  std::int64_t count = 0;
  std::vector<std::string> names;
  std::set<std::string> too_large = {};  // the part of `names` that was skipped for its size

  bool has_all_names() const { return count == static_cast<std::int64_t>(names.size()); }
};

// Decodes one topic of the broker stats. `raw_name` is its JSON-escaped key and `object` its JSON object. Errors name
// the topic. Also decodes the stats of a scalable topic's segment, which lack only the publish counters.
Result<BrokerStatsTopic> decode_broker_stats_topic(std::string_view raw_name, std::string_view object);

// Decodes one topic with simdjson. Returns nullopt if the topic is malformed or unusual, for example if a rate is NaN.
// The caller must then use decode_broker_stats_topic().
std::optional<BrokerStatsTopic> try_decode_broker_stats_topic_fast(std::string_view raw_name, std::string_view object);

// Returns a BrokerStatsTopic with only its name set. `raw_name` is the JSON-escaped topic name.
Result<BrokerStatsTopic> decode_broker_stats_name(std::string_view raw_name);

// Returns a streaming JSON splitter that passes each topic of a broker stats response to `sink`. The last element of
// the sink's `path` is the JSON-escaped topic name. Malformed topics do not stop the splitter.
formats::MemberSplitter split_broker_stats(std::size_t max_topic_bytes, formats::MemberSplitter::Sink sink);
// Returns a splitter that passes each topic of GET /admin/v2/broker-stats/bookieops to `sink`.
formats::MemberSplitter split_loaded_topics(formats::MemberSplitter::Sink sink);

}  // namespace tidemark::pulsar
