#include "pulsar/topic_stats.h"

#include "model/properties.h"
#include "pulsar/fields.h"
#include "pulsar/response_shapes.h"

namespace tidemark::pulsar {
namespace {

using formats::Scalar;
using formats::Shape;

void add_throttle_events(StatsSubscription& self, const Scalar& value) {
  if (value.as_integer() > 0) self.was_throttled = true;
}

void set_dispatch_time(StatsSubscription& self, const Scalar& value) {
  self.reports_dispatch_time = value.as_integer().has_value();
  self.dispatched_ms = from_reported_ms(value.as_integer().value_or(0));
}

void set_compaction_time(TopicStats& self, const Scalar& value) {
  self.reports_compaction_time = value.as_integer().has_value();
  self.compacted_ms = from_reported_ms(value.as_integer().value_or(0));
}

const Shape<StatsSubscription>& subscription_shape() {
  using C = model::Consumer;
  static const auto consumer = Shape<C>()
                                   .value<&C::name>("consumerName")
                                   .value<&C::address>("address")
                                   .confidential()
                                   .value<&C::acked_ms>("lastAckedTimestamp")
                                   .value<&C::available_permits>("availablePermits")
                                   .value<&C::unacked_messages>("unackedMessages")
                                   .value<&C::blocked>("blockedConsumerOnUnackedMsgs")
                                   .set<set_iso8601_time<&C::connected_ms, C>>("connectedSince");
  using S = StatsSubscription;
  static const auto shape = subscription_load_shape<S>()
                                .value<&S::durable>("durable")
                                .value<&S::durable>("isDurable")
                                .value<&S::replicated>("replicated")
                                .value<&S::replicated>("isReplicated")
                                .value<&S::type>("type")
                                .list<&S::consumers>("consumers", consumer)
                                .value<&S::backlog_entries>("msgBacklog")
                                .value<&S::delayed_entries>("msgDelayed")
                                .value<&S::messages_out>("msgOutCounter")
                                .value<&S::active_consumer>("activeConsumerName")
                                .set<set_dispatch_time>("lastConsumedTimestamp")
                                .value<&S::flow_ms>("lastConsumedFlowTimestamp")
                                .value<&S::mark_delete_advanced_ms>("lastMarkDeleteAdvancedTimestamp")
                                .value<&S::expired_ms>("lastExpireTimestamp")
                                .value<&S::earliest_publish_ms>("earliestMsgPublishTimeInBacklog")
                                .value<&S::expired_total>("totalMsgExpired")
                                .set<add_throttle_events>("dispatchThrottledMsgEventsBySubscriptionLimit")
                                .set<add_throttle_events>("dispatchThrottledBytesEventsBySubscriptionLimit")
                                .set<add_throttle_events>("dispatchThrottledMsgEventsByTopicLimit")
                                .set<add_throttle_events>("dispatchThrottledBytesEventsByTopicLimit")
                                .set<add_throttle_events>("dispatchThrottledMsgEventsByBrokerLimit")
                                .set<add_throttle_events>("dispatchThrottledBytesEventsByBrokerLimit")
                                .string_map<&S::properties, model::kSubscriptionProperties>("subscriptionProperties");
  return shape;
}

// Recognizes shadow replicators and dead-letter producers by their producer name. The Java client ends the name of a
// dead-letter producer with "-DLQ", even if the topic has a custom name.
void classify_producer(TopicStats& self, const Scalar& value) {
  const auto name = value.as_text().value_or("");
  if (const auto source = model::shadow_source_of_producer(name); !source.empty()) self.shadow_source = source;
  if (name.ends_with("-DLQ")) self.dead_letter_producer = true;
}

const formats::Shape<TopicStats>& topic_stats_shape() {
  static const auto publisher = Shape<TopicStats>().set<classify_producer>("producerName");
  using T = TopicStats;
  static const auto compaction = Shape<T>()
                                     .set<set_compaction_time>("lastCompactionSucceedTimestamp")
                                     .value<&T::compaction_failed_ms>("lastCompactionFailedTimestamp");
  static const auto shape =
      Shape<T>()
          .value<&T::storage_bytes>("storageSize")
          .value<&T::backlog_bytes>("backlogSize")
          .value<&T::messages_in>("msgInCounter")
          .value<&T::bytes_in>("bytesInCounter")
          .for_each<&T::publishers>("publishers", publisher)
          .value<&T::rate_in>("msgRateIn")
          .value<&T::open_transactions>("ongoingTxnCount")
          .value<&T::committed_transactions>("committedTxnCount")
          .value<&T::aborted_transactions>("abortedTxnCount")
          .value<&T::quota_bytes>("backlogQuotaLimitSize")
          .value<&T::quota_seconds>("backlogQuotaLimitTime")
          .value<&T::offloaded_ms>("lastOffloadSuccessTimeStamp")
          .value<&T::offload_failed_ms>("lastOffloadFailureTimeStamp")
          .flattened_object("compaction", compaction)
          .map_as_list<&T::subscriptions, &StatsSubscription::name>("subscriptions", subscription_shape())
          .required()
          .map_as_list<&T::replicators, &Replicator::cluster>("replication", replicator_shape());
  return shape;
}

struct TopicOwner {
  std::string broker;
};

const formats::Shape<TopicOwner>& owner_broker_shape() {
  static const auto shape = Shape<TopicOwner>().value<&TopicOwner::broker>("ownerBroker");
  return shape;
}

}  // namespace

Result<TopicStats> decode_topic_stats(std::string_view body) {
  if (TopicStats fast; formats::try_read_shape_fast(body, topic_stats_shape(), fast)) return fast;
  TopicStats stats;
  if (auto done = read_shape("stats", body, topic_stats_shape(), stats); done.has_error()) return done.error();
  return stats;
}

std::string decode_owner_broker(std::string_view body) {
  TopicOwner owner;
  return read_shape("stats", body, owner_broker_shape(), owner) ? owner.broker : "";
}

const formats::ShapeTable& shapes::topic_stats() { return topic_stats_shape(); }
const formats::ShapeTable& shapes::owner_broker() { return owner_broker_shape(); }

}  // namespace tidemark::pulsar
