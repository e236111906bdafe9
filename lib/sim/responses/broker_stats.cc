// Renders broker-stats/topics. Some field names differ from topic stats, such as msgInCount for msgInCounter.
#include <map>

#include "sim/responses/java_json.h"
#include "sim/responses/responses.h"
#include "sim/responses/stats_fields.h"
#include "sim/world.h"

namespace tidemark::sim {
namespace {

bool has_shared_dispatcher(const SimSubscription& subscription) {
  return subscription.has_dispatcher && subscription.is_shared_type();
}

void write_broker_stats_publisher(JavaJson& json, const Topic& topic, const Publisher& publisher) {
  const double rate = static_cast<double>(publisher.published_last_step) / topic.last_step_seconds();
  json.begin_object();
  json.member("msgRateIn", rate);
  json.member("msgThroughputIn", rate * static_cast<double>(publisher.rate.entry_bytes));
  json.member("averageMsgSize", average_message_size(publisher));
  json.member("address", publisher.address);
  json.member("producerId", publisher.id);
  json.member("producerName", publisher.name);
  json.member("connectedSince", java_nano_time(publisher.connected_ms, publisher.name));
  json.member("clientVersion", "Pulsar-Java-v4.0.7");
  json.empty_object("metadata");
  json.end_object();
}

void write_broker_stats_consumer(JavaJson& json, const Topic& topic, const SimSubscription& subscription,
                                 const SimConsumer& consumer) {
  const double sharing = has_shared_dispatcher(subscription) ? static_cast<double>(subscription.consumers.size()) : 1;
  const double rate = static_cast<double>(subscription.sent_last_step) / topic.last_step_seconds() / sharing;
  json.begin_object();
  json.member("address", consumer.address);
  json.member("consumerName", consumer.name);
  json.member("availablePermits", consumer.permits());
  json.member("connectedSince", java_nano_time(consumer.connected_ms, consumer.name));
  json.member("msgRateOut", rate);
  json.member("msgThroughputOut",
              static_cast<double>(subscription.bytes_last_step) / topic.last_step_seconds() / sharing);
  json.member("msgRateRedeliver", 0.0);
  json.member("avgMessagesPerEntry", consumer.messages_out > 0 ? 1 : 0);
  if (has_shared_dispatcher(subscription)) {
    json.member("unackedMessages", consumer.unacked);
    json.member("blockedConsumerOnUnackedMsgs", false);
  }
  json.member("messageAckRate",
              static_cast<double>(subscription.acked_last_step) / topic.last_step_seconds() / sharing);
  json.member("clientVersion", consumer.client_version);
  write_consumer_metadata(json, consumer);
  json.end_object();
}

void write_subscription(JavaJson& json, const Topic& topic, const SimSubscription& subscription) {
  const auto& cursor = subscription.cursor;
  json.key(subscription.name()).begin_object();
  json.key("consumers").array(subscription.consumers, [&](const auto& consumer) {
    write_broker_stats_consumer(json, topic, subscription, consumer);
  });
  json.member("msgBacklog", cursor.backlog(topic.ledger()));
  json.member("msgRateExpired", static_cast<double>(subscription.expired_last_step) / topic.last_step_seconds());
  json.member("msgRateOut", static_cast<double>(subscription.sent_last_step) / topic.last_step_seconds());
  json.member("messageAckRate", static_cast<double>(subscription.acked_last_step) / topic.last_step_seconds());
  json.member("msgThroughputOut", static_cast<double>(subscription.bytes_last_step) / topic.last_step_seconds());
  json.member("msgRateRedeliver", 0.0);
  json.member("numberOfEntriesSinceFirstNotAckedMessage", cursor.read_index() - cursor.mark_delete_index() + 1);
  json.member("totalNonContiguousDeletedMessagesRange",
              static_cast<std::int64_t>(cursor.acked_ranges(topic.ledger()).size()));
  json.member("type", type_name(subscription));
  if (subscription.has_dispatcher) {
    json.zero_members(
        {"filterProcessedMsgCount", "filterAcceptedMsgCount", "filterRejectedMsgCount", "filterRescheduledMsgCount"});
  }
  if (has_shared_dispatcher(subscription)) {
    json.member("blockedSubscriptionOnUnackedMsgs", false);
    json.member("unackedMessages", consumer_totals(subscription).unacked);
  }
  json.end_object();
}

void write_topic(JavaJson& json, const Topic& topic) {
  const double seconds = topic.last_step_seconds();
  const auto [out, bytes_out] = dispatched_last_step(topic);
  const auto& ledger = topic.ledger();
  json.key(topic.name()).begin_object();
  json.key("publishers").array(topic.publishers(), [&](const auto& one) {
    write_broker_stats_publisher(json, topic, one);
  });
  write_replication(json, topic);
  json.key("subscriptions").object(topic.subscriptions(), [&](const auto& sub) {
    if (!sub->is_internal_cursor()) write_subscription(json, topic, *sub);
  });
  json.member("producerCount", static_cast<std::int64_t>(topic.publishers().size()));
  json.member("averageMsgSize", average_message_size(topic));
  json.member("msgRateIn", static_cast<double>(topic.published_last_step()) / seconds);
  json.member("msgRateOut", out / seconds);
  json.member("msgInCount", topic.messages_in());
  json.member("bytesInCount", topic.bytes_in());
  json.member("msgOutCount", topic.messages_out());
  json.member("bytesOutCount", topic.bytes_out());
  json.member("msgThroughputIn", static_cast<double>(topic.bytes_last_step()) / seconds);
  json.member("msgThroughputOut", bytes_out / seconds);
  json.member("storageSize", ledger.total_bytes());
  json.member("backlogSize", topic.backlog_bytes());
  json.member("pendingAddEntriesCount", 0);
  json.member("filteredEntriesCount", 0);
  json.end_object();
}

}  // namespace

std::string broker_stats_response(World& world, std::size_t broker) {
  std::map<std::string, std::map<std::string, std::vector<const Topic*>>> by_bundle;
  for (const auto* topic : world.topics()) {
    if (!topic->loaded() || world.owner_of(*topic) != broker) continue;
    by_bundle[topic->ns()][topic->bundle()].push_back(topic);
  }
  JavaJson json(JavaStyle::kBrokerStatsFormat);
  json.begin_object();
  for (const auto& [ns, bundles] : by_bundle) {
    json.key(ns).begin_object();
    for (const auto& [bundle, topics] : bundles) {
      json.key(bundle).begin_object();
      json.key("persistent").object(topics, [&](const auto* topic) { write_topic(json, *topic); });
      json.end_object();
    }
    json.end_object();
  }
  json.end_object();
  return json.take();
}

}  // namespace tidemark::sim
