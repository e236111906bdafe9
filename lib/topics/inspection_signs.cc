#include "topics/inspection_signs.h"

#include <algorithm>
#include <limits>

#include "topics/storage_growth.h"

namespace tidemark::topics {
namespace {

// Whether a subscription with consumers, or a replicator, shows signs of not making progress.
bool may_be_stuck(const pulsar::BrokerStatsTopic& topic, bool is_backlog_new) {
  const auto looks_stuck = [&](const pulsar::BrokerStatsSubscription& item) {
    const bool nothing_sent = !is_backlog_new && item.backlog_entries > 0 && item.load.rate_out == 0;
    return item.consumers > 0 && (item.load.blocked_on_unacked || nothing_sent);
  };
  return std::any_of(topic.subscriptions.begin(), topic.subscriptions.end(), looks_stuck) ||
         std::any_of(topic.replicators.begin(), topic.replicators.end(),
                     [](const auto& replicator) { return replicator.backlog_entries > 0; });
}

// Whether the stats show a negative backlog, or acknowledgement holes without a consumer.
bool has_anomaly(const pulsar::BrokerStatsTopic& topic) {
  for (const auto& subscription : topic.subscriptions) {
    const bool has_unattended_holes = subscription.acked_ranges > 0 && subscription.consumers.value_or(0) == 0;
    if (subscription.backlog_entries < 0 || has_unattended_holes) return true;
  }
  return false;
}

// Returns a lower bound on the entries after the subscription's mark-delete position, including acknowledged ones.
std::int64_t entries_after_mark_delete(const pulsar::BrokerStatsSubscription& subscription) {
  return std::max(subscription.backlog_entries, subscription.read_ahead);
}

// Returns how long `messages`, but at least one, take at `messages_per_second`.
double seconds_of_traffic(double messages, double messages_per_second) {
  if (messages_per_second <= 0) return std::numeric_limits<double>::infinity();
  return std::max(1.0, messages) / messages_per_second;
}

}  // namespace

double messages_after_slowest_cursor(const pulsar::BrokerStatsTopic& topic) {
  const auto bytes_per_message =
      static_cast<double>(topic.bytes_in) / static_cast<double>(std::max<std::int64_t>(1, topic.messages_in));
  return bytes_per_message > 0 ? static_cast<double>(topic.backlog_bytes) / bytes_per_message : 0;
}

bool has_only_new_backlog(const pulsar::BrokerStatsTopic& before, const pulsar::BrokerStatsTopic& now) {
  const std::int64_t messages = now.messages_in - before.messages_in;
  const auto is_new = [&](const pulsar::BrokerStatsSubscription& item) {
    return item.backlog_entries <= messages && item.read_ahead <= messages + 1;
  };
  // An entry may be a large batch, so the bytes must fit too.
  return messages > 0 && std::ranges::all_of(now.subscriptions, is_new) &&
         explains_growth(messages, now.bytes_in - before.bytes_in, now.backlog_bytes);
}

InspectionReason inspection_reason(const pulsar::BrokerStatsTopic& topic, bool is_backlog_new) {
  if (may_be_stuck(topic, is_backlog_new)) return InspectionReason::kAnomaly;
  auto reason = has_anomaly(topic) ? InspectionReason::kAnomaly : InspectionReason::kNone;
  for (const auto& subscription : topic.subscriptions) {
    if (subscription.consumers > 0) continue;
    if (subscription.backlog_entries > 0) return InspectionReason::kUnconsumedBacklog;
    reason = std::max(reason, InspectionReason::kNoConsumer);
  }
  return reason;
}

double unacknowledged_span_seconds(const pulsar::BrokerStatsTopic& topic) {
  std::int64_t backlog_entries = 0;
  std::int64_t most_entries = 0;
  for (const auto& subscription : topic.subscriptions) {
    backlog_entries += subscription.backlog_entries;
    most_entries = std::max(most_entries, entries_after_mark_delete(subscription));
  }
  const double most_messages = messages_after_slowest_cursor(topic);
  const bool has_unexplained_bytes = topic.backlog_bytes > 0 && backlog_entries == 0;
  double span = has_unexplained_bytes ? seconds_of_traffic(most_messages, topic.rate_in) : 0;
  for (const auto& subscription : topic.subscriptions) {
    if (subscription.acked_ranges <= 0 || subscription.consumers.value_or(0) == 0) continue;
    // An entry can be a batch. Only the slowest cursor has a size in bytes, which can be converted to messages.
    const std::int64_t entries = entries_after_mark_delete(subscription);
    const double messages = std::max(static_cast<double>(entries), entries == most_entries ? most_messages : 0);
    span = std::max(span, seconds_of_traffic(messages, subscription.load.rate_out));
  }
  return span;
}

}  // namespace tidemark::topics
