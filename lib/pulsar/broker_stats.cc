#include "pulsar/broker_stats.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/json/sax_reader.h"
#include "base/json/shape.h"
#include "pulsar/fields.h"
#include "pulsar/response_shapes.h"

namespace tidemark::pulsar {
namespace {

using formats::Scalar;
using formats::Shape;

struct TopicBeingDecoded : BrokerStatsTopic {
  // Length of the topic's publisher list. 0 if the broker's exposePublisherStats setting is off.
  std::int64_t listed_publishers = 0;
  std::optional<std::int64_t> producer_count;

  BrokerStatsTopic finish() && {
    publishers = producer_count.value_or(listed_publishers);
    return std::move(*this);
  }
};

SubscriptionType subscription_type_named(std::string_view name) {
  using enum SubscriptionType;
  for (const auto type : {kNone, kExclusive, kShared, kFailover, kKeyShared}) {
    if (name == name_of(type)) return type;
  }
  return kUnknown;
}

void set_type(BrokerStatsSubscription& self, const Scalar& value) {
  self.type = subscription_type_named(value.as_text().value_or(""));
}

void set_expired(BrokerStatsSubscription& self, const Scalar& value) { self.has_expired = value.as_real() > 0; }

void keep_earliest_connect_time(BrokerStatsSubscription& self, const Scalar& value) {
  self.connected_ms = earlier_of(self.connected_ms, as_iso8601_time(value));
}

const Shape<BrokerStatsSubscription>& broker_stats_subscription_shape() {
  using S = BrokerStatsSubscription;
  static const auto consumer = Shape<S>()
                                   .set<set_blocked_if_true<S>>("blockedConsumerOnUnackedMsgs")
                                   .set<keep_earliest_connect_time>("connectedSince");
  static const auto shape = subscription_load_shape<S>()
                                .set<set_type>("type")
                                .for_each<&S::consumers>("consumers", consumer)
                                .value<&S::backlog_entries>("msgBacklog")
                                .value<&S::acked_ranges>("totalNonContiguousDeletedMessagesRange")
                                .value<&S::read_ahead>("numberOfEntriesSinceFirstNotAckedMessage")
                                .set<set_expired>("msgRateExpired");
  return shape;
}

const Shape<TopicBeingDecoded>& broker_stats_topic_shape() {
  static const Shape<TopicBeingDecoded> no_fields;
  using T = TopicBeingDecoded;
  // Reject the topic if `subscriptions` contains a value that is not an object. This happens when the broker sends
  // malformed JSON that lacks a subscription's closing brace.
  constexpr bool kObjectsOnly = true;
  static const auto shape =
      Shape<T>()
          .value<&T::storage_bytes>("storageSize")
          .value<&T::backlog_bytes>("backlogSize")
          .value<&T::messages_in>("msgInCount")
          .value<&T::bytes_in>("bytesInCount")
          .for_each<&T::listed_publishers>("publishers", no_fields)
          .value<&T::producer_count>("producerCount")
          .value<&T::rate_in>("msgRateIn")
          .map_as_list<&T::subscriptions, &BrokerStatsSubscription::name>(
              "subscriptions", broker_stats_subscription_shape(), kObjectsOnly)
          .required()
          .map_as_list<&T::replicators, &Replicator::cluster>("replication", replicator_shape(), kObjectsOnly);
  return shape;
}

}  // namespace

std::string_view name_of(SubscriptionType type) {
  switch (type) {
    case SubscriptionType::kNone:
      return "None";
    case SubscriptionType::kExclusive:
      return "Exclusive";
    case SubscriptionType::kShared:
      return "Shared";
    case SubscriptionType::kFailover:
      return "Failover";
    case SubscriptionType::kKeyShared:
      return "Key_Shared";
    case SubscriptionType::kUnknown:
      break;
  }
  return "";
}

Result<BrokerStatsTopic> decode_broker_stats_topic(std::string_view raw_name, std::string_view object) {
  auto name = formats::unescape_json(raw_name);
  if (name.has_error()) return name.error().at("broker-stats topic name");
  TopicBeingDecoded topic;
  topic.name = std::move(*name);
  if (auto done = read_shape("broker-stats", object, broker_stats_topic_shape(), topic); done.has_error()) {
    return done.error().at(topic.name);
  }
  return std::move(topic).finish();
}

std::optional<BrokerStatsTopic> try_decode_broker_stats_topic_fast(std::string_view raw_name, std::string_view object) {
  auto name = formats::unescape_json(raw_name);
  TopicBeingDecoded topic;
  topic.subscriptions.reserve(8);  // avoids reallocations for a typical topic
  if (name.has_error() || !try_read_shape_fast(object, broker_stats_topic_shape(), topic)) return std::nullopt;
  topic.name = std::move(*name);
  return std::move(topic).finish();
}

Result<BrokerStatsTopic> decode_broker_stats_name(std::string_view raw_name) {
  auto name = formats::unescape_json(raw_name);
  if (name.has_error()) return name.error().at("name of a loaded topic");
  BrokerStatsTopic topic;
  topic.name = std::move(*name);
  return topic;
}

formats::MemberSplitter split_broker_stats(std::size_t max_topic_bytes, formats::MemberSplitter::Sink sink) {
  constexpr int kTopicDepth = 4;
  return {kTopicDepth,
          max_topic_bytes,
          std::move(sink),
          {.key_prefixes = {"persistent://", "non-persistent://", "segment://"}, .name_map_member = "subscriptions"}};
}

formats::MemberSplitter split_loaded_topics(formats::MemberSplitter::Sink sink) {
  constexpr int kTopicDepth = 2;
  constexpr std::size_t kMaxTopicBytes = std::size_t{64} << 10;  // bookieops has only a few counters per topic
  return {kTopicDepth, kMaxTopicBytes, std::move(sink), {}};
}

const formats::ShapeTable& shapes::broker_stats_topic() { return broker_stats_topic_shape(); }

}  // namespace tidemark::pulsar
