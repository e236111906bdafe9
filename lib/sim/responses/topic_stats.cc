// Renders the stats response of a topic.
#include "base/url.h"
#include "sim/broker/topic.h"
#include "sim/responses/java_json.h"
#include "sim/responses/responses.h"
#include "sim/responses/stats_fields.h"

namespace tidemark::sim {
namespace {

void write_publisher(JavaJson& json, const Topic& topic, const Publisher& publisher) {
  const double rate = static_cast<double>(publisher.published_last_step) / topic.last_step_seconds();
  json.begin_object();
  json.member("accessMode", "Shared");
  json.member("msgRateIn", rate);
  json.member("msgThroughputIn", rate * static_cast<double>(publisher.rate.entry_bytes));
  json.member("averageMsgSize", average_message_size(publisher));
  json.member("chunkedMessageRate", 0.0);
  json.member("producerId", publisher.id);
  json.member("supportsPartialProducer", false);
  json.member("producerName", publisher.name);
  json.member("address", publisher.address);
  json.member("connectedSince", java_nano_time(publisher.connected_ms, publisher.name));
  json.member("clientVersion", "Pulsar-Java-v4.0.7");
  json.empty_object("metadata");
  json.end_object();
}

void write_consumer(JavaJson& json, const Topic& topic, const SimSubscription& subscription,
                    const SimConsumer& consumer) {
  const double seconds = topic.last_step_seconds() * static_cast<double>(subscription.receiving_consumer_count());
  json.begin_object();
  json.member("msgRateOut", static_cast<double>(subscription.sent_last_step) / seconds);
  json.member("msgThroughputOut", static_cast<double>(subscription.bytes_last_step) / seconds);
  json.member("bytesOutCounter", consumer.bytes_out);
  json.member("msgOutCounter", consumer.messages_out);
  json.member("msgRateRedeliver", 0.0);
  json.member("messageAckRate", static_cast<double>(subscription.acked_last_step) / seconds);
  json.member("chunkedMessageRate", 0.0);
  json.member("consumerName", consumer.name);
  json.member("availablePermits", consumer.permits());
  json.member("unackedMessages", consumer.unacked);
  json.member("avgMessagesPerEntry", consumer.messages_out > 0 ? 1 : 0);
  json.member("blockedConsumerOnUnackedMsgs", false);
  json.zero_members({"drainingHashesCount", "drainingHashesClearedTotal", "drainingHashesUnackedMessages"});
  json.member("address", consumer.address);
  json.member("connectedSince", java_nano_time(consumer.connected_ms, consumer.name));
  json.member("clientVersion", consumer.client_version);
  json.member("lastAckedTimestamp", consumer.acked_ms);
  json.member("lastConsumedTimestamp", consumer.consumed_ms);
  json.member("lastConsumedFlowTimestamp", consumer.flow_ms);
  write_consumer_metadata(json, consumer);
  json.member("lastAckedTime", java_time(consumer.acked_ms));
  json.member("lastConsumedTime", java_time(consumer.consumed_ms));
  json.end_object();
}

// Returns the publish time of the oldest backlog entry, or -1 if there is no backlog.
std::int64_t oldest_backlog_publish_ms(const Topic& topic, const SimSubscription& subscription) {
  const auto& cursor = subscription.cursor;
  return cursor.backlog(topic.ledger()) > 0 ? topic.ledger().published_ms(cursor.mark_delete_index()) : -1;
}

void write_subscription_traffic_and_backlog(JavaJson& json, const Topic& topic, const SimSubscription& subscription,
                                            TimeMs now, bool earliest) {
  const double seconds = topic.last_step_seconds();
  const std::int64_t backlog = subscription.cursor.backlog(topic.ledger());
  const std::int64_t delayed = topic.count_delayed_entries(subscription, now);
  const bool shared =
      subscription.receiving_consumer_count() > 1 || subscription.requested_type == SubscriptionType::kShared;
  const auto [unacked, consumed, acked] = consumer_totals(subscription);
  json.member("msgRateOut", static_cast<double>(subscription.sent_last_step) / seconds);
  json.member("msgThroughputOut", static_cast<double>(subscription.bytes_last_step) / seconds);
  json.member("bytesOutCounter", subscription.bytes_out);
  json.member("msgOutCounter", subscription.messages_out);
  json.member("msgRateRedeliver", 0.0);
  json.member("messageAckRate", static_cast<double>(subscription.acked_last_step) / seconds);
  json.member("chunkedMessageRate", 0.0);
  json.member("msgBacklog", backlog);
  json.member("backlogSize", topic.ledger().bytes_after(subscription.cursor.mark_delete()));
  json.member("earliestMsgPublishTimeInBacklog", earliest ? oldest_backlog_publish_ms(topic, subscription) : 0);
  json.member("msgBacklogNoDelayed", backlog - delayed);
  json.member("blockedSubscriptionOnUnackedMsgs", false);
  json.member("msgDelayed", delayed);
  json.member("msgInReplay", 0);
  json.member("unackedMessages", unacked);
  json.member("type", type_name(subscription));
  if (!shared && !subscription.consumers.empty()) {
    json.member("activeConsumerName", subscription.consumers.front().name);
  }
  json.member("msgRateExpired", static_cast<double>(subscription.expired_last_step) / seconds);
  json.member("totalMsgExpired", subscription.expired_total);
  json.member("lastExpireTimestamp", subscription.expire_ms);
  json.member("lastConsumedFlowTimestamp", subscription.flow_ms);
  json.member("lastConsumedTimestamp", consumed);
  json.member("lastAckedTimestamp", acked);
  json.member("lastMarkDeleteAdvancedTimestamp", subscription.mark_delete_advanced_ms);
}

void write_subscription(JavaJson& json, const Topic& topic, const SimSubscription& subscription, TimeMs now,
                        bool earliest) {
  const auto ranges = static_cast<std::int64_t>(subscription.cursor.acked_ranges(topic.ledger()).size());
  json.key(subscription.name()).begin_object();
  write_subscription_traffic_and_backlog(json, topic, subscription, now, earliest);
  json.key("consumers").array(subscription.consumers, [&](const auto& consumer) {
    write_consumer(json, topic, subscription, consumer);
  });
  json.member("isDurable", subscription.durable());
  json.member("isReplicated", subscription.replicated);
  json.member("allowOutOfOrderDelivery", false);
  json.empty_object("consumersAfterMarkDeletePosition");
  json.zero_members({"drainingHashesCount", "drainingHashesClearedTotal", "drainingHashesUnackedMessages"});
  json.member("nonContiguousDeletedMessagesRanges", ranges);
  json.member("nonContiguousDeletedMessagesRangesSerializedSize", ranges * 14);
  json.member("delayedMessageIndexSizeInBytes", topic.count_delayed_entries(subscription, now) * 38);
  json.key("subscriptionProperties").object(subscription.properties);
  json.zero_members({"filterProcessedMsgCount", "filterAcceptedMsgCount", "filterRejectedMsgCount",
                     "filterRescheduledMsgCount", "dispatchThrottledMsgEventsBySubscriptionLimit",
                     "dispatchThrottledBytesEventsBySubscriptionLimit", "dispatchThrottledMsgEventsByTopicLimit",
                     "dispatchThrottledBytesEventsByTopicLimit", "dispatchThrottledMsgEventsByBrokerLimit",
                     "dispatchThrottledBytesEventsByBrokerLimit"});
  json.member("durable", subscription.durable());
  json.member("replicated", subscription.replicated);
  json.end_object();
}

void write_rates(JavaJson& json, const Topic& topic) {
  const double seconds = topic.last_step_seconds();
  const auto [out, bytes_out] = dispatched_last_step(topic);
  json.member("msgRateIn", static_cast<double>(topic.published_last_step()) / seconds);
  json.member("msgThroughputIn", static_cast<double>(topic.bytes_last_step()) / seconds);
  json.member("msgRateOut", out / seconds);
  json.member("msgThroughputOut", bytes_out / seconds);
  json.member("bytesInCounter", topic.bytes_in());
  json.member("msgInCounter", topic.messages_in());
  json.member("systemTopicBytesInCounter", 0);
  json.member("bytesOutCounter", topic.bytes_out());
  json.member("msgOutCounter", topic.messages_out());
  json.member("bytesOutInternalCounter", 0);
  json.member("averageMsgSize", average_message_size(topic));
}

// Pulsar measures backlog age from the close time of the slowest cursor's ledger. It is -1 while that ledger is open.
void write_oldest_backlog(JavaJson& json, const Topic& topic, TimeMs now) {
  const auto* slowest = topic.slowest_subscription();
  std::int64_t age = -1;
  if (slowest != nullptr && slowest->cursor.backlog(topic.ledger()) > 0) {
    const auto& containing = topic.ledger().ledger_at(slowest->cursor.mark_delete_index());
    if (containing.closed_ms != 0 && &containing != &topic.ledger().last()) age = (now - containing.closed_ms) / 1000;
  }
  json.member("oldestBacklogMessageAgeSeconds", age);
  if (age >= 0) json.member("oldestBacklogMessageSubscriptionName", urls::form_encode(slowest->name()));
}

}  // namespace

void write_replication(JavaJson& json, const Topic& topic) {
  json.key("replication").object(topic.subscriptions(), [&](const auto& sub) {
    if (!sub->is_replicator()) return;
    const double seconds = topic.last_step_seconds();
    json.key(sub->remote_cluster()).begin_object();
    json.member("msgRateIn", 0.0);
    json.member("msgThroughputIn", 0.0);
    json.member("msgRateOut", static_cast<double>(sub->sent_last_step) / seconds);
    json.member("msgThroughputOut", static_cast<double>(sub->bytes_last_step) / seconds);
    json.member("msgRateExpired", static_cast<double>(sub->expired_last_step) / seconds);
    json.member("replicationBacklog", sub->cursor.backlog(topic.ledger()));
    json.member("connected", !sub->consumers.empty());
    json.member("replicationDelayInSeconds", 0);
    json.end_object();
  });
}

std::string stats_response(const Topic& topic, const std::string& owner, TimeMs now, bool earliest,
                           std::int64_t quota_bytes) {
  std::int64_t ranges = 0;
  std::int64_t delayed = 0;
  for (const auto& sub : topic.subscriptions()) {
    ranges += static_cast<std::int64_t>(sub->cursor.acked_ranges(topic.ledger()).size());
    delayed += topic.count_delayed_entries(*sub, now);
  }
  JavaJson json;
  json.begin_object();
  write_rates(json, topic);
  json.member("msgChunkPublished", false);
  json.member("storageSize", topic.ledger().total_bytes());
  json.member("backlogSize", topic.backlog_bytes());
  json.member("backlogQuotaLimitSize", quota_bytes);
  json.member("backlogQuotaLimitTime", -1);
  write_oldest_backlog(json, topic, now);
  json.zero_members({"publishRateLimitedTimes", "earliestMsgPublishTimeInBacklogs"});
  json.member("offloadedStorageSize", topic.ledger().offloaded_bytes());
  json.zero_members({"lastOffloadLedgerId", "lastOffloadSuccessTimeStamp"});
  json.member("lastOffloadFailureTimeStamp", topic.offload_failure_ms());
  json.member("ongoingTxnCount", topic.has_open_transaction() ? 1 : 0);
  json.zero_members({"abortedTxnCount", "committedTxnCount"});
  json.key("publishers").array(topic.publishers(), [&](const auto& one) { write_publisher(json, topic, one); });
  json.member("waitingPublishers", 0);
  json.key("subscriptions").object(topic.subscriptions(), [&](const auto& sub) {
    if (!sub->is_internal_cursor()) write_subscription(json, topic, *sub, now, earliest);
  });
  write_replication(json, topic);
  json.member("deduplicationStatus", topic.find("pulsar.dedup") != nullptr ? "Enabled" : "Disabled");
  json.member("nonContiguousDeletedMessagesRanges", ranges);
  json.member("nonContiguousDeletedMessagesRangesSerializedSize", ranges * 14);
  json.member("delayedMessageIndexSizeInBytes", delayed * 38);
  json.key("compaction").begin_object();
  json.zero_members({"lastCompactionRemovedEventCount", "lastCompactionSucceedTimestamp",
                     "lastCompactionFailedTimestamp", "lastCompactionDurationTimeInMills"});
  json.end_object();
  json.member("ownerBroker", owner);
  json.end_object();
  return json.take();
}

}  // namespace tidemark::sim
