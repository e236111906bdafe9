#include "inventory/schedule/schedule.h"

#include <algorithm>

namespace tidemark::inventory {
namespace {

constexpr Duration kHour{3600000};
constexpr std::int64_t kUnexplainedBytes = 1LL << 30;

// Somebody, or a replicator, is to move it: whether it does is asked for as often as verdicts of `stuck_after` need,
// whatever else stands on the topic.
bool may_be_stuck(const pulsar::BrokerStatsTopic& topic) {
  const auto waits = [](const pulsar::BrokerStatsSubscription& one) {
    const bool nothing_sent = one.backlog_entries > 0 && one.rate_out == 0;
    return one.consumers > 0 && (one.acked_ranges > 0 || one.blocked_on_unacked || nothing_sent);
  };
  return std::any_of(topic.subscriptions.begin(), topic.subscriptions.end(), waits) ||
         std::any_of(topic.replicators.begin(), topic.replicators.end(),
                     [](const auto& replicator) { return replicator.backlog_entries > 0; });
}

bool is_odd(const pulsar::BrokerStatsTopic& topic) {
  std::int64_t backlog = 0;
  for (const auto& subscription : topic.subscriptions) {
    if (subscription.backlog_entries < 0 || subscription.acked_ranges > 0) return true;
    backlog += subscription.backlog_entries;
  }
  if (topic.backlog_bytes > 0 && backlog == 0) return true;
  return topic.storage_bytes - topic.backlog_bytes > kUnexplainedBytes;
}

Duration first_reask(Suspicion suspicion, const RefreshIntervals& times) {
  switch (suspicion) {
    case Suspicion::kOnce:
      return times.once;
    case Suspicion::kFrozen:
      return times.frozen;
    case Suspicion::kDeviating:
      return times.deviating;
    case Suspicion::kNone:
      break;
  }
  return times.frozen_longest;
}

void make_due(Schedule& schedule, TimeMs now) {
  if (schedule.due_ms != 0 && schedule.due_ms <= now) return;
  schedule.due_ms = now;
  schedule.waiting_since_ms = now;
}

}  // namespace

// With the default windows, 8 days and 30 minutes: daily, 1 to 6 hours, 10 minutes.
RefreshIntervals::RefreshIntervals(Duration abandoned_after, Duration stuck_after)
    : once(std::min(24 * kHour, abandoned_after / 8)),
      frozen(std::min(kHour, abandoned_after / 192)),
      frozen_longest(std::min(6 * kHour, abandoned_after / 32)),
      deviating(std::min(kHour / 6, stuck_after / 3)),
      info(frozen) {}

Suspicion suspicion_of(const pulsar::BrokerStatsTopic& topic) {
  if (may_be_stuck(topic)) return Suspicion::kDeviating;
  auto suspicion = is_odd(topic) ? Suspicion::kDeviating : Suspicion::kNone;
  for (const auto& subscription : topic.subscriptions) {
    if (subscription.consumers > 0) continue;
    if (subscription.backlog_entries > 0) return Suspicion::kFrozen;
    suspicion = std::max(suspicion, Suspicion::kOnce);
  }
  return suspicion;
}

namespace {

// Consumers at work whose backlog does not shrink: what an entry is worth, and whether they are sent anything, is in
// the topic's own documents.
bool not_draining(const TopicCacheEntry& facts, TimeMs now, const RefreshIntervals& times) {
  return std::any_of(facts.standing.begin(), facts.standing.end(),
                     [&](const auto& one) { return now - one.second.since_ms >= times.deviating.count(); });
}

// Of what waits only statistics tell whether it is due. `standing` has those with consumers and a backlog.
bool may_be_delayed(const TopicCacheEntry& facts) { return !facts.standing.empty() && facts.delays(); }

Suspicion suspicion_now(const TopicCacheEntry& facts, TimeMs now, const RefreshIntervals& times) {
  if (!facts.sweep.document) return Suspicion::kFrozen;
  const bool ask = not_draining(facts, now, times) || may_be_delayed(facts);
  return ask ? Suspicion::kDeviating : suspicion_of(*facts.sweep.document);
}

}  // namespace

void plan_after_sweep(TopicCacheEntry& facts, bool ask_now, TimeMs now, const RefreshIntervals& times) {
  const auto suspicion = suspicion_now(facts, now, times);
  auto& schedule = facts.schedule;
  // A subscription that lost its consumer while it had nothing to do, and now has, is another matter than it was.
  // Beside a leftover somebody may deviate at every second sweep: that is asked for at its own pace.
  const bool deviates = suspicion == Suspicion::kDeviating;
  const bool worse =
      suspicion > schedule.suspicion && (schedule.suspicion != Suspicion::kFrozen || schedule.asked_ms == 0);
  if (deviates) schedule.reask = std::min(schedule.reask, times.deviating);
  schedule.suspicion = suspicion;
  // A busy poll may end before it is put: a later sweep that looks healthy takes nothing of that back.
  schedule.owed = schedule.owed || ask_now;
  if (suspicion == Suspicion::kNone && !schedule.owed) {
    schedule.due_ms = 0;
    return;
  }
  if (schedule.owed || worse || (schedule.asked_ms != 0 && now - schedule.asked_ms >= schedule.reask.count()))
    make_due(schedule, now);
}

void plan_after_documents(TopicCacheEntry& facts, bool changed, TimeMs now, const RefreshIntervals& times) {
  auto& schedule = facts.schedule;
  const auto suspicion = suspicion_now(facts, now, times);
  schedule.asked_ms = now;
  schedule.due_ms = 0;
  schedule.owed = false;
  // An answer that was no good is asked for again at the next poll, and if that is none either, like what deviates.
  if (schedule.failures > 0) {
    schedule.reask = schedule.failures == 1 ? Duration{1} : times.deviating;
    return;
  }
  const bool grows = suspicion == Suspicion::kFrozen && !changed && schedule.reask.count() > 0;
  schedule.reask = grows ? std::min(2 * schedule.reask, times.frozen_longest) : first_reask(suspicion, times);
}

void plan_after_info(TopicCacheEntry& facts, TimeMs now, const RefreshIntervals& times) {
  facts.info_schedule.asked_ms = now;
  facts.info_schedule.reask = times.info;
  facts.info_schedule.due_ms = 0;
  facts.info_schedule.owed = false;
}

}  // namespace tidemark::inventory
