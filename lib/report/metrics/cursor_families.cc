// Metrics for individual cursors, topics and subscription groups. metrics.max_cursor_series limits all of them.
#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "report/metrics/metric_families.h"

namespace tidemark::report {
namespace {

template <auto field>
void per_cursor(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) out.add(labels, (cursor->*field).get());
}

template <auto field>
void mark_delete(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) {
    if (cursor->mark_delete) out.add(labels, (*cursor->mark_delete).*field);
  }
}

void topic_reclaimable(Samples& out, const MetricSource& source) {
  for (const auto& [topic, labels] : source.topics) out.add(labels, topic->totals.pinned.reclaimable_bytes);
}

// Adds a sample of bytes in tiered storage, unless it is 0. Clusters without tiered storage then have no such series.
void add_offloaded(Samples& out, const LabelSet& labels, std::int64_t bytes) {
  if (bytes > 0) out.add(labels, bytes);
}

void cursor_reclaimable(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) {
    if (results::lacks_consumer(*cursor)) out.add(labels, cursor->reclaimable_bytes.get());
  }
}

void cursor_offloaded(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) {
    if (results::lacks_consumer(*cursor)) add_offloaded(out, labels, offloaded_of(*cursor).reclaimable);
  }
}

void group_offloaded(Samples& out, const MetricSource& source) {
  for (const auto& [key, group] : source.groups) add_offloaded(out, group.second, group.first.offloaded.reclaimable);
}

void confirmed_age(Samples& out, const MetricSource& source) {
  const auto now = source.evaluation->at_ms;
  for (const auto& [cursor, labels] : source.cursors) {
    const bool is_caught_up = cursor->pinned_entries.value_or(cursor->backlog_entries.value_or(1)) == 0;
    out.add(labels, seconds(elapsed_ms(is_caught_up ? now : cursor->inactivity.confirmed_since_ms, now)));
  }
}

void backlog_age(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) out.add(labels, seconds(cursor->backlog_age_ms.get()));
}

// Exports each cursor's last activity time. Other Tidemark instances read it back from Prometheus, so it is converted
// to the brokers' clock, which they all share.
void last_activity(Samples& out, const MetricSource& source) {
  const auto clock_offset = source.snapshot->clock_offset;
  for (const auto& [cursor, labels] : source.cursors) {
    // Export only proven times, because an instance that restores its history from Prometheus trusts them. That
    // instance also assumes that the cursor was monitored until the last sample.
    const auto& inactivity = cursor->inactivity;
    if (!inactivity.confirmed_since_ms || cursor->assumes_inactivity) continue;
    out.add(labels.with("bound", "earliest"), seconds((inactivity.used_ms + clock_offset).get()));
    out.add(labels.with("bound", "latest"), seconds((inactivity.confirmed_since_ms + clock_offset).get()));
  }
}

void acked_entries(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) {
    if (cursor->hole) out.add(labels, cursor->hole->acked_entries_behind);
  }
}

void state_since(Samples& out, const MetricSource& source) {
  for (const auto& [cursor, labels] : source.cursors) {
    out.add(labels.with("state", model::name_of(last_known_state(*cursor))), seconds(cursor->state_since_ms.get()));
  }
}

void group_reclaimable(Samples& out, const MetricSource& source) {
  for (const auto& [key, group] : source.groups) out.add(group.second, group.first.reclaimable_bytes);
}

void group_pinned(Samples& out, const MetricSource& source) {
  for (const auto& [key, group] : source.groups) out.add(group.second, group.first.pinned_bytes);
}

// Counts the subscriptions without a consumer that can raise an alert (see model::is_muted), per group of similar
// names. Groups beyond metrics.max_cursor_series are counted without a `group` label, so that totals stay correct.
void group_subscriptions(Samples& out, const MetricSource& source) {
  // Limits the number of series, because clients can set any owner in a subscription property or consumer metadata.
  constexpr std::size_t kMaxOwners = 1000;
  std::set<std::string> owners;
  std::map<std::tuple<results::GroupKey, std::string, std::string_view>, int> counts;
  const results::Filter consumerless{.states = model::StateSet::where(model::is_consumerless)};
  source.evaluation->for_each_subscription(consumerless, [&](const results::Subscription& subscription) {
    if (subscription.kind != model::CursorKind::kSubscription || is_muted(subscription)) return;
    results::GroupKey group{model::namespace_of(subscription.topic), subscription.group};
    if (!source.groups.contains(group)) group.second = {};
    const auto owner = subscription.owner.value_or("");
    if (owners.size() < kMaxOwners) owners.insert(owner);
    ++counts[{group, owners.contains(owner) ? owner : "", model::name_of(last_known_state(subscription))}];
  });
  for (const auto& [key, count] : counts) {
    const auto& [group, owner, state] = key;
    const auto labels = source.namespace_labels(group.first).with("group", group.second);
    out.add(labels.with("subscription_owner", owner).with("state", state), count);
  }
}

constexpr auto kCursorFamilies = std::to_array<FamilyDefinition>({
    {"tidemark_cursor_age_seconds",
     "Proven lower bound on how long the cursor has been inactive. 0 if the cursor has no backlog.", confirmed_age},
    {"tidemark_cursor_backlog_age_seconds",
     "Lower bound on the age of the cursor's oldest unacknowledged message. Absent if the cursor has no backlog.",
     backlog_age},
    {"tidemark_cursor_last_activity_timestamp_seconds",
     "Earliest and latest possible time of the cursor's last activity, on the brokers' clock.", last_activity},
    {"tidemark_cursor_state_since_timestamp_seconds", "Time when the cursor was first seen in its current state.",
     state_since},
    {"tidemark_cursor_backlog_entries", "Backlog of the cursor, as reported by the broker.",
     per_cursor<&model::CursorVerdict::backlog_entries>},
    {"tidemark_cursor_pinned_bytes",
     "Bytes stored after the cursor's mark-delete position. Other cursors may pin the same bytes.",
     per_cursor<&model::CursorVerdict::pinned_bytes>},
    {"tidemark_cursor_reclaimable_bytes",
     "Bytes freed by deleting this abandoned, unused, suspect or idle subscription. Those that must be deleted "
     "together all report the same bytes.",
     cursor_reclaimable},
    {"tidemark_cursor_reclaimable_offloaded_bytes",
     "Part of tidemark_cursor_reclaimable_bytes that is in tiered storage. Absent if 0.", cursor_offloaded},
    {"tidemark_cursor_mark_delete_ledger_id", "Ledger ID of the cursor's mark-delete position.",
     mark_delete<&model::Position::ledger_id>},
    {"tidemark_cursor_mark_delete_entry_id",
     "Entry ID of the cursor's mark-delete position; -1 means the start of the ledger.",
     mark_delete<&model::Position::entry_id>},
    {"tidemark_cursor_individually_acknowledged_entries",
     "Acknowledged entries after the cursor's mark-delete position. Absent if the cursor has no acknowledgment hole.",
     acked_entries},
    {"tidemark_topic_reclaimable_bytes",
     "Bytes that the default cleanup plan frees on the topic, counting one copy. A partition's value ignores the other "
     "partitions.",
     topic_reclaimable},
    {"tidemark_group_pinned_bytes",
     "Lower bound on the bytes that the group's subscriptions without a consumer pin. Each topic counts once.",
     group_pinned},
    {"tidemark_group_reclaimable_bytes",
     "Bytes freed by deleting the group's subscriptions that the default cleanup plan lists, while other groups "
     "remain.",
     group_reclaimable},
    {"tidemark_group_reclaimable_offloaded_bytes",
     "Part of tidemark_group_reclaimable_bytes that is in tiered storage. Absent if 0.", group_offloaded},
    {"tidemark_group_subscriptions",
     "Abandoned, unused, suspect and idle subscriptions, except those in tidemark_subscriptions_muted. A "
     "subscription on a partitioned topic counts once.",
     group_subscriptions},
});

}  // namespace

std::span<const FamilyDefinition> cursor_families() { return kCursorFamilies; }

}  // namespace tidemark::report
