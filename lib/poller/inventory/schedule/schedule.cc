#include "poller/inventory/schedule/schedule.h"

#include <algorithm>
#include <ranges>

namespace tidemark::inventory {
namespace {

constexpr Duration kHour{3600000};
Duration initial_interval(topics::InspectionReason reason, const RefreshIntervals& intervals) {
  switch (reason) {
    case topics::InspectionReason::kNoConsumer:
      return intervals.no_consumer;
    case topics::InspectionReason::kUnconsumedBacklog:
      return intervals.min_for_idle_backlog;
    case topics::InspectionReason::kAnomaly:
      return intervals.anomaly;
    case topics::InspectionReason::kLarge:
      return intervals.large;
    case topics::InspectionReason::kNone:
      break;
  }
  return intervals.max_for_idle_backlog;
}

}  // namespace

// Each interval is a fraction of `abandoned_after` or `stuck_after`, so that a topic is read several times before it is
// reported. Thresholds above the defaults do not lengthen the intervals.
RefreshIntervals::RefreshIntervals(Duration abandoned_after, Duration stuck_after)
    : no_consumer(std::min(24 * kHour, abandoned_after / 8)),
      min_for_idle_backlog(std::min(kHour, abandoned_after / 192)),
      max_for_idle_backlog(std::min(6 * kHour, abandoned_after / 32)),
      large(max_for_idle_backlog),
      anomaly(std::min(kHour / 6, stuck_after / 3)),
      max_in_flight(anomaly),
      info(min_for_idle_backlog),
      unloaded(no_consumer) {}

namespace {

// Whether the topic's acknowledgment holes, or its unexplained backlog bytes, are too old to be messages in flight.
bool exceeds_messages_in_flight(const topics::TopicRecord& entry, const RefreshIntervals& intervals) {
  return entry.unacknowledged_span_seconds > std::chrono::duration<float>(intervals.max_in_flight).count();
}

// Whether a subscription with consumers has a backlog that has not shrunk for at least `intervals.anomaly`.
bool backlog_is_not_shrinking(const topics::TopicRecord& entry, TimeMs now, const RefreshIntervals& intervals) {
  return entry.backlog_since_ms && now - *entry.backlog_since_ms >= intervals.anomaly.count();
}

// Whether a subscription's backlog takes longer than `intervals.anomaly` to publish or to receive. This finds
// consumers that receive messages without acknowledging them, and needs only one poll.
bool backlog_exceeds_dispatch(const topics::TopicRecord& entry, const RefreshIntervals& intervals) {
  if (!entry.backlog_since_ms) return false;
  thread_local pulsar::BrokerStatsTopic topic;  // reused to avoid allocations
  entry.broker_stats.response.unpack(topic);
  const auto largest =
      std::ranges::max(topic.subscriptions | std::views::transform(&pulsar::BrokerStatsSubscription::backlog_entries));
  // The backlog counts entries, which can be batches, but the dispatch rate counts messages. The broker reports a size
  // in bytes only for the largest backlog, so only that backlog can be converted to messages.
  const double largest_messages = topics::messages_after_slowest_cursor(topic);
  return std::ranges::any_of(topic.subscriptions, [&](const auto& item) {
    const auto messages =
        std::max(static_cast<double>(item.backlog_entries), item.backlog_entries == largest ? largest_messages : 0);
    // Redeliveries count as dispatches, so only the publish rate shows how old a backlog is that never gets
    // acknowledged.
    const double rate = topic.rate_in > 0 ? std::min<double>(item.load.rate_out, topic.rate_in) : item.load.rate_out;
    return item.consumers > 0 && messages > rate * std::chrono::duration<double>(intervals.anomaly).count();
  });
}

// Whether a backlog may consist of delayed messages, which are counted in the topic's stats but not in broker stats.
bool may_have_delayed_backlog(const topics::TopicRecord& entry) {
  return entry.backlog_since_ms && entry.has_delayed_messages;
}

topics::InspectionReason current_inspection_reason(const topics::TopicRecord& entry, TimeMs now,
                                                   const RefreshIntervals& intervals) {
  if (!entry.broker_stats.response) return topics::InspectionReason::kUnconsumedBacklog;
  const bool needs_stats = backlog_is_not_shrinking(entry, now, intervals) || may_have_delayed_backlog(entry) ||
                           backlog_exceeds_dispatch(entry, intervals) || exceeds_messages_in_flight(entry, intervals);
  if (needs_stats) return topics::InspectionReason::kAnomaly;
  const topics::InspectionReason by_size =
      entry.is_large() ? topics::InspectionReason::kLarge : topics::InspectionReason::kNone;
  return std::max(by_size, entry.broker_stats_reason);
}

}  // namespace

IntervalsByTopic::IntervalsByTopic(const Options& options)
    : default_intervals_(options.abandoned_after, options.stuck_after) {
  for (const auto& entry : options.overrides) {
    if (const auto threshold = entry.abandoned_after.value(); threshold < options.abandoned_after)
      override_intervals_.emplace_back(entry.selector, RefreshIntervals(threshold, options.stuck_after));
  }
  std::ranges::sort(override_intervals_, {}, [](const auto& item) { return item.second.no_consumer; });
  // A request is sent in the first poll after its interval.
  default_intervals_.with_warning = options.topology_interval - options.interval;
  for (auto& [selector, intervals] : override_intervals_) intervals.with_warning = default_intervals_.with_warning;
  // The daemon can wait for a young acknowledgment hole to close or grow. A scan has only one poll, and a replay cannot
  // choose its requests.
  if (!options.single_scan && !options.replay) return;
  default_intervals_.max_in_flight = Duration{0};
  for (auto& [selector, intervals] : override_intervals_) intervals.max_in_flight = Duration{0};
}

bool is_warning_due(const topics::TopicRecord& entry, TimeMs now, const RefreshIntervals& intervals) {
  return entry.has_subscription_warning && is_at_or_before(entry.schedule.requested_ms + intervals.with_warning, now);
}

std::vector<topics::TopicRecord*> take_turns(std::span<topics::TopicRecord* const> entries,
                                             const std::function<bool(const topics::TopicRecord&)>& is_second) {
  std::vector<topics::TopicRecord*> turns(2 * entries.size());
  std::size_t first = 0;
  std::size_t second = 0;
  for (auto* entry : entries) turns[is_second(*entry) ? 2 * second++ + 1 : 2 * first++] = entry;
  std::erase(turns, nullptr);
  return turns;
}

void schedule_after_broker_stats(topics::TopicRecord& entry, bool force, TimeMs now,
                                 const RefreshIntervals& intervals) {
  const auto reason = current_inspection_reason(entry, now, intervals);
  auto& schedule = entry.schedule;
  // Request the topic's stats at once if its InspectionReason has become more urgent. If the stats were already read
  // for a backlog without consumers, only shorten the interval: a consumer that keeps reconnecting would otherwise
  // trigger a request each time.
  const bool is_anomaly = reason == topics::InspectionReason::kAnomaly;
  // An anomaly that comes and goes, such as the backlog of a busy replicator, also waits for its interval.
  const bool anomaly_returned = is_anomaly && schedule.interval <= intervals.anomaly;
  // A topic that has become large waits too, because its size can cross the threshold with every deleted ledger.
  const bool can_wait = schedule.reason == topics::InspectionReason::kUnconsumedBacklog || anomaly_returned ||
                        reason == topics::InspectionReason::kLarge;
  const bool waits_for_interval = schedule.requested_ms && can_wait;
  const bool worse = reason > schedule.reason && !waits_for_interval;
  if (is_anomaly) schedule.interval = std::min(schedule.interval, intervals.anomaly);
  schedule.reason = reason;
  // Remember `force` until the topic's stats have been requested, even if the topic looks healthy in the meantime.
  schedule.forced = schedule.forced || force;
  if (reason == topics::InspectionReason::kNone && !schedule.forced && !entry.has_subscription_warning) {
    schedule.due_ms.reset();
    return;
  }
  const bool expired = is_at_or_before(schedule.requested_ms + schedule.interval, now);
  const bool needs_inspection_now = schedule.forced || worse || expired || is_warning_due(entry, now, intervals);
  if (needs_inspection_now && !schedule.due_ms) schedule.due_ms = now;
}

void schedule_after_inspection(topics::TopicRecord& entry, TimeMs now, const RefreshIntervals& intervals) {
  auto& schedule = entry.schedule;
  const auto reason = current_inspection_reason(entry, now, intervals);
  schedule.requested_ms = now;
  schedule.due_ms.reset();
  schedule.forced = false;
  // Retry in the next poll after a failed internalStats request or an invalid stats response. After repeated failures,
  // wait `intervals.anomaly`.
  if (schedule.failures > 0) {
    schedule.interval = schedule.failures == 1 ? Duration{1} : intervals.anomaly;
    return;
  }
  const bool grows = reason == topics::InspectionReason::kUnconsumedBacklog && schedule.interval.count() > 0;
  schedule.interval =
      grows ? std::min(2 * schedule.interval, intervals.max_for_idle_backlog) : initial_interval(reason, intervals);
  if (entry.is_large()) schedule.interval = std::min(schedule.interval, intervals.large);
}

void schedule_after_info(topics::TopicRecord& entry, TimeMs now, const RefreshIntervals& intervals) {
  entry.mutable_rare().info_schedule = {.requested_ms = now, .interval = intervals.info};
}

}  // namespace tidemark::inventory
